package dev.rondo.server.replication.rate;

/**
 * Decides when the next group of ready slots is handed over. Each group costs several messages, and makes clients ask
 * for all slots. So small groups wait for more slots. Many groups at once would fill the processor, so they keep a
 * distance. Confined to the sync thread, except where noted. All times are those of {@link System#nanoTime}.
 */
public final class HandoverSchedule {
    /** How long a slot waits at most for others that are still being copied. */
    static final long GATHER_NS = 400_000_000;
    /** The same on a node without clients, which copies much faster. */
    static final long IDLE_GATHER_NS = 100_000_000;

    /** The time between two groups while more than {@link #MANY_GROUPS} are ready. */
    private static final long DISTANCE_NS = 25_000_000;

    static final int MANY_GROUPS = 16;

    /** The time between two groups of a node that is leaving, if its time allows that. */
    private static final long LEAVE_DISTANCE_NS = 160_000_000;

    private final int groupSlots;
    private long lastGroupNs;
    private volatile long leaveDeadlineNs; // in the past, unless this node is the one that leaves

    /** Starts as if a group had just been handed over. {@code groupSlots} is the size of a full group. */
    public HandoverSchedule(int groupSlots, long nowNs) {
        this.groupSlots = groupSlots;
        this.lastGroupNs = nowNs;
        this.leaveDeadlineNs = nowNs;
    }

    /** Called when this node begins to leave. Its handovers may be spread over the time until then. Any thread. */
    public void spreadUntil(long deadlineNs) {
        leaveDeadlineNs = deadlineNs;
    }

    /** Called when slots were parked, or when there are none to hand over. */
    public void restart(long nowNs) {
        lastGroupNs = nowNs;
    }

    /** The time since {@link #restart}. */
    public long sinceLastGroupNs(long nowNs) {
        return nowNs - lastGroupNs;
    }

    /** Whether the next group of a node with clients must keep its distance from the last one. */
    public boolean isTooSoon(int readySlots, boolean isAnyoneLeaving, long nowNs) {
        return readySlots > groupSlots && sinceLastGroupNs(nowNs) < distanceNs(readySlots, isAnyoneLeaving);
    }

    private long distanceNs(int readySlots, boolean isAnyoneLeaving) {
        if (!isAnyoneLeaving) {
            return readySlots > MANY_GROUPS * groupSlots ? DISTANCE_NS : 0;
        }
        long leftNs = Math.max(0, leaveDeadlineNs - lastGroupNs);
        int groups = (readySlots + groupSlots - 1) / groupSlots;
        return Math.min(LEAVE_DISTANCE_NS, leftNs / groups);
    }

    /**
     * Whether the ready slots should wait for others that are being copied.
     *
     * @param waitedNs for how long the first of them has been ready
     */
    public boolean isGathering(int readySlots, long waitedNs, boolean hasNoClients) {
        return hasNoClients ? waitedNs < IDLE_GATHER_NS : readySlots < groupSlots && waitedNs < GATHER_NS;
    }
}
