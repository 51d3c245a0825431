package dev.rondo.server.persistence.aof;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.LoadException;
import org.jspecify.annotations.Nullable;

/** Applies what a cluster node has kept besides the keys of its snapshot. Used by one thread. */
public interface SlotReplay {
    /**
     * Runs a command on a locked slot.
     *
     * @param version the version of the keys that it writes
     * @param nowMs the time at which it ran
     * @return false if it fails
     */
    boolean apply(Slot slot, long version, long nowMs, byte[][] command);

    /** The declaration of a command; null if it is unknown. */
    @Nullable CommandSpec specOf(byte[][] command);

    /** Takes a change of a function library. The code is empty if it was deleted. */
    void library(String name, long version, byte[] code);

    /** The name of a function library. */
    String libraryName(byte[] code) throws LoadException;
}
