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
 *   <li>The loop would be busy for most of the time without naps.
 *   <li>Requests would often wait for one another without naps. On a slow machine, waking up alone can keep a loop busy
 *       that has only half of its peak.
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

    /**
     * Naps need this busy share, on average. Only windows without naps count. Naps lower the share, so a window with
     * naps can't tell full load from half load.
     */
    private static final double MIN_AVERAGE_LOAD = 0.6;

    /** Naps need so many reads that share their round with an earlier one, on average. They are counted likewise. */
    private static final double MIN_AVERAGE_QUEUEING = 0.15;

    /** The weight of the newest window in the averages. So the backlog after a short pause does not start naps. */
    private static final double WINDOW_WEIGHT = 0.125;

    /** After so many windows with naps comes one without, which shows whether they are still needed. */
    static final int MAX_WINDOWS_IN_A_ROW = 31;

    /** A single window below this busy share ends the naps. */
    private static final double MIN_LOAD = 0.4;

    /** There are no naps if one of so many reads, or more, come from fast clients. */
    private static final int READS_FOR_A_FAST_ONE = 16;

    private int reads; // may overflow
    private int readsBeforeRound;
    private int readsBeforeWindow;
    private int fastReads; // in this window
    private int roundsWithReads; // in this window
    /** How many reads the loop makes in {@link #MIN_CYCLE_NS}. Counting reads is cheaper than asking the clock. */
    private int readsInCycle = Integer.MAX_VALUE;

    private double averageLoad;
    private double averageQueueing;
    private int windowsInARow; // with naps, including the present one

    /**
     * Returns the value for the first {@link #read} of a new connection. A client that connects for each request sends
     * at once, so it counts as fast.
     */
    int opened() {
        return reads;
    }

    /**
     * Counts a read from a client.
     *
     * @param previous what this method has returned for the previous read from this client, or else {@link #opened}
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
        if (windowsInARow == 0) {
            averageLoad += WINDOW_WEIGHT * (load - averageLoad);
            double queueing = (double) Math.max(0, count - roundsWithReads) / Math.max(1, count);
            averageQueueing += WINDOW_WEIGHT * (queueing - averageQueueing);
        }
        boolean isBusy = averageLoad >= MIN_AVERAGE_LOAD && averageQueueing >= MIN_AVERAGE_QUEUEING && load >= MIN_LOAD;
        boolean areClientsSlow = (long) fastReads * READS_FOR_A_FAST_ONE < count;
        windowsInARow = isBusy && areClientsSlow && windowsInARow < MAX_WINDOWS_IN_A_ROW ? windowsInARow + 1 : 0;
        readsInCycle = (int) (count * MIN_CYCLE_NS / lengthNs) + 1;
        readsBeforeWindow = reads;
        fastReads = 0;
        roundsWithReads = 0;
    }

    /** Called after each round with its duration. Returns whether the loop should nap now. */
    boolean roundEnded(long busyNs) {
        boolean hasRead = reads != readsBeforeRound;
        readsBeforeRound = reads;
        roundsWithReads += hasRead ? 1 : 0;
        return windowsInARow > 0 && hasRead && busyNs < LONG_ROUND_NS;
    }
}
