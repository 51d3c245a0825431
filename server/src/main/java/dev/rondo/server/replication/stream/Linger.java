package dev.rondo.server.replication.stream;

/**
 * Decides how long the sender of a stream collects records after a message. A small message takes far more processor
 * time than its records do, because it wakes three threads. So the sender collects longer while threads wait for the
 * processor, and leaves that time to clients. It notices this by waking up late. Confined to the stream's sender.
 */
final class Linger {

    /** The sender collects at most this many times longer than usual. This limits what a crash can lose. */
    static final int MAX_FACTOR = 4;

    /** Timers are this late even on an idle machine. */
    static final long TOLERANCE_NS = 150_000;

    /** The sender collects this many times longer than it is late. */
    private static final int GAIN = 16;

    /** The last sleep counts for one part in this many. */
    private static final int MEMORY = 8;

    private final long usualNs;
    private long extraNs;

    /** {@code usualNs} is the time while the processor has room. */
    Linger(long usualNs) {
        this.usualNs = usualNs;
    }

    /** How long to collect after the next message. */
    long ns() {
        return usualNs + Math.min(extraNs, (MAX_FACTOR - 1) * usualNs);
    }

    /** Called after the sender has slept for {@code tookNs} instead of {@link #ns}. */
    void slept(long tookNs) {
        if (tookNs >= ns()) { // otherwise it was woken, which says nothing about the processor
            long lateNs = Math.min(tookNs - ns(), usualNs); // one long pause must not count for long
            extraNs += (GAIN * Math.max(0, lateNs - TOLERANCE_NS) - extraNs) / MEMORY;
        }
    }
}
