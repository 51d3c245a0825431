package dev.rondo.server.consensus.placement;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.List;

/** Assigns each slot to a Raft group. Each group has a range of slots, and all ranges have the same size. */
public final class SlotGroups {
    public static final int GROUPS = 64;
    public static final int SLOTS_PER_GROUP = KeySlot.SLOTS / GROUPS;

    private SlotGroups() {}

    public static int of(int slot) {
        return slot / SLOTS_PER_GROUP;
    }

    /** The first slot of a group. */
    public static int first(int group) {
        return group * SLOTS_PER_GROUP;
    }

    /** The memory that the keys of a group take. Takes no lock. */
    public static long bytes(Keyspace keyspace, int group) {
        long bytes = 0;
        for (Slot slot : slots(keyspace, group)) {
            bytes += slot.bytes();
        }
        return bytes;
    }

    public static List<Slot> slots(Keyspace keyspace, int group) {
        return keyspace.slots().subList(first(group), first(group) + SLOTS_PER_GROUP);
    }
}
