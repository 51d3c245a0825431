package dev.rondo.server.command;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;

/** A script, or a transaction with scripts. Its commands are atomic together, so it keeps their slots until it ends. */
public interface CommandGroup extends SlotReservation {
    /** Whether the current command belongs to a script. */
    boolean isInScript();

    /** Keeps a locked slot until the group ends. */
    void keep(Slot slot);
}
