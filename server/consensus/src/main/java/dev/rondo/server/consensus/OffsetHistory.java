package dev.rondo.server.consensus;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Remembers when a primary reached its offsets, and so turns the offset of a replica into a lag. Thread-safe. */
final class OffsetHistory {
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** A replica that is further behind gets the age of the oldest sample, which is about an hour or more. */
    private static final int MAX_SAMPLES = 3600;

    private final NavigableMap<Long, Long> reachedAtNs = new TreeMap<>();

    /** Notes the primary's offset. Must be called regularly, also while the offset stands still. */
    synchronized void sample(long offset, long nowNs) {
        Map.Entry<Long, Long> last = reachedAtNs.lastEntry();
        if (last == null || nowNs - last.getValue() >= SAMPLE_INTERVAL_NS) {
            reachedAtNs.putIfAbsent(offset, nowNs);
        }
        if (reachedAtNs.size() > MAX_SAMPLES) {
            reachedAtNs.pollFirstEntry();
        }
    }

    /** Forgets all samples. The next primary can give the same offsets to other changes. */
    synchronized void clear() {
        reachedAtNs.clear();
    }

    /** The age of the oldest sampled change that a replica lacks; 0 if it has all. */
    synchronized long lagSeconds(long replicaOffset, long nowNs) {
        Map.Entry<Long, Long> missing = reachedAtNs.higherEntry(replicaOffset);
        return missing == null ? 0 : TimeUnit.NANOSECONDS.toSeconds(nowNs - missing.getValue());
    }
}
