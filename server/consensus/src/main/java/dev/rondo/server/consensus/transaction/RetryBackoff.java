package dev.rondo.server.consensus.transaction;

import java.util.concurrent.TimeUnit;

/**
 * Tells when to send a request again that nobody has answered. The interval grows with each retry, because
 * requests and answers can be large. Not thread-safe.
 */
final class RetryBackoff {
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private long sentAtNs;
    private long intervalNs;

    void sent(long nowNs) {
        sentAtNs = nowNs;
        intervalNs = Math.min(intervalNs + STEP_NS, MAX_INTERVAL_NS);
    }

    boolean isDue(long nowNs) {
        return nowNs - sentAtNs > intervalNs;
    }
}
