package dev.rondo.membership;

import java.util.List;
import java.util.function.Function;

/**
 * Decides how closely plans follow each other while slots move. Reports then contain little but progress, and each
 * table makes every node walk through all slots. Confined to the membership thread.
 */
public final class PlanSchedule {

    /** The usual time between two plans, for each member. The work for a table grows with their number. */
    private static final long PER_MEMBER_NS = 100_000_000;

    private static final long MAX_USUAL_NS = 500_000_000;

    /** The time between two plans while the nodes have enough to do without a new table. */
    private static final long LONG_NS = 2_000_000_000L;

    /** So many moves are enough to do. */
    private static final int MANY_MOVES = 512;

    /** For this time after other news than progress, a plan may have to correct the one before it. */
    private static final long UNSETTLED_NS = 3_000_000_000L;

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
     */
    public long periodNs(SlotTable newest, Function<Member, Holdings> reported, int members, long nowNs) {
        int goingOn = 0;
        boolean hasFurtherReplicas = false; // after a handover, these get no writes until the next table
        for (int slot = 0; slot < SlotTable.SLOTS && goingOn < MANY_MOVES; slot++) {
            if (newest.isMoving(slot) && !needsTable(newest, slot, reported)) {
                goingOn++;
                hasFurtherReplicas |= newest.target(slot).size() > 2;
            }
        }
        if (goingOn == MANY_MOVES && !hasFurtherReplicas && nowNs - newsNs >= UNSETTLED_NS) {
            return LONG_NS;
        }
        return goingOn == 0 ? 0 : Math.min(MAX_USUAL_NS, members * PER_MEMBER_NS);
    }

    /** Whether a move is finished or handed over. After a handover, replicas learn their primary from the table. */
    private static boolean needsTable(SlotTable newest, int slot, Function<Member, Holdings> reported) {
        List<Member> target = newest.target(slot);
        boolean isHandover = !target.isEmpty() && !target.get(0).equals(newest.primary(slot));
        for (int i = 0; i < (isHandover ? 1 : target.size()); i++) {
            Holdings holdings = reported.apply(target.get(i));
            if (i == 0 ? !holdings.isPrimary(slot) : !holdings.isInSync(slot)) {
                return false;
            }
        }
        return true;
    }
}
