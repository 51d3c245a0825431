package dev.rondo.server.replication.fullsync;

import java.util.function.LongSupplier;

/**
 * Limits how fast a node sends full syncs. Each part costs time, and the next part waits until that time has passed.
 *
 * <ul>
 *   <li>With a {@code copy-rate}, a part costs its bytes divided by the rate.
 *   <li>Without one, a part costs twice the time that sending it took. So the sync thread works half of the time,
 *       however busy the node is.
 * </ul>
 *
 * <p>All times are those of {@link System#nanoTime}. Confined to the sync thread, except where noted.
 */
public final class FullSyncThrottle {
    /** So much unused time is kept for later, because the thread of a busy node wakes up late. */
    private static final long MAX_CREDIT_NS = 10_000_000;

    /** A part that takes longer has waited for a lock or for the collector. That is no reason for a longer rest. */
    static final long MAX_REST_NS = 10_000_000;

    private static final double NS_PER_SECOND = 1e9;

    private volatile LongSupplier configuredRate = () -> 0;
    private long bytesPerSecond;
    private long paidAtNs;

    FullSyncThrottle(long nowNs) {
        paidAtNs = nowNs;
    }

    /** Sets the source of {@code copy-rate}, in bytes per second; 0 = none. Any thread. */
    public void limit(LongSupplier rate) {
        configuredRate = rate;
    }

    /** Whether the next part may be sent. A change of the rate cancels the wait. */
    boolean isOpen(long nowNs) {
        long rate = configuredRate.getAsLong();
        if (rate != bytesPerSecond) {
            bytesPerSecond = rate;
            paidAtNs = nowNs;
        }
        return nowNs - paidAtNs >= 0;
    }

    /** Charges a part that was sent between two times. */
    void sent(long bytes, long beginNs, long endNs) {
        long tookNs = endNs - beginNs;
        long costNs = bytesPerSecond > 0
                ? (long) (bytes * NS_PER_SECOND / bytesPerSecond)
                : tookNs + Math.min(tookNs, MAX_REST_NS);
        paidAtNs = beginNs - Math.min(beginNs - paidAtNs, MAX_CREDIT_NS) + costNs;
    }
}
