package dev.rondo.server.command;

import org.HdrHistogram.Histogram;

/**
 * The durations of a command, up to a second. As in Redis, they are in an HdrHistogram with two significant digits,
 * which takes 24 KB. Written by one thread. Other threads may only {@link #add} it to a histogram of their own. That
 * reads slightly old counts, and is safe because the histogram never resizes.
 */
public final class LatencyHistogram {
    private static final long MAX_NS = 1_000_000_000;
    private static final int SIGNIFICANT_DIGITS = 2;
    private static final long FIRST_LEVEL_NS = 1024;

    private final Histogram durationsNs = new Histogram(MAX_NS, SIGNIFICANT_DIGITS);

    /** Receives the points of a cumulative curve. */
    @FunctionalInterface
    public interface Curve {
        /** {@code commands} commands took at most {@code microseconds}. */
        void point(long microseconds, long commands);
    }

    void record(long ns) {
        durationsNs.recordValue(Math.clamp(ns, 1, MAX_NS));
    }

    /** Adds the counts of another histogram. */
    public void add(LatencyHistogram other) {
        durationsNs.add(other.durationsNs);
    }

    /** The number of commands counted. */
    public long total() {
        return durationsNs.getTotalCount();
    }

    /** The duration in nanoseconds that {@code percent} percent of the commands did not exceed. */
    public long percentileNs(double percent) {
        long rank = Math.max(1, Math.round(percent / 100 * total())); // as in Redis; the library would round up
        return total() == 0 ? 0 : durationsNs.getValueAtPercentile(100 * (rank - 0.5) / total());
    }

    /**
     * The number of commands below each bound that no lower bound covers. A duration that differs from a bound by less
     * than a hundredth may count on its other side.
     *
     * @param boundsS ascending upper bounds in seconds
     */
    public long[] counts(double[] boundsS) {
        long[] result = new long[boundsS.length];
        long fromNs = 0;
        for (int i = 0; i < boundsS.length; i++) {
            long toNs = (long) Math.min(MAX_NS, boundsS[i] * 1e9);
            result[i] = durationsNs.getCountBetweenValues(fromNs, toNs);
            fromNs = durationsNs.nextNonEquivalentValue(toNs);
        }
        return result;
    }

    /** Reports cumulative counts for durations that double from point to point. Skips points without an increase. */
    public void forEachDoubling(Curve curve) {
        long before = 0;
        for (long levelNs = FIRST_LEVEL_NS; levelNs < 2 * MAX_NS; levelNs *= 2) {
            long toNs = durationsNs.highestEquivalentValue(Math.min(levelNs, MAX_NS));
            long commands = durationsNs.getCountBetweenValues(0, toNs);
            if (commands > before) {
                curve.point(toNs / 1000, commands);
                before = commands;
            }
        }
    }
}
