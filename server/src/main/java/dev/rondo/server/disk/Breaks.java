package dev.rondo.server.disk;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets a thread with much work take breaks while clients are busy, so that their threads need not wait for
 * the processor. Then the thread works for a fifth of the time. Used by one thread.
 *
 * <p>The number of requests decides. How late the thread wakes up would say little: Linux lets a thread that has slept
 * run at once, even if this interrupts another one.
 */
final class Breaks {
    static final long WORK_NS = TimeUnit.MICROSECONDS.toNanos(200);
    static final long BREAK_NS = 4 * WORK_NS;
    /** Clients are busy if their requests come closer together than this: 20,000 in a second. */
    static final long BUSY_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final LongSupplier requests;
    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    private long beganNs; // of the work since the last look or break
    private long lookedNs;
    private long requestsBefore; // at the last look

    /**
     * @param requests returns the number of requests so far
     * @param sleep takes nanoseconds
     */
    Breaks(LongSupplier requests, LongSupplier nanoTime, LongConsumer sleep) {
        this.requests = requests;
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.beganNs = nanoTime.getAsLong();
        this.lookedNs = beganNs;
        this.requestsBefore = requests.getAsLong();
    }

    /** @param requests returns the number of requests so far */
    static Breaks forClients(LongSupplier requests) {
        return new Breaks(requests, System::nanoTime, LockSupport::parkNanos);
    }

    /** For work that somebody waits for. */
    static Breaks none() {
        return forClients(() -> 0);
    }

    /** Called often during the work. Sleeps if it is time for a break. */
    void mayPause() {
        long nowNs = nanoTime.getAsLong();
        if (nowNs - beganNs < WORK_NS) {
            return;
        }
        long requestsNow = requests.getAsLong();
        if ((requestsNow - requestsBefore) * BUSY_NS > nowNs - lookedNs) {
            sleep.accept(BREAK_NS);
        }
        requestsBefore = requestsNow;
        lookedNs = nowNs;
        beganNs = nanoTime.getAsLong();
    }
}
