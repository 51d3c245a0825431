package dev.rondo.server.cluster.routing;

import dev.rondo.server.keyspace.Slot;

/** The slots that this node does not serve yet, but may soon, so that requests should wait. Takes no lock of a slot. */
public interface DueSlots {

    boolean isDue(Slot slot);

    /** The first slot from {@code from} on that is due; -1 if there is none. */
    int nextDue(int from);
}
