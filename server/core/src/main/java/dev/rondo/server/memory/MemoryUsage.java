package dev.rondo.server.memory;

import dev.rondo.server.jvm.EstimatedSum;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts the bytes that a node uses: the entries in its slots, and the last measurement of all other memory. It knows
 * no limits. Slots report each change under their own lock. Sums may be a moment old. Thread-safe.
 */
public final class MemoryUsage {
    /** The step of each {@link EstimatedSum}. With it, the bound of a sum is about 16 MB above the sum. */
    private static final long STEP_BYTES = 64 << 10;

    // The growth of slots, by their role at that time. A change of roles touches neither, so their total never dips.
    private final EstimatedSum asPrimary = new EstimatedSum(STEP_BYTES);
    private final EstimatedSum asReplica = new EstimatedSum(STEP_BYTES);
    private final LongAdder expiringBytes = new LongAdder();
    private final AtomicLong takenOverBytes = new AtomicLong(); // what changes of roles have added to served slots
    private volatile long otherBytes; // written by one thread, like peakBytes
    private volatile long peakBytes;
    private volatile LongSupplier clientBytes = () -> 0;
    private volatile long logBytes;
    private volatile long snapshotBytes;

    // ---- what slots report ----

    /**
     * Called when the entries of a slot grow by {@code bytes}.
     *
     * @param isServed whether this node serves the slot, instead of keeping a replica
     */
    public void resized(boolean isServed, long bytes) {
        (isServed ? asPrimary : asReplica).add(bytes);
    }

    /** Called when this node begins or ceases to serve a slot with entries of this size. */
    public void roleChanged(boolean isServed, long bytes) {
        takenOverBytes.addAndGet(isServed ? bytes : -bytes);
    }

    /** Called when the keys with an expiry in served slots grow by {@code bytes}. */
    public void resizedExpiring(long bytes) {
        expiringBytes.add(bytes);
    }

    // ---- what is measured regularly ----

    /** Sets the source for the memory of clients and of the scripts that they run. */
    public void clientBytes(LongSupplier bytes) {
        clientBytes = bytes;
    }

    long clientBytes() {
        return clientBytes.getAsLong();
    }

    /** Records what is stored besides the entries, such as scripts and functions. For one thread only. */
    public void otherBytes(long bytes) {
        otherBytes = bytes;
        peakBytes = peakBytes();
    }

    public long otherBytes() {
        return otherBytes;
    }

    /** Records the size of the Raft logs. They take room in the heap, but don't count as memory in use. */
    public void logBytes(long bytes) {
        logBytes = bytes;
    }

    public long logBytes() {
        return logBytes;
    }

    void snapshotBytes(long bytes) {
        snapshotBytes = bytes;
    }

    /** The old values that snapshots keep, as of the last check of the {@link SnapshotBudget}. */
    long snapshotBytes() {
        return snapshotBytes;
    }

    // ---- exact sums; each takes a cache line from every event loop ----

    /** Bytes of the entries in all slots. */
    public long dataBytes() {
        return asPrimary.exact() + asReplica.exact();
    }

    /** The bytes that count for the limit: the entries of all slots, replicas included, and stored scripts. */
    public long storedBytes() {
        return dataBytes() + otherBytes;
    }

    /** Bytes in use: those that are stored, and those of clients. */
    public long usedBytes() {
        return storedBytes() + clientBytes();
    }

    /** The highest memory use that was observed. */
    public long peakBytes() {
        return Math.max(peakBytes, usedBytes());
    }

    /** Bytes of the entries in the slots that this node serves. */
    public long servedBytes() {
        return asPrimary.exact() + takenOverBytes.get();
    }

    /** The part of {@link #servedBytes} that has an expiry. */
    long expiringBytes() {
        return expiringBytes.sum();
    }

    /** What writes have added to the slots of this node while it served them, minus what they have removed. */
    public long growthBytes() {
        return asPrimary.exact();
    }

    /** The {@link #storedBytes}. Also makes the estimates exact. */
    long renewStoredBytes() {
        return asPrimary.renew() + asReplica.renew() + otherBytes;
    }

    // ---- estimates, for the questions of each request ----

    long estimatedStoredBytes() {
        return asPrimary.estimate() + asReplica.estimate() + otherBytes;
    }

    long estimatedGrowthBytes() {
        return asPrimary.estimate();
    }

    /** Whether {@link #storedBytes} exceeds a level. Far below it, this reads nothing that each request writes. */
    boolean isAbove(long levelBytes) {
        long roomBytes = levelBytes - otherBytes;
        return asPrimary.atMost() + asReplica.atMost() > roomBytes && dataBytes() > roomBytes;
    }
}
