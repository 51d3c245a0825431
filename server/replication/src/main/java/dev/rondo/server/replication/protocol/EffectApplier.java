package dev.rondo.server.replication.protocol;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.request.BorrowedValue;
import org.jspecify.annotations.Nullable;

/** Applies a primary's effects to this node's replica of a slot. Thread-safe. */
@FunctionalInterface
public interface EffectApplier {

    /**
     * Runs one command on a locked slot.
     *
     * @param version the version of the keys that the command writes
     * @param nowMs the time at which the primary ran the command
     * @param value the bytes of the argument that is null in the command
     * @return the error if the command has failed; otherwise null
     */
    @Nullable String apply(Slot slot, long version, long nowMs, byte[][] command, BorrowedValue value);

    /** The same for a command with all its arguments. */
    default @Nullable String apply(Slot slot, long version, long nowMs, byte[][] command) {
        return apply(slot, version, nowMs, command, BorrowedValue.NONE);
    }
}
