package dev.rondo.server.keyspace;

import dev.rondo.server.stats.EstimatedSum;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;

/**
 * The memory accounting of a node: the size of the entries in its slots, the last measurement of all other memory that
 * counts, and the limits. Slots report each change under their own lock. Sums may be a moment old. Thread-safe.
 */
public final class MemoryUse {
    /** The step of each {@link EstimatedSum}. With it, the bound of a sum is about 16 MB above the sum. */
    private static final long STEP_BYTES = 64 << 10;

    private final AtomicBoolean wantsPurge = new AtomicBoolean();
    private final EstimatedSum served = new EstimatedSum(STEP_BYTES);
    private final EstimatedSum copies = new EstimatedSum(STEP_BYTES);
    private final LongAdder expiring = new LongAdder();
    private volatile long otherBytes; // written by one thread, like peakBytes
    private volatile long peakBytes;
    private volatile long logBytes;
    private volatile EvictionRules rules = EvictionRules.NONE;
    private volatile long heapBytes = Long.MAX_VALUE;
    private volatile long exceededSinceNs; // 0 while within the limit; written under the monitor of this
    private long exceededNs; // guarded by this

    /** The memory limit and the rules of eviction. */
    public EvictionRules rules() {
        return rules;
    }

    public void rules(EvictionRules newRules) {
        rules = newRules;
    }

    /**
     * Called when the entries of a slot grow by {@code bytes}.
     *
     * @param isServed whether this node serves the slot, instead of keeping a copy
     */
    void resized(boolean isServed, long bytes) {
        if (bytes != 0) {
            (isServed ? served : copies).add(bytes);
        }
    }

    /** Adds {@code more} to the number of keys with an expiry in served slots. */
    void countExpiring(int more) {
        expiring.add(more);
    }

    /** Whether served slots have keys, or with {@code onlyExpiring}, keys with an expiry. */
    public boolean hasKeys(boolean onlyExpiring) {
        return (onlyExpiring ? expiring.sum() : served.exact()) > 0;
    }

    /** Sets the use mark of a new key. */
    public void isNew(Entry entry, long nowMs) {
        entry.useMark(UseMark.ofNew(nowMs, rules));
    }

    /** Updates the use mark of a key that is used now. */
    public void used(Entry entry, long nowMs, RandomGenerator random) {
        entry.useMark(UseMark.used(entry.useMark(), nowMs, rules, random));
    }

    /** Records the memory besides the entries: buffers of clients, and scripts. Must be called by one thread only. */
    public void other(long bytes) {
        otherBytes = bytes;
        peakBytes = Math.max(peakBytes, usedBytes());
    }

    /** Records the size of the Raft logs. They take room in the heap, but don't count as memory in use. */
    public void logBytes(long bytes) {
        logBytes = bytes;
    }

    public long logBytes() {
        return logBytes;
    }

    /** The highest memory use that was observed. */
    public long peakBytes() {
        return Math.max(peakBytes, usedBytes());
    }

    /** Bytes of the entries in all slots. */
    public long dataBytes() {
        return served.exact() + copies.exact();
    }

    /** Bytes in use: entries and all other memory that counts. */
    public long usedBytes() {
        return dataBytes() + otherBytes;
    }

    /** Bytes in use that don't count towards the limit. */
    public long uncountedBytes() {
        return rules.leavesCopiesOut() ? copies.exact() : 0;
    }

    /** Sets how many bytes can be in use before the heap is full. Must be called regularly. */
    public void heapBytes(long bytes) {
        heapBytes = bytes;
    }

    /** Whether the heap is full, regardless of the configured limit. */
    public boolean isHeapFull() {
        return isAbove(heapBytes, true);
    }

    /** Whether the heap has room for {@code bytes} more. */
    public boolean hasRoomFor(long bytes) {
        return usedBytes() + bytes <= heapBytes;
    }

    /** Whether memory use exceeds the configured limit or fills the heap. */
    public boolean isOver() {
        EvictionRules now = rules;
        return isHeapFull() || now.maxBytes() > 0 && isAbove(now.maxBytes(), !now.leavesCopiesOut());
    }

    /** Every request asks this. Far below the limit, it reads nothing that other threads write for each request. */
    private boolean isAbove(long limitBytes, boolean withCopies) {
        long roomBytes = limitBytes - otherBytes;
        return served.atMost() + (withCopies ? copies.atMost() : 0) > roomBytes
                && served.exact() + (withCopies ? copies.exact() : 0) > roomBytes;
    }

    /** Whether memory use exceeds the limit and no key may be evicted. */
    public boolean isExhausted() {
        EvictionPolicy policy = rules.policy();
        return isOver() && !(policy.evicts() && hasKeys(policy.isVolatileOnly()));
    }

    /** Records whether memory use still exceeds the limit after evictions. */
    public void exceeds(boolean yes) {
        if (yes != (exceededSinceNs != 0)) { // in a full cache, all event loops call this for most writes
            noteExceeding(yes);
        }
    }

    private synchronized void noteExceeding(boolean yes) {
        if (yes && exceededSinceNs == 0) {
            exceededSinceNs = System.nanoTime() | 1;
        } else if (!yes && exceededSinceNs != 0) {
            exceededNs += System.nanoTime() - exceededSinceNs;
            exceededSinceNs = 0;
        }
    }

    /** Milliseconds since memory use began to exceed the limit; 0 while it doesn't. */
    public synchronized long exceededForMs() {
        return exceededSinceNs == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exceededSinceNs);
    }

    /** Total number of milliseconds during which memory use exceeded the limit. */
    public synchronized long exceededInAllMs() {
        return TimeUnit.NANOSECONDS.toMillis(exceededNs) + exceededForMs();
    }

    /** Restarts the measurement of these times, for CONFIG RESETSTAT. */
    public synchronized void resetExceeded() {
        exceededNs = 0;
        if (exceededSinceNs != 0) {
            exceededSinceNs = System.nanoTime() | 1;
        }
    }

    /** Asks that unused memory goes back to the system soon. */
    public void requestPurge() {
        wantsPurge.set(true);
    }

    /** Whether {@link #requestPurge} was called since the last call of this method. */
    public boolean takePurgeRequest() {
        return wantsPurge.getAndSet(false);
    }
}
