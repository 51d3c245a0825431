package dev.rondo.lua;

/** Checks a running {@link VirtualMachine} from time to time. */
@FunctionalInterface
public interface Supervisor {
    /**
     * Called every few microseconds to milliseconds.
     *
     * @param canMove whether this method may throw a {@link ThreadSwitchException}
     * @param wantedBytes number of bytes that the script is about to allocate
     * @throws LuaError to end the script, or the operation that needs too much memory
     */
    void look(VirtualMachine machine, boolean canMove, long wantedBytes);
}
