package dev.rondo.server.cluster.table;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.TombstoneBudget;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers which members are away, and so decides how long deletions must be remembered. A node that is away may hold
 * a deleted value, serve it, and return with it.
 *
 * <ul>
 *   <li>A member has nothing to bring back if it gave everything away before it left, or if it returns as a new
 *       incarnation.
 *   <li>A node that starts while another one is away has not seen it leave. The other nodes tell it.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class AwayMembers {
    /**
     * How long deletions are remembered while all members are there. This is longer than it takes to notice that a
     * member is gone.
     */
    static final long RECENT_MS = 10_000;
    /** How long the other nodes wait for a node that is away. */
    static final long AWAY_MS = 3_600_000;
    /** The additional time after a node's return, until the data of both sides is merged. */
    static final long RETURNED_MS = 300_000;

    private final TombstoneBudget tombstoneBudget;
    /** The nodes that may return with old data, each with the time until which it may. */
    private final Map<Identity, Long> missedUntilMs = new HashMap<>();

    private SlotTable table = SlotTable.NONE;
    private long selfUntilMs;

    public AwayMembers(TombstoneBudget tombstoneBudget) {
        this.tombstoneBudget = tombstoneBudget;
    }

    /** Called when there is a new slot table. Returns whether it lacks a member that may hold data. */
    synchronized boolean tableChanged(SlotTable previous, SlotTable next, long nowMs) {
        boolean missing = false;
        for (Member member : previous.members()) {
            if (next.member(member.id()) == null && mayHoldData(member, previous)) {
                missedUntilMs.put(Identity.of(member), nowMs + AWAY_MS + RETURNED_MS);
                missing = true;
            }
        }
        table = next;
        look(nowMs);
        return missing;
    }

    /**
     * The last table of this node's side, if a split ends with the next table: a member that was away is back.
     * Otherwise {@link SlotTable#NONE}. Call {@link #tableChanged} first.
     *
     * <p>A node that the previous table lacks has no side. Its replicas may be of any age.
     */
    synchronized SlotTable sideOf(NodeId self, SlotTable previous, SlotTable next) {
        boolean hasReturn = next.members().stream()
                .filter(member -> previous.member(member.id()) == null)
                .anyMatch(member -> missedUntilMs.containsKey(Identity.of(member)));
        return hasReturn && previous.member(self) != null ? previous : SlotTable.NONE;
    }

    /** A member with weight 0 is leaving, and holds nothing once no table counts on it. But it may hang before that. */
    private static boolean mayHoldData(Member member, SlotTable table) {
        return member.weight() > 0 || table.anyRun(slot -> table.isOwner(member.id(), slot));
    }

    /** Called when another node reports that a node may return with old data during the next {@code forMs}. */
    public synchronized void toldOf(Identity node, long forMs, long nowMs) {
        missedUntilMs.merge(node, nowMs + forMs, Math::max);
        look(nowMs);
    }

    /** Called when this node itself may have been away. */
    public synchronized void selfReturned(long nowMs) {
        selfUntilMs = nowMs + RETURNED_MS;
        look(nowMs);
    }

    private void look(long nowMs) {
        missedUntilMs.entrySet().removeIf(entry -> {
            Member present = table.member(entry.getKey().id());
            if (present != null) {
                entry.setValue(Math.min(entry.getValue(), nowMs + RETURNED_MS));
            }
            return entry.getValue() <= nowMs
                    || present != null && !Identity.of(present).equals(entry.getKey());
        });
        tombstoneBudget.othersMayHaveMore(!missedUntilMs.isEmpty() || nowMs < selfUntilMs);
    }

    /** The nodes that may return with old data, each with the remaining time for this. */
    public synchronized Map<Identity, Long> missedForMs(long nowMs) {
        Map<Identity, Long> missed = new HashMap<>();
        missedUntilMs.forEach((node, untilMs) -> missed.put(node, untilMs - nowMs));
        return missed;
    }

    /** How long a deletion must be remembered now. */
    synchronized long retentionMs(long nowMs) {
        look(nowMs);
        return tombstoneBudget.mayOthersHaveMore() ? AWAY_MS + RETURNED_MS : RECENT_MS;
    }

    /**
     * Forgets the deletions that are old enough, and the oldest ones if there are too many. Must be called regularly.
     */
    public void forgetDeletions(Keyspace keyspace, long nowMs) {
        long forMs = retentionMs(nowMs);
        keyspace.forgetDeletions(nowMs - forMs);
        while (tombstoneBudget.needsTrimming() && forMs > RECENT_MS) {
            forMs = Math.max(RECENT_MS, forMs / 2);
            tombstoneBudget.droppedEarly(keyspace.forgetDeletions(nowMs - forMs));
        }
    }
}
