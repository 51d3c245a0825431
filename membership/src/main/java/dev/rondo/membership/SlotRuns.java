package dev.rondo.membership;

import java.util.BitSet;

/**
 * Divides the slots into runs of neighbours that are alike. A cluster has few runs, so a rule that is applied once for
 * each run is far cheaper than one that is applied to each slot. Starts as one run.
 */
final class SlotRuns {
    private final BitSet firsts = new BitSet(SlotTable.SLOTS + 1);

    SlotRuns() {
        firsts.set(0);
    }

    /** Begins a new run at a slot. */
    void split(int slot) {
        firsts.set(slot);
    }

    /** Begins new runs, so that each run is either inside or outside of the set. */
    void split(BitSet slots) {
        int first = slots.nextSetBit(0);
        while (first >= 0) {
            int end = slots.nextClearBit(first);
            split(first);
            split(end);
            first = slots.nextSetBit(end);
        }
    }

    boolean isFirst(int slot) {
        return firsts.get(slot);
    }

    /** The first slot of the run after that of a slot; {@link SlotTable#SLOTS} if there is none. */
    int end(int slot) {
        int next = firsts.nextSetBit(slot + 1);
        return next < 0 ? SlotTable.SLOTS : next;
    }
}
