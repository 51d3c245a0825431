package dev.rondo.server.keyspace;

/**
 * Which slots of a keyspace have keys, expiries, deletions or tracked keys. The slots report this themselves.
 * Thread-safe.
 */
final class SlotContents {
    final SlotSet keys = new SlotSet();
    final SlotSet expiries = new SlotSet();
    final SlotSet deletions = new SlotSet();
    final SlotSet tracked = new SlotSet();
    final SlotTally tally = new SlotTally();

    /** Whether the sets and the tally contain everything that the locked slot has. */
    boolean cover(Slot slot) {
        int index = slot.index();
        return (slot.size() == 0 || keys.contains(index))
                && (!slot.expiry().mayExpire() || expiries.contains(index))
                && (!slot.mayRememberDeletions() || deletions.contains(index))
                && (!slot.hasTracked() || tracked.contains(index))
                && tally.knows(slot);
    }
}
