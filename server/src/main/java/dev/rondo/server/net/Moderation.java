package dev.rondo.server.net;

import jdk.internal.vm.annotation.Contended;

/**
 * Decides when an event loop takes a short nap before it waits for input, as network cards moderate their interrupts.
 * Waking a thread costs about as much as a short request, for the sender and for the loop. Nobody has to wake a loop
 * that naps, and it finds several requests afterwards.
 *
 * <p>A nap delays requests, so all of these must be true:
 *
 * <ul>
 *   <li>The loop is busy for much of the time. Then requests often wait for one another anyway.
 *   <li>Almost all requests come from clients that send only once in {@link #MIN_CYCLE_NS} or less often. A client that
 *       sends its next request at once would lose most of its throughput.
 *   <li>The last round was short. After a long one, enough requests are waiting.
 * </ul>
 *
 * <p>Confined to the event loop.
 */
@Contended
final class Moderation {
    /** The loop asks for this time. Linux adds about 50 microseconds to it. */
    static final long NAP_NS = 50_000;

    static final long MIN_CYCLE_NS = 300_000;
    static final long LONG_ROUND_NS = 100_000;

    /** Naps begin at this busy share. They lower it, so they end only below {@link #STOP_LOAD}. */
    static final double START_LOAD = 0.6;

    static final double STOP_LOAD = 0.45;

    /** There are no naps if one of so many reads, or more, come from fast clients. */
    private static final int READS_FOR_A_FAST_ONE = 16;

    private int reads; // may overflow
    private int readsBeforeRound;
    private int readsBeforeWindow;
    private int fastReads; // in this window
    /** How many reads the loop makes in {@link #MIN_CYCLE_NS}. Counting reads is cheaper than asking the clock. */
    private int readsInCycle = Integer.MAX_VALUE;

    private boolean isOn;

    /**
     * Counts a read from a client.
     *
     * @param previous what this method has returned for the previous read from this client
     */
    int read(int previous) {
        reads++;
        if (Integer.compareUnsigned(reads - previous, readsInCycle) <= 0) {
            fastReads++;
        }
        return reads;
    }

    /** Decides for the next window. {@code load} is the loop's busy share in the window that has ended. */
    void windowEnded(long lengthNs, double load) {
        int count = reads - readsBeforeWindow;
        isOn = load >= (isOn ? STOP_LOAD : START_LOAD) && (long) fastReads * READS_FOR_A_FAST_ONE < count;
        readsInCycle = (int) (count * MIN_CYCLE_NS / lengthNs) + 1;
        readsBeforeWindow = reads;
        fastReads = 0;
    }

    /** Called after each round with its duration. Returns whether the loop should nap now. */
    boolean roundEnded(long busyNs) {
        boolean hasRead = reads != readsBeforeRound;
        readsBeforeRound = reads;
        return isOn && hasRead && busyNs < LONG_ROUND_NS;
    }
}
