package dev.rondo.compat.chaos.load;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of latencies, with 16 buckets per power of two. A percentile is at most 1/16 too high. Thread-safe. */
final class Latencies {
    private static final int STEPS = 16;
    private static final int STEP_BITS = 4;
    private static final int BUCKETS = (Long.SIZE - STEP_BITS) * STEPS;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

    void record(long ns) {
        counts.incrementAndGet(bucket(TimeUnit.NANOSECONDS.toMicros(Math.max(0, ns))));
    }

    /**
     * Records a request of a client that sends one every {@code intervalNs}. The requests that it could not send
     * meanwhile count too, each from the moment at which it was due. Without them, a long stall would be only one slow
     * request ("coordinated omission").
     */
    void recordWithMissed(long ns, long intervalNs) {
        record(ns);
        for (long missedNs = ns - intervalNs; missedNs > 0; missedNs -= intervalNs) {
            record(missedNs);
        }
    }

    private static int bucket(long us) {
        if (us < STEPS) {
            return (int) us;
        }
        int doublings = Long.SIZE - 1 - Long.numberOfLeadingZeros(us) - STEP_BITS;
        return (doublings + 1) * STEPS + (int) (us >>> doublings) - STEPS;
    }

    /** Upper end of a bucket in microseconds, exclusive. */
    private static long endOf(int bucket) {
        if (bucket < STEPS) {
            return bucket + 1L;
        }
        int doublings = bucket / STEPS - 1;
        return (long) (STEPS + bucket % STEPS + 1) << doublings;
    }

    long count() {
        long sum = 0;
        for (int i = 0; i < BUCKETS; i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** Returns a percentile in milliseconds, or 0 if nothing was recorded. */
    double percentileMs(double percent) {
        long rank = (long) Math.ceil(percent / 100 * count());
        long sum = 0;
        for (int i = 0; i < BUCKETS; i++) {
            sum += counts.get(i);
            if (sum > 0 && sum >= rank) {
                return endOf(i) / 1000.0;
            }
        }
        return 0;
    }
}
