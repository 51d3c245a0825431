package dev.rondo.server.replication.rate;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Interrupts a walk through all slots with short pauses. A new slot table makes all nodes walk at the same moment, for
 * about 10 ms each. Linux lets such a thread keep its core for milliseconds, even if an event loop waits for that core.
 * Confined to the thread that walks.
 */
public final class WalkPauses {
    /** For a walk that must not take longer than necessary. Has no state, so any thread may use it. */
    public static final WalkPauses NONE = new WalkPauses(() -> false, () -> 0, ns -> {});

    /** The minimum time of work between two pauses. */
    static final long SLICE_NS = 150_000;

    static final long PAUSE_NS = 700_000;

    /** No pause begins when a walk has lasted this long. The next walk may have to repair a failure. */
    static final long MAX_WALK_NS = 60_000_000;

    private final BooleanSupplier mayPause;
    private final LongSupplier nanoTime;
    private final LongConsumer sleep;

    /**
     * Prepares the pauses.
     *
     * @param mayPause whether the next walk is in no hurry, and clients would gain from pauses
     * @param sleep sleeps for about so many nanoseconds
     */
    public WalkPauses(BooleanSupplier mayPause, LongSupplier nanoTime, LongConsumer sleep) {
        this.mayPause = mayPause;
        this.nanoTime = nanoTime;
        this.sleep = sleep;
    }

    /** Begins a walk. Returns what the walk must run every few slots, while it holds no lock. */
    public Runnable begin() {
        return mayPause.getAsBoolean() ? new Walk() : () -> {};
    }

    private final class Walk implements Runnable {
        private final long beganNs = nanoTime.getAsLong();
        private long sliceBeganNs = beganNs;

        @Override
        public void run() {
            long nowNs = nanoTime.getAsLong();
            if (nowNs - sliceBeganNs >= SLICE_NS && nowNs - beganNs < MAX_WALK_NS) {
                sleep.accept(PAUSE_NS);
                sliceBeganNs = nanoTime.getAsLong();
            }
        }
    }
}
