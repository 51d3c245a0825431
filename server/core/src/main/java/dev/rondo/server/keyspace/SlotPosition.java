package dev.rondo.server.keyspace;

import java.util.concurrent.atomic.AtomicLongFieldUpdater;

/**
 * The order of a slot's writes: the sequence number and version of the last one, and of the last acknowledged one.
 * Methods require the slot's lock, except {@link #acknowledge}.
 */
public final class SlotPosition {
    /** Size of the counter in the lower bits of a version. The upper bits are milliseconds. */
    static final int VERSION_COUNTER_BITS = 16;

    private static final AtomicLongFieldUpdater<SlotPosition> ACKNOWLEDGED_SEQUENCE =
            AtomicLongFieldUpdater.newUpdater(SlotPosition.class, "acknowledgedSequence");
    private static final AtomicLongFieldUpdater<SlotPosition> ACKNOWLEDGED_VERSION =
            AtomicLongFieldUpdater.newUpdater(SlotPosition.class, "acknowledgedVersion");

    private final Slot slot;
    private long sequence;
    private long lastVersion;
    private int swaps;
    private volatile long acknowledgedSequence;
    private volatile long acknowledgedVersion;

    SlotPosition(Slot slot) {
        this.slot = slot;
    }

    /** The sequence number of the last effect applied to this slot. */
    public long sequence() {
        return sequence;
    }

    /** Increments and returns the sequence number. */
    public long nextSequence() {
        assert slot.isLockedByMe();
        return ++sequence;
    }

    /** Continues from a sequence number of the primary. */
    public void sequence(long number, long version) {
        assert slot.isLockedByMe();
        sequence = number;
        lastVersion = Math.max(lastVersion, version);
        acknowledgeAll();
    }

    public long lastVersion() {
        return lastVersion;
    }

    /**
     * The version of a write at {@code nowMs}, strictly increasing in this slot. It is a hybrid logical clock, with
     * milliseconds in the upper 48 bits and a counter below (Kulkarni et al., "Logical Physical Clocks", 2014).
     */
    public long nextVersion(long nowMs) {
        assert slot.isLockedByMe();
        lastVersion = Math.max(lastVersion + 1, nowMs << VERSION_COUNTER_BITS);
        return lastVersion;
    }

    /** The Unix time of a version, in milliseconds. */
    public static long timeOf(long version) {
        return version >>> VERSION_COUNTER_BITS;
    }

    void reset(long number, long version) {
        sequence = number;
        lastVersion = version;
        acknowledgeAll();
    }

    /** Gives both slots the later version, because they exchange their keys. */
    void alignVersions(SlotPosition other) {
        lastVersion = Math.max(lastVersion, other.lastVersion);
        other.lastVersion = lastVersion;
        swaps++;
        other.swaps++;
    }

    /** How often SWAPDB has exchanged the keys. A key of the other database can have the same name and version. */
    public int swaps() {
        return swaps;
    }

    // ---- acknowledged writes ----

    /**
     * The sequence number of the last write that a client may have had acknowledged. Every change from another node
     * counts, because this node can't know what that node has answered. Unused in commit mode {@code raft}.
     */
    public long acknowledgedSequence() {
        return Math.min(acknowledgedSequence, sequence);
    }

    /** The version of the same write. */
    public long acknowledgedVersion() {
        return Math.min(acknowledgedVersion, lastVersion);
    }

    /** Notes that a write, and so each earlier one, counts as acknowledged. Requires no lock. */
    public void acknowledge(long number, long version) {
        ACKNOWLEDGED_VERSION.accumulateAndGet(this, version, Math::max);
        ACKNOWLEDGED_SEQUENCE.accumulateAndGet(this, number, Math::max);
    }

    /** Notes that all writes up to now count as acknowledged. */
    public void acknowledgeAll() {
        acknowledgeOnly(sequence, lastVersion);
    }

    /** Notes that this is the last write that counts as acknowledged. */
    public void acknowledgeOnly(long number, long version) {
        assert slot.isLockedByMe();
        ACKNOWLEDGED_VERSION.lazySet(this, version); // the lock publishes both
        ACKNOWLEDGED_SEQUENCE.lazySet(this, number);
    }
}
