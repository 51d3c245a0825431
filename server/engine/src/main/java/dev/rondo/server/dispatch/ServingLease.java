package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Waitlist;
import java.util.function.LongSupplier;

/**
 * The lease within which this node may serve its slots. It is renewed while the process runs. If the process stood
 * still, it finds the lease expired before it does anything else. Requests then wait until the other nodes have said
 * whether they continued without this node. Reading the lease costs two volatile reads. Thread-safe.
 */
public final class ServingLease {
    private static final long NS_PER_MS = 1_000_000;

    /** The value of {@link #overAtMs} until the first renewal. */
    private static final long ENDLESS = Long.MAX_VALUE;

    private final LongSupplier wallMs;
    private volatile long overAtNs;
    private volatile long overAtMs = ENDLESS;
    private final Waitlist waiting = new Waitlist();

    /** Creates a lease that trusts the times of its callers. It is endless until its first renewal. */
    public ServingLease() {
        this(() -> Long.MAX_VALUE);
    }

    /**
     * Creates a lease that asks the machine's clock before it is over by the time of day. Most callers have the time of
     * their command at hand, and a test can put that ahead.
     */
    public ServingLease(LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    /**
     * Whether the lease has expired, so that this node must not serve slots.
     *
     * @param nowNs {@link System#nanoTime}, which may stop while the machine sleeps
     * @param nowMs time of day, which also advances while the machine sleeps
     */
    public boolean isOver(long nowNs, long nowMs) {
        long endMs = overAtMs;
        return endMs != ENDLESS && (nowNs - overAtNs > 0 || nowMs > endMs && wallMs.getAsLong() > endMs);
    }

    /** Calls {@code retry} as soon as this node may serve, perhaps at once. {@code retry} must only schedule work. */
    public void await(Runnable retry, long nowNs, long nowMs) {
        synchronized (this) {
            if (isOver(nowNs, nowMs)) {
                waiting.add(retry);
                return;
            }
        }
        retry.run();
    }

    /** Removes a retry that was passed to {@link #await}. */
    public void forget(Runnable retry) {
        waiting.remove(retry);
    }

    /** Extends the lease. Returns false if it has expired; then only {@link #restore} helps. */
    public synchronized boolean renew(long lengthNs, long nowNs, long nowMs) {
        if (isOver(nowNs, nowMs)) {
            end();
            return false;
        }
        last(lengthNs, nowNs, nowMs);
        return true;
    }

    /**
     * Ends the lease, because other nodes may have replaced this node. It is then over even for a caller that has read
     * the clocks earlier.
     */
    public synchronized void end() {
        overAtMs = Long.MIN_VALUE;
    }

    /**
     * Restores the lease, counted from {@code trueAtNs}, and retries all requests that wait. Does nothing if that lease
     * would have expired too.
     *
     * @param trueAtNs {@link System#nanoTime} at which this node certainly had its present role
     */
    public synchronized void restore(long lengthNs, long trueAtNs, long nowNs, long nowMs) {
        if (nowNs - trueAtNs > lengthNs) {
            return;
        }
        last(lengthNs, trueAtNs, nowMs - (nowNs - trueAtNs) / NS_PER_MS);
        waiting.release();
    }

    private void last(long lengthNs, long fromNs, long fromMs) {
        overAtNs = fromNs + lengthNs; // first, because it counts as soon as the lease is not endless
        overAtMs = fromMs + lengthNs / NS_PER_MS;
    }
}
