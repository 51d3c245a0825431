package dev.rondo.server.jvm;

import java.util.concurrent.atomic.LongAdder;

/**
 * A sum that many threads change, and often compare with a limit. Thread-safe.
 *
 * <p>A {@link LongAdder} alone is cheap to change. But each read of it takes a cache line from every thread that
 * changes it. So this class also keeps an estimate. A thread renews the estimate only when its own changes add up to a
 * step, in either direction. The estimate is wrong by less than two steps for each thread.
 */
public final class EstimatedSum {
    /** {@link #atMost} is certain for this many threads. More threads can make it a little too low. */
    private static final int THREADS = 128;

    /** The changes of one thread since it has renewed the estimate. */
    private static final class Drift {
        long amount;
    }

    private final long step;
    private final LongAdder sum = new LongAdder();
    private final ThreadLocal<Drift> drifts = ThreadLocal.withInitial(Drift::new);
    private volatile long estimate;

    /** Creates a sum of 0. The step must be positive. */
    public EstimatedSum(long step) {
        this.step = step;
    }

    public void add(long amount) {
        sum.add(amount);
        Drift drift = drifts.get();
        drift.amount += amount;
        if (Math.abs(drift.amount) >= step) {
            drift.amount = 0;
            renew();
        }
    }

    /** Makes the estimate {@link #exact}, and returns it. */
    public long renew() {
        long exact;
        do { // repeats if this thread was held up, because it may have overwritten a newer estimate
            exact = sum.sum();
            estimate = exact;
        } while (Math.abs(sum.sum() - exact) >= step);
        return exact;
    }

    /** The exact sum, apart from changes that are under way. Slow while many threads change it. */
    public long exact() {
        return sum.sum();
    }

    /** About the sum. Fast. */
    public long estimate() {
        return estimate;
    }

    /** A number that the sum does not exceed. Fast. */
    public long atMost() {
        return estimate + (2 * THREADS + 1) * step;
    }
}
