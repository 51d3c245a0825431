package dev.rondo.server.consensus;

import dev.rondo.server.consensus.placement.SlotGroups;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Decides how long requests wait for the next leader of a group. The time begins with the first of them. After that,
 * clients get errors, until there is a leader. Nobody waits while this node is cut off from most members of the group.
 * Thread-safe.
 */
final class LeaderWaitTimeout {
    /** Longer than most elections. */
    static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    /**
     * A node is cut off after so many looks in a row without a majority. Looks count, and not time, since a node that
     * has stood still has not read its messages yet.
     */
    static final int LOOKS = 5;

    private static final long NOBODY_WAITS = 0;
    private static final long IS_OVER = 1;

    private final LongSupplier nanoTime;
    /** When the first request began to wait, by group. */
    private final AtomicLongArray beganAtNs = new AtomicLongArray(SlotGroups.GROUPS);
    /** The number of looks in a row without a majority, by group; at most {@link #LOOKS}. */
    private final AtomicIntegerArray looksWithoutMajority = new AtomicIntegerArray(SlotGroups.GROUPS);

    LeaderWaitTimeout(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Whether a request to a group without a leader may wait. */
    boolean mayWait(int group) {
        if (looksWithoutMajority.get(group) == LOOKS) {
            return false;
        }
        long nowNs = nanoTime.getAsLong() | 2; // never one of the special values
        if (beganAtNs.compareAndSet(group, NOBODY_WAITS, nowNs)) {
            return true;
        }
        long atNs = beganAtNs.get(group);
        return atNs != IS_OVER && nowNs - atNs < MAX_WAIT_NS;
    }

    /** The group has a leader. */
    void leaderFound(int group) {
        beganAtNs.set(group, NOBODY_WAITS);
    }

    /**
     * Notes whether this node hears enough members of a group for an election. Called regularly, by one thread.
     *
     * @return whether the node is cut off from now on, so that the requests of the group must not wait any more
     */
    boolean looked(int group, boolean hearsMajority) {
        int before = looksWithoutMajority.get(group);
        if (hearsMajority && before == LOOKS) {
            beganAtNs.set(group, NOBODY_WAITS); // an election may follow
        }
        looksWithoutMajority.set(group, hearsMajority ? 0 : Math.min(LOOKS, before + 1));
        return !hearsMajority && before == LOOKS - 1;
    }

    /**
     * Returns whether the time of a group has ended since the last call, so that its requests must not wait any more.
     */
    boolean hasEnded() {
        boolean hasEnded = false;
        for (int group = 0; group < beganAtNs.length(); group++) {
            long atNs = beganAtNs.get(group);
            hasEnded |= atNs != NOBODY_WAITS
                    && atNs != IS_OVER
                    && nanoTime.getAsLong() - atNs >= MAX_WAIT_NS
                    && beganAtNs.compareAndSet(group, atNs, IS_OVER);
        }
        return hasEnded;
    }
}
