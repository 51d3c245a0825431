package dev.rondo.server.command;

import dev.rondo.server.keyspace.Slot;

/**
 * Ends a command on the whole keyspace at a slot that is parked or kept by a script. The command runs again when the
 * slot is free.
 */
public final class SlotParkedException extends RetryCommandException {
    private static final long serialVersionUID = 1L;

    private final transient Slot slot;

    SlotParkedException(Slot slot) {
        super("slot " + slot.index() + " is not to be touched now");
        this.slot = slot;
    }

    public Slot slot() {
        return slot;
    }
}
