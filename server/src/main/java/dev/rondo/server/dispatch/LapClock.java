package dev.rondo.server.dispatch;

import java.util.function.LongSupplier;

/**
 * Tells when a command begins. Reading the clock takes as long as a simple command. So if a request directly follows
 * one that has reported its end, it begins at that time. Confined to one event loop.
 *
 * <p>The check of the {@link ServingLease} uses this time too. So {@link #otherWork} must follow every wait. Otherwise
 * the node could serve with a lease that has expired meanwhile.
 */
final class LapClock {
    private final LongSupplier nanoTime;
    private long endNs;
    private boolean hasEnded; // the present request has reported its end
    private boolean follows; // the present request begins at endNs

    LapClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Must be called before each request. */
    void nextRequest() {
        follows = hasEnded;
        hasEnded = false;
    }

    /** Must be called when the loop waits or does other work, which no command should be charged with. */
    void otherWork() {
        follows = false;
        hasEnded = false;
    }

    /** The time at which the command of the present request begins, in nanoseconds. */
    long beginNs() {
        return follows ? endNs : nanoTime.getAsLong();
    }

    /** Reports that the present request has ended at this time. */
    void ended(long atNs) {
        endNs = atNs;
        hasEnded = true;
    }
}
