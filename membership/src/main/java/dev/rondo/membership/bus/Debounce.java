package dev.rondo.membership.bus;

/**
 * Merges many requests for an expensive task into few runs. A run is due shortly after the first request, but keeps a
 * minimum interval from the last run. Further requests never postpone it. All times are those of {@link
 * System#nanoTime}. Thread-safe.
 */
final class Debounce {
    /** Requests that arrive within this time share a run. */
    static final long DELAY_NS = 20_000_000;

    private final long intervalNs;
    private boolean hasRun;
    private long ranAtNs;
    private boolean isPending;
    private long dueAtNs;

    Debounce(long intervalNs) {
        this.intervalNs = intervalNs;
    }

    /** Requests a run. Returns whether the next run is now due earlier than before. */
    synchronized boolean request(long nowNs) {
        return runBy(nowNs + Math.max(DELAY_NS, hasRun ? ranAtNs + intervalNs - nowNs : 0));
    }

    /** As {@link #request}, but ignores the minimum interval. */
    synchronized boolean requestUrgently(long nowNs) {
        return runBy(nowNs + DELAY_NS);
    }

    private boolean runBy(long atNs) {
        if (isPending && dueAtNs - atNs <= 0) {
            return false;
        }
        isPending = true;
        dueAtNs = atNs;
        return true;
    }

    /** The time until the next run: 0 if it is due, {@link Long#MAX_VALUE} if nobody has requested one. */
    synchronized long waitNs(long nowNs) {
        return isPending ? Math.max(0, dueAtNs - nowNs) : Long.MAX_VALUE;
    }

    /** Notes a run that covers all requests so far. */
    synchronized void running(long nowNs) {
        isPending = false;
        hasRun = true;
        ranAtNs = nowNs;
    }
}
