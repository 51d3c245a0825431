package dev.rondo.server.modules.filters;

import java.util.Arrays;

/**
 * The curve of values over ranks that a t-digest describes. It consists of straight lines. A single observation is a
 * level line over its rank. A heavier centroid is a point in the middle of its ranks. Valid until the digest changes.
 * All results are NaN if the digest is empty.
 */
final class Distribution {
    /** Larger values times a weight could overflow. */
    private static final double HUGE = 0x1p960;

    private static final double SHRINKING = 0x1p-64;

    private final TDigest digest;
    private final int count;
    private final double total;
    private final double[] below; // the weight before each centroid, and then the total
    private final double scale; // a power of two that keeps sums and differences of values finite

    private record Point(double rank, double value) {}

    Distribution(TDigest digest) {
        this.digest = digest;
        count = digest.centroids();
        below = new double[count + 1];
        for (int i = 0; i < count; i++) {
            below[i + 1] = below[i] + digest.weight(i);
        }
        total = below[count];
        scale = Math.max(-digest.min(), digest.max()) > HUGE ? SHRINKING : 1;
    }

    /** Interpolates without an overflow. Rounding never takes the result out of the range. */
    static double between(double low, double high, double fraction) {
        return Math.max(low, Math.min(high, low * (1 - fraction) + high * fraction));
    }

    /** Where the curve leaves the centroid before this one. */
    private Point endBefore(int index) {
        return index == 0
                ? new Point(0, digest.min())
                : new Point(below[index] - margin(index - 1), digest.mean(index - 1));
    }

    /** Where the curve reaches a centroid. */
    private Point startOf(int index) {
        return index == count
                ? new Point(total, digest.max())
                : new Point(below[index] + margin(index), digest.mean(index));
    }

    private double margin(int index) {
        return digest.weight(index) == 1 ? 0 : digest.weight(index) / 2.0;
    }

    /** The value that has so many observations below it. */
    double valueAt(double rank) {
        if (rank < 1) {
            return digest.min();
        } else if (rank >= total - 1) {
            return digest.max();
        }
        int match = Arrays.binarySearch(below, rank);
        int index = match >= 0 ? match : -match - 2;
        if (digest.weight(index) == 1) {
            return digest.mean(index);
        }
        int next = rank < startOf(index).rank ? index : index + 1;
        Point left = endBefore(next);
        Point right = startOf(next);
        return between(left.value, right.value, (rank - left.rank) / (right.rank - left.rank));
    }

    /** The number of lower observations, plus half of the equal ones. */
    double rankOf(double value) {
        if (count == 0) {
            return Double.NaN;
        } else if (value < digest.min() || value > digest.max()) {
            return value < digest.min() ? 0 : total;
        }
        int lower = digest.countUpTo(Math.nextDown(value), count);
        int next = digest.countUpTo(value, count);
        if (lower < next) {
            return (below[lower] + below[next]) / 2;
        }
        Point left = endBefore(next);
        Point right = startOf(next);
        double factor = Double.isFinite(right.value - left.value) ? 1 : scale;
        double start = left.value * factor;
        return between(left.rank, right.rank, (value * factor - start) / (right.value * factor - start));
    }

    /** The mean of the observations between two quantiles. */
    double trimmedMean(double lowQuantile, double highQuantile) {
        double from = Math.floor(lowQuantile * total);
        double to = Math.ceil(highQuantile * total);
        double sum = 0;
        for (int i = 0; i < count; i++) {
            double overlap = Math.min(to, below[i + 1]) - Math.max(from, below[i]);
            sum += digest.mean(i) * scale * Math.max(0, overlap);
        }
        return from == to ? valueAt(from) : sum / (to - from) / scale;
    }
}
