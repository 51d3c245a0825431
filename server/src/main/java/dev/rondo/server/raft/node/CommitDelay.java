package dev.rondo.server.raft.node;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the next entry of a group waits for the clients that the last one has just released.
 *
 * <p>Most clients send their next write as soon as they have a reply. Without a delay, they form two parties that take
 * turns: each waits for the entry of the other party, and then for its own. With the delay, they share one entry. This
 * saves up to half of the messages and syncs. PostgreSQL has a fixed {@code commit_delay} for the same purpose. This
 * one adapts, so that it costs little where it does not help:
 *
 * <ul>
 *   <li>It ends when most of the records that were under way at the commit are there again. So a client that
 *       writes alone, one request at a time, never waits.
 *   <li>It ends after twice the time that the last entry has taken, and after {@link #MAX_NS} at the latest.
 *   <li>If the clients have not returned in time, the next entries are not delayed. Their number grows with each
 *       failure, and shrinks with each success. So the delay stays only where two of three attempts succeed.
 * </ul>
 *
 * <p>Records are counted as in {@link LeaderTerm}, and one object serves one term. Confined to the raft thread.
 */
final class CommitDelay {
    static final long MAX_NS = TimeUnit.MILLISECONDS.toNanos(5);
    static final int MAX_PENALTY = 256;
    /** The longest delay in relation to the last commit. On a busy machine, clients take longer than the disk. */
    private static final int TIMES_COMMIT = 2;
    /** One in so many records is not waited for. So a few slow clients do not delay the others. */
    private static final int STRAGGLERS = 5;

    private enum State {
        /** The next record can go into the log at once. */
        READY,
        /** Entries wait for their majority. */
        REPLICATING,
        /** The entries are committed, and their clients are expected. No record waits yet. */
        EXPECTING,
        /** The same, and records wait. */
        DELAYING
    }

    private State state = State.READY;
    private long loggedAtNs;
    private long committedBefore;
    private long expected;
    private long endNs;
    /** The number of entries that are still to go without a delay. */
    private int toSkip;
    /** The number of entries without a delay after the next failure. */
    private int penalty;

    /**
     * Records have gone into the log.
     *
     * @param committed the last record that is committed
     */
    void logged(long committed, long nowNs) {
        state = State.REPLICATING;
        committedBefore = committed;
        loggedAtNs = nowNs;
    }

    /**
     * Begins, continues or ends a delay, and returns whether the new records wait for further ones. Must be called as
     * soon as all entries are committed, even without new records, and only while they are.
     *
     * @param committed the last record that is committed
     * @param proposed the last record
     */
    boolean holdsBack(long committed, long proposed, long nowNs) {
        if (state == State.REPLICATING) {
            begin(committed, proposed - committedBefore, nowNs);
        }
        if (state == State.READY || proposed == committed) {
            return false;
        }
        boolean haveReturned = proposed >= expected;
        if (!haveReturned && nowNs - endNs < 0) {
            state = State.DELAYING;
            return true;
        }
        if (state == State.DELAYING) {
            toSkip = haveReturned ? 0 : penalty;
            penalty = haveReturned ? penalty / 2 : Math.min(MAX_PENALTY, Math.max(2, 4 * penalty));
        }
        state = State.READY;
        return false;
    }

    private void begin(long committed, long underWay, long nowNs) {
        if (toSkip > 0) {
            toSkip--;
            state = State.READY;
            return;
        }
        state = State.EXPECTING;
        expected = committed + underWay - underWay / STRAGGLERS;
        endNs = nowNs + Math.min(MAX_NS, TIMES_COMMIT * (nowNs - loggedAtNs));
    }

    /** The record that ends the present delay. */
    long expected() {
        return expected;
    }

    /** The time at which the present delay ends without that record. */
    long endNs() {
        return endNs;
    }
}
