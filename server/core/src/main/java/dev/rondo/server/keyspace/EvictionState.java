package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.memory.MemoryLimits;
import dev.rondo.server.memory.MemoryUsage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * What all evictors of a node share: the LRU fields of its keys, the position of the sampling cursor, what the owners
 * of its slots request, and for how long the limit was exceeded. Thread-safe; an entry needs the lock of its slot.
 */
public final class EvictionState {
    private final NodeRuntime runtime;
    private final MemoryLimits limits;
    private final GhostQueue ghosts = new GhostQueue();
    private final AtomicInteger cursorPosition = new AtomicInteger();
    private final EvictionRequests requests = new EvictionRequests();
    private volatile long exceededSinceNs; // 0 while within the limit; written under the monitor of this
    private long exceededNs; // guarded by this

    EvictionState(NodeRuntime runtime, MemoryLimits limits) {
        this.runtime = runtime;
        this.limits = limits;
    }

    /** Sets the LRU field of a new key. */
    public void added(Entry entry, long nowMs) {
        EvictionRules rules = limits.rules();
        if (!rules.isS3Fifo()) {
            entry.lruField(LruLfuClock.ofNew(nowMs, rules));
        } else if (ghosts.contains(entry.hash())) {
            entry.lruField(S3FifoField.inMain(0, nowMs));
        } else {
            entry.lruField(S3FifoField.inSmall(0, nowMs));
        }
    }

    /** Updates the LRU field of a key that is used now. */
    public void used(Entry entry, long nowMs, RandomGenerator random) {
        EvictionRules rules = limits.rules();
        if (rules.policy().ignoresReads()) {
            return;
        }
        int field = entry.lruField();
        entry.lruField(
                rules.isS3Fifo() ? S3FifoField.used(field, nowMs) : LruLfuClock.used(field, nowMs, rules, random));
    }

    /** Updates the LRU field of a key that has changed now. */
    public void modified(Entry entry, long nowMs) {
        if (limits.rules().policy().ignoresReads()) {
            entry.lruField(LruLfuClock.ofTime(nowMs));
        }
    }

    /** The counter in the LRU field of a key, for OBJECT FREQ. The policy must count uses. */
    public int frequency(Entry entry, long nowMs) {
        EvictionRules rules = limits.rules();
        int field = entry.lruField();
        return rules.isS3Fifo()
                ? S3FifoField.uses(field)
                : LruLfuClock.frequency(field, nowMs, rules.lfuDecayMinutes());
    }

    /** Gives a new key this {@link #frequency}, for RESTORE. */
    public void setFrequency(Entry entry, int frequency, long nowMs) {
        entry.lruField(
                limits.rules().isS3Fifo()
                        ? S3FifoField.inSmall(frequency, nowMs)
                        : LruLfuClock.ofFrequency(frequency, nowMs));
    }

    /** The keys that S3-FIFO has evicted lately. They count as {@linkplain MemoryUsage#otherBytes() stored bytes}. */
    public GhostQueue ghosts() {
        return ghosts;
    }

    /** Advances the cursor that all evictors share, and returns its old position. A whole pass is 2^32. */
    public int advanceCursor(int length) {
        return cursorPosition.getAndAdd(length);
    }

    /** What this node must evict for the owners of its slots. */
    public EvictionRequests requests() {
        return requests;
    }

    /** Records whether memory use still exceeds the limit after evictions. */
    public void exceeds(boolean yes) {
        if (yes != (exceededSinceNs != 0)) { // in a full cache, all event loops call this for most writes
            noteExceeding(yes);
        }
    }

    private synchronized void noteExceeding(boolean yes) {
        if (yes && exceededSinceNs == 0) {
            exceededSinceNs = runtime.nanoTime() | 1;
        } else if (!yes && exceededSinceNs != 0) {
            exceededNs += runtime.nanoTime() - exceededSinceNs;
            exceededSinceNs = 0;
        }
    }

    /** Milliseconds since memory use began to exceed the limit; 0 while it doesn't. */
    public synchronized long exceededForMs() {
        return exceededSinceNs == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime() - exceededSinceNs);
    }

    /** Total number of milliseconds during which memory use exceeded the limit. */
    public synchronized long exceededInAllMs() {
        return TimeUnit.NANOSECONDS.toMillis(exceededNs) + exceededForMs();
    }

    /** Restarts the measurement of these times, for CONFIG RESETSTAT. */
    public synchronized void resetExceeded() {
        exceededNs = 0;
        if (exceededSinceNs != 0) {
            exceededSinceNs = runtime.nanoTime() | 1;
        }
    }
}
