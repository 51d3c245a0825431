package dev.rondo.server.consensus;

import dev.rondo.server.cluster.routing.DueSlots;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.function.IntPredicate;

/** Finds the slots that wait for a leader, so that requests can wait too. Thread-safe. Takes no lock of a slot. */
final class LeaderlessSlots implements DueSlots {
    private static final int NONE = -1;

    private final Keyspace keyspace;
    private final IntPredicate isServedElsewhere;
    private final IntPredicate mayWaitForGroup;

    LeaderlessSlots(Keyspace keyspace, IntPredicate isServedElsewhere, IntPredicate mayWaitForGroup) {
        this.keyspace = keyspace;
        this.isServedElsewhere = isServedElsewhere;
        this.mayWaitForGroup = mayWaitForGroup;
    }

    @Override
    public boolean isDue(Slot slot) {
        return !slot.isServed()
                && !isServedElsewhere.test(slot.index())
                && mayWaitForGroup.test(SlotGroups.of(slot.index()));
    }

    /**
     * Asks for all groups, even after one that is due. The time for which requests may wait for a group begins with the
     * first question. If it began for one group after the other, a command would wait for the sum of these times.
     */
    @Override
    public int nextDue(int from) {
        int next = NONE;
        for (int i = from; i < KeySlot.SLOTS; i = nextEdge(i)) {
            if (isDue(keyspace.slot(i)) && next == NONE) {
                next = i;
            }
        }
        return next;
    }

    /** The next slot that is the first or the last one of its group. These two show every change of roles. */
    private static int nextEdge(int slot) {
        int last = SlotGroups.first(SlotGroups.of(slot)) + SlotGroups.SLOTS_PER_GROUP - 1;
        return slot < last ? last : slot + 1;
    }
}
