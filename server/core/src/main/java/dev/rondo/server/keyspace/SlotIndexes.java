package dev.rondo.server.keyspace;

import java.util.function.IntConsumer;

/**
 * Which slots of a keyspace are served, or have keys, expiries, deletions or tracked keys. The slots report this
 * themselves. Thread-safe.
 */
public final class SlotIndexes {
    final SlotSet served = new SlotSet();
    final SlotSet keys = new SlotSet();
    final SlotSet expiries = new SlotSet();
    final SlotSet deletions = new SlotSet();
    final SlotSet tracked = new SlotSet();
    final SlotSet occupied = new SlotSet();
    final KeyCounts keyCounts = new KeyCounts();
    /** See {@link Keyspace#beforeSlotLeaves}. */
    volatile IntConsumer beforeLeaving = index -> {};

    /** For each slot in {@link #expiries}: a search is useless until this Unix time in milliseconds. */
    private final long[] earliestExpiryMs = new long[KeySlot.SLOTS];

    /**
     * Must be called if something in the locked slot got an expiry. Call it also after a search, so that the slot is
     * skipped until its next expiry.
     */
    void noteExpiry(Slot slot) {
        long atMs = slot.expiry().earliestMs();
        if (earliestExpiryMs[slot.index()] != atMs) { // a write would take the cache line from other threads
            earliestExpiryMs[slot.index()] = atMs;
        }
        expiries.add(slot.index());
    }

    /** Whether this node serves a slot of {@link #expiries} in which something may have expired. Takes no lock. */
    boolean isExpiryDue(int slot, long nowMs) {
        return earliestExpiryMs[slot] < nowMs && keyCounts.isServed(slot);
    }

    /** Whether the sets and the keyCounts contain everything that the locked slot has. */
    boolean cover(Slot slot) {
        int index = slot.index();
        return slot.isServed() == served.contains(index)
                && (slot.size() == 0 || keys.contains(index))
                && (!slot.expiry().mayExpire()
                        || expiries.contains(index)
                                && earliestExpiryMs[index] <= slot.expiry().earliestMs())
                && (!slot.deletions().hasTombstones() || deletions.contains(index))
                && (!slot.listeners().hasTracked() || tracked.contains(index))
                && keyCounts.knows(slot);
    }
}
