package dev.rondo.server.gateway;

/**
 * For how long the attempts to get a request to a node have failed, and why. Only a failure can end the retries, so a
 * request that has waited for others still gets another attempt. Times are values of {@link System#nanoTime}. For one
 * thread.
 */
final class RetryState {
    private String problem;
    private long firstFailureNs;
    private long lastFailureNs;
    private boolean isPaused;
    private long pausedAtNs;

    /** Begins with the first failure; see {@link #failed}. */
    RetryState(String why, long nowNs) {
        problem = why;
        firstFailureNs = nowNs;
        lastFailureNs = nowNs;
    }

    /** Notes a failed attempt, with the error for the client if it was the last one. */
    void failed(String why, long nowNs) {
        problem = why;
        lastFailureNs = nowNs;
        if (isPaused) {
            isPaused = false;
            firstFailureNs += nowNs - pausedAtNs;
        }
    }

    /** The time until the next failure does not count, because a command like BLPOP may wait on its node. */
    void pause(long nowNs) {
        isPaused = true;
        pausedAtNs = nowNs;
    }

    /** The time from the first failure to the last one, in nanoseconds. */
    long lastedNs() {
        return lastFailureNs - firstFailureNs;
    }

    /** The reason for the last failure. */
    String problem() {
        return problem;
    }
}
