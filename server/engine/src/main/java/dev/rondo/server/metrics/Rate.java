package dev.rondo.server.metrics;

import dev.rondo.runtime.NodeRuntime;
import java.util.function.LongSupplier;

/**
 * The recent growth of a counter, per second or per unit of another counter. It is the mean of the last 16 samples
 * (about 1.6 seconds). One thread calls {@link #sample} at regular intervals. Any thread may read the mean.
 */
public final class Rate {
    private static final int SAMPLES = 16;
    private static final double NS_PER_SECOND = 1e9;

    private final LongSupplier counter;
    private final LongSupplier base;
    private final double unit;
    private final double[] samples = new double[SAMPLES];
    private int next;
    private long lastCount;
    private long lastBase;
    private volatile double mean;

    private Rate(LongSupplier counter, LongSupplier base, double unit) {
        this.counter = counter;
        this.base = base;
        this.unit = unit;
        this.lastCount = counter.getAsLong();
        this.lastBase = base.getAsLong();
    }

    /** Measures the growth per second. */
    public static Rate perSecond(NodeRuntime runtime, LongSupplier counter) {
        return new Rate(counter, runtime::nanoTime, NS_PER_SECOND);
    }

    /** Measures the growth of {@code counter} per unit of {@code base}. */
    public static Rate per(LongSupplier base, LongSupplier counter) {
        return new Rate(counter, base, 1);
    }

    /** Takes a sample. */
    public void sample() {
        long count = counter.getAsLong();
        long baseNow = base.getAsLong();
        long growth = Math.max(0, count - lastCount); // a reset counter starts again from 0
        long baseGrowth = baseNow - lastBase;
        samples[next] = baseGrowth <= 0 ? 0 : growth * unit / baseGrowth;
        next = (next + 1) % SAMPLES;
        lastCount = count;
        lastBase = baseNow;
        double sum = 0;
        for (double each : samples) {
            sum += each;
        }
        mean = sum / SAMPLES;
    }

    public double mean() {
        return mean;
    }
}
