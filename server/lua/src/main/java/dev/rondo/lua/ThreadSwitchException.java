package dev.rondo.lua;

/**
 * Thrown when a script must continue in another thread, because it takes long or has to wait. The current instruction
 * has not changed anything at that time, and restarts in the other thread. See {@link VirtualMachine#resume}.
 */
public final class ThreadSwitchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ThreadSwitchException() {
        super("the script goes on in another thread", null, false, false);
    }
}
