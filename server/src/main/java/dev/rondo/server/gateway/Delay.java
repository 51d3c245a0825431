package dev.rondo.server.gateway;

/**
 * How long a request has waited in the gateway for a node that takes it, and why. The time that it has spent on nodes
 * does not count, because a command like BLPOP may wait there for as long as it wants. Times are values of {@link
 * System#nanoTime}. For one thread.
 */
final class Delay {
    private String problem = "";
    private long earlierNs; // of the waits that have ended
    private long sinceNs;
    private boolean isWaiting;

    /** Notes that the request is not under way, with the error for its client if it stays so. */
    void waits(String why, long nowNs) {
        problem = why;
        if (!isWaiting) {
            isWaiting = true;
            sinceNs = nowNs;
        }
    }

    /** Notes that the request is under way. */
    void sent(long nowNs) {
        earlierNs = waitedNs(nowNs);
        isWaiting = false;
    }

    boolean hasBegun() {
        return !problem.isEmpty();
    }

    /** The sum of all waits, in nanoseconds. */
    long waitedNs(long nowNs) {
        return earlierNs + (isWaiting ? nowNs - sinceNs : 0);
    }

    /** The reason for the last wait. */
    String problem() {
        return problem;
    }
}
