package dev.rondo.server.stats;

/**
 * Decides how long a thread collects changes before it sends or writes the next batch. A small batch takes far more
 * processor time than its changes do, because threads must wake up for it. So the thread collects longer while threads
 * wait for the processor, and leaves that time to clients. It notices this by waking up late. Confined to that thread.
 */
public final class Linger {
    /** The thread collects at most this many times longer than usual. This limits what a crash can lose. */
    static final int MAX_FACTOR = 4;

    /** Timers are this late even on an idle machine. */
    static final long TOLERANCE_NS = 150_000;

    /** The thread collects this many times longer than it is late. */
    private static final int GAIN = 16;

    /** The last sleep counts for one part in this many. */
    private static final int MEMORY = 8;

    private final long usualNs;
    private long extraNs;

    /** {@code usualNs} is the time while the processor has room. */
    public Linger(long usualNs) {
        this.usualNs = usualNs;
    }

    /** How long to collect after the next batch. */
    public long ns() {
        return usualNs + Math.min(extraNs, (MAX_FACTOR - 1) * usualNs);
    }

    /** Called after the thread has slept {@code lateNs} longer than planned; negative if it has slept less. */
    public void woke(long lateNs) {
        if (lateNs >= 0) { // otherwise it was woken, which says nothing about the processor
            long countedNs = Math.min(lateNs, usualNs); // one long pause must not count for long
            extraNs += (GAIN * Math.max(0, countedNs - TOLERANCE_NS) - extraNs) / MEMORY;
        }
    }
}
