package dev.rondo.server.keyspace;

/**
 * The role and the numbers of keys of each slot, in dense arrays. Adding them up takes microseconds. Asking the 16384
 * slots themselves would stop an event loop for a millisecond, for each DBSIZE and several times for each INFO.
 *
 * <p>A slot reports under its lock. Readers take no lock, so what they see of a slot may be a moment old. A {@code
 * LongAdder} would be faster to read. But its sum can include the deletion of a key and miss its creation, and so be
 * too low.
 *
 * <p>All event loops write to the arrays. But they don't queue for one cache line, since each array has a thousand. A
 * line for each slot would save nothing, because any loop may change any slot.
 */
public final class KeyCounts {
    /** What this node has of a slot. */
    public enum Holding {
        NOTHING,
        /** The node is the primary, or is just handing the slot over. */
        SERVED,
        COMPLETE_REPLICA,
        INCOMPLETE_REPLICA
    }

    private static final byte SERVED = (byte) Holding.SERVED.ordinal();

    private final byte[] holdings = new byte[KeySlot.SLOTS];
    private final int[] keys = new int[KeySlot.SLOTS];
    private final int[] publishedKeys = new int[KeySlot.SLOTS]; // without the changes of unfinished requests
    private final int[] expiring = new int[KeySlot.SLOTS];

    KeyCounts() {}

    void noteRole(Slot slot) {
        holdings[slot.index()] = (byte) holdingOf(slot).ordinal();
    }

    private static Holding holdingOf(Slot slot) {
        return switch (slot.role()) {
            case ABSENT -> Holding.NOTHING;
            case PRIMARY, PARKED -> Holding.SERVED;
            case REPLICA -> slot.isInSync() ? Holding.COMPLETE_REPLICA : Holding.INCOMPLETE_REPLICA;
        };
    }

    void noteKeys(Slot slot) {
        keys[slot.index()] = slot.size();
    }

    void publishKeys(Slot slot) {
        publishedKeys[slot.index()] = slot.size();
    }

    /** The number of keys of a slot, without the changes of unfinished requests. */
    public int publishedKeys(int slot) {
        return publishedKeys[slot];
    }

    long servedPublishedKeys() {
        return sumOfServed(publishedKeys);
    }

    void noteExpiring(Slot slot) {
        expiring[slot.index()] = slot.expiring();
    }

    /** Whether the locked slot has reported everything. */
    boolean knows(Slot slot) {
        int index = slot.index();
        return holdings[index] == holdingOf(slot).ordinal()
                && keys[index] == slot.size()
                && expiring[index] == slot.expiring();
    }

    /** The number of slots that this node holds in this way. */
    public int slots(Holding holding) {
        int wanted = holding.ordinal();
        int count = 0;
        for (byte each : holdings) {
            count += each == wanted ? 1 : 0;
        }
        return count;
    }

    boolean isServed(int slot) {
        return holdings[slot] == SERVED;
    }

    /** The number of keys of a slot; 0 if this node does not serve it. */
    int servedKeys(int slot) {
        return isServed(slot) ? keys[slot] : 0;
    }

    long servedKeys() {
        return sumOfServed(keys);
    }

    /** The number of keys with an expiry in a slot; 0 if this node does not serve it. */
    public int servedExpiring(int slot) {
        return isServed(slot) ? expiring[slot] : 0;
    }

    /** The number of keys with an expiry in all slots that this node serves. */
    public long servedExpiring() {
        return sumOfServed(expiring);
    }

    private long sumOfServed(int[] counts) {
        long sum = 0;
        for (int slot = 0; slot < KeySlot.SLOTS; slot++) {
            sum += holdings[slot] == SERVED ? counts[slot] : 0;
        }
        return sum;
    }

    long allKeys() {
        long sum = 0;
        for (int count : keys) {
            sum += count;
        }
        return sum;
    }
}
