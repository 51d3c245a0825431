package dev.rondo.membership.placement.table;

import java.util.BitSet;

/**
 * Divides the slots into runs of neighbours that are alike. A cluster has few runs, so a rule that is applied once for
 * each run is far cheaper than one that is applied to each slot. Starts as one run.
 */
public final class SlotRuns {
    private final BitSet firsts = new BitSet(SlotTable.SLOTS + 1);

    public SlotRuns() {
        firsts.set(0);
    }

    /** Begins a new run at a slot. */
    public void split(int slot) {
        firsts.set(slot);
    }

    /** Begins new runs, so that each run is either inside or outside of the set. */
    public void split(BitSet slots) {
        int first = slots.nextSetBit(0);
        while (first >= 0) {
            int end = slots.nextClearBit(first);
            split(first);
            split(end);
            first = slots.nextSetBit(end);
        }
    }

    /** Also begins a run wherever one of the others begins. */
    void split(SlotRuns others) {
        firsts.or(others.firsts);
    }

    /** The first slot of the run after that of a slot; {@link SlotTable#SLOTS} if there is none. */
    public int end(int slot) {
        int next = firsts.nextSetBit(slot + 1);
        return next < 0 ? SlotTable.SLOTS : next;
    }

    /**
     * As {@link java.util.Arrays#fill(Object[], int, int, Object)}, for a run that is not empty. It doubles the filled
     * part by copying, which is fast even before the JVM has compiled anything.
     */
    public static <T> void fill(T[] bySlot, int first, int end, T value) {
        bySlot[first] = value;
        for (int filled = 1; filled < end - first; filled *= 2) {
            System.arraycopy(bySlot, first, bySlot, first + filled, Math.min(filled, end - first - filled));
        }
    }
}
