package dev.rondo.membership;

import java.util.BitSet;
import java.util.List;
import java.util.function.Function;

/**
 * Decides how closely plans follow each other while slots move. Reports then contain little but progress, and each
 * table makes every node walk through all slots. After other news, a plan may have to correct the one before it. So the
 * time between plans is short at first, and then doubles with each plan. Confined to the membership thread.
 */
public final class PlanSchedule {

    /** The usual time between two plans, for each member. The work for a table grows with their number. */
    private static final long PER_MEMBER_NS = 100_000_000;

    private static final long MAX_USUAL_NS = 500_000_000;

    /** The longest time between two plans, while the nodes have enough to do without a new table. */
    static final long LONG_NS = 4_000_000_000L;

    /** So many moves are enough to do. */
    private static final int MANY_MOVES = 256;

    private long newsNs;

    /** Called when the members or their settings have changed. All times are those of {@link System#nanoTime}. */
    public void news(long nowNs) {
        newsNs = nowNs;
    }

    /**
     * Returns the minimum time between the last plan and the next one, in nanoseconds; 0 if no move can go on without a
     * new table.
     *
     * @param reported returns what a member has last reported; {@link Holdings#NONE} if nothing
     * @param members the size of the view
     * @param plannedNs the time of the last plan
     */
    public long periodNs(SlotTable newest, Function<Member, Holdings> reported, int members, long plannedNs) {
        int goingOn = 0;
        boolean hasFurtherReplicas = false; // after a handover, these get no writes until the next table
        for (int first = 0; first < SlotTable.SLOTS && goingOn < MANY_MOVES; first = newest.runEnd(first)) {
            if (newest.isMoving(first)) {
                int moves = newest.runEnd(first) - first - movesNeedingTable(newest, first, reported);
                goingOn += moves;
                hasFurtherReplicas |= moves > 0 && newest.target(first).size() > 2;
            }
        }
        long usualNs = Math.min(MAX_USUAL_NS, members * PER_MEMBER_NS);
        if (goingOn >= MANY_MOVES
                && !hasFurtherReplicas
                && !newest.anyRun(first -> hasLostCopy(newest, first, reported))) {
            return Math.max(usualNs, Math.min(LONG_NS, plannedNs - newsNs));
        }
        return goingOn == 0 ? 0 : usualNs;
    }

    /**
     * Whether the primary of a run has handed slots over, and has lost its copy of them since. It was their only
     * replica, and asks for a new copy only when a table names the new primary.
     */
    private static boolean hasLostCopy(SlotTable newest, int first, Function<Member, Holdings> reported) {
        Member primary = newest.primary(first);
        if (primary == null
                || !isHandover(newest, first)
                || newest.target(first).size() == 1) {
            return false;
        }
        Holdings holdings = reported.apply(primary);
        BitSet held = holdings.primary();
        held.or(holdings.inSync());
        return held.nextClearBit(first) < newest.runEnd(first);
    }

    private static boolean isHandover(SlotTable newest, int slot) {
        List<Member> target = newest.target(slot);
        return newest.isMoving(slot) && !target.isEmpty() && !target.get(0).equals(newest.primary(slot));
    }

    /**
     * The number of moves in a run that are finished or handed over. After a handover, replicas learn their primary
     * from the table.
     */
    private static int movesNeedingTable(SlotTable newest, int first, Function<Member, Holdings> reported) {
        List<Member> target = newest.target(first);
        boolean isHandover = isHandover(newest, first);
        BitSet arrived = new BitSet();
        arrived.set(first, newest.runEnd(first));
        for (int i = 0; i < (isHandover ? 1 : target.size()); i++) {
            Holdings holdings = reported.apply(target.get(i));
            arrived.and(i == 0 ? holdings.primary() : holdings.inSync());
        }
        return arrived.cardinality();
    }
}
