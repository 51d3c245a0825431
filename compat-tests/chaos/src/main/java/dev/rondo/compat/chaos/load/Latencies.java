package dev.rondo.compat.chaos.load;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/** A histogram of latencies. A percentile is at most a hundredth too high. Thread-safe. */
final class Latencies {
    private final Histogram latenciesNs = new SynchronizedHistogram(2);

    void record(long ns) {
        latenciesNs.recordValue(Math.max(0, ns));
    }

    /**
     * Records a request of a client that sends one every {@code intervalNs}. The requests that it could not send
     * meanwhile count too, each from the moment at which it was due. Without them, a long stall would be only one slow
     * request ("coordinated omission").
     */
    void recordWithMissed(long ns, long intervalNs) {
        latenciesNs.recordValueWithExpectedInterval(Math.max(0, ns), intervalNs);
    }

    long count() {
        return latenciesNs.getTotalCount();
    }

    /** Returns a percentile in milliseconds, or 0 if nothing was recorded. */
    double percentileMs(double percent) {
        return latenciesNs.getValueAtPercentile(percent) / 1e6;
    }
}
