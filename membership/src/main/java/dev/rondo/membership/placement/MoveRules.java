package dev.rondo.membership.placement;

import static dev.rondo.membership.placement.failover.FailoverPolicy.NOBODY;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which steps of a slot towards its target are safe, so that no replica is given up too early. Members are
 * identified by their index in {@link FailoverPolicy}. Immutable; any thread.
 */
public final class MoveRules {
    private final SlotTable newest;
    private final FailoverPolicy failoverPolicy;

    /** Takes the newest table, and the succession that was made from it. */
    public MoveRules(SlotTable newest, FailoverPolicy failoverPolicy) {
        this.newest = newest;
        this.failoverPolicy = failoverPolicy;
    }

    /**
     * Whether the member has a complete replica that the slot's primary keeps up to date. Both must say so, and the
     * newest table must list the member. A replica of the old primary does not count: when the member hears of the
     * handover, it makes a new one.
     */
    public boolean hasReplica(int index, int primary, int slot) {
        return isListed(index, slot) && failoverPolicy.follows(index, primary, slot);
    }

    /**
     * Whether the first member of the target serves the slot and all other members of the target have complete
     * replicas.
     */
    public boolean isReached(int slot, int primary, List<NodeId> target) {
        if (failoverPolicy.indexOf(target.get(0)) != primary) {
            return false;
        }
        if (!failoverPolicy.hasTable(primary) && newest.owners(slot).size() > target.size()) {
            // only the primary can tell which replicas are current, so none is given up without its report
            return false;
        }
        for (int i = 1; i < target.size(); i++) {
            if (!hasReplica(failoverPolicy.indexOf(target.get(i)), primary, slot)) {
                return false;
            }
        }
        return true;
    }

    /** Whether there are fewer in-sync owners than {@code wanted}, including the primary. */
    boolean lacksReplicas(int slot, int primary, int wanted) {
        int owners = 1;
        for (int i = 0; i < failoverPolicy.members().size(); i++) {
            owners += i != primary && hasReplica(i, primary, slot) ? 1 : 0;
        }
        return owners < wanted;
    }

    /**
     * The owners of the slot until the target is reached: the current primary, then the target, then all other
     * replicas.
     *
     * <p>An old primary that has handed the slot over stays an owner. Its last report is from before the handover, and
     * it alone has the data until the other members are in sync. While replicas are missing, two more kinds of
     * members stay owners:
     *
     * <ul>
     *   <li>Members with a full sync in progress. It may be complete by now, and may have confirmed writes.
     *   <li>Members with data that could replace a lost primary. Without them, the death of the primary would lose the
     *       slot.
     * </ul>
     */
    public List<NodeId> owners(int slot, int primary, List<NodeId> target) {
        List<NodeId> owners = new ArrayList<>();
        owners.add(id(primary));
        target.forEach(id -> addOnce(owners, id));
        int oldOwner = primary == failoverPolicy.handedTo(slot)
                ? failoverPolicy.sameIncarnation(newest.primary(slot))
                : NOBODY;
        boolean lacking = !failoverPolicy.hasTable(primary) || lacksReplicas(slot, primary, target.size());
        for (int i = 0; i < failoverPolicy.members().size(); i++) {
            if (failoverPolicy.slotInventory(i).isInSync(slot)
                    || i == oldOwner
                    || lacking && (isFetching(i, slot) || isReserve(i, slot))) {
                addOnce(owners, id(i));
            }
        }
        return owners;
    }

    /**
     * Whether the member has an outdated replica, or has served the slot on the other side of a split. Its data
     * replaces a lost primary if there is no complete replica.
     */
    private boolean isReserve(int index, int slot) {
        SlotInventory held = failoverPolicy.slotInventory(index);
        return held.isOutdated(slot) || held.isPrimary(slot) || held.isUnmerged(slot);
    }

    static void addOnce(List<NodeId> list, NodeId id) {
        if (!list.contains(id)) {
            list.add(id);
        }
    }

    /** Whether the member has no room for the slot, and does not fetch it. */
    boolean refuses(int index, int slot) {
        return failoverPolicy.memory(index).refused().get(slot);
    }

    /** Whether the member was told to keep a replica, and does not refuse. The replica may be complete already. */
    boolean isFetching(int index, int slot) {
        return isListed(index, slot) && !refuses(index, slot);
    }

    /** Whether the newest table lists the member, in its current incarnation, among the slot's owners. */
    private boolean isListed(int index, int slot) {
        return failoverPolicy.isKnown(index) && newest.isOwner(id(index), slot);
    }

    /**
     * The target that the next table may have for the slot. It is {@code wanted}, unless this starts a handover to:
     *
     * <ul>
     *   <li>a former primary that still serves the slot, or from which a member still has a replica
     *   <li>a silent member, which could be such a former primary
     * </ul>
     *
     * <p>Then the primary stays first until the reports have changed. Otherwise, if the primary died, old data would
     * look like a completed handover.
     */
    public List<NodeId> allowedTarget(int slot, int primary, List<NodeId> wanted) {
        int first = failoverPolicy.indexOf(wanted.get(0));
        boolean hasStarted = first == failoverPolicy.handedTo(slot)
                && primary == failoverPolicy.sameIncarnation(newest.primary(slot));
        if (first == primary || hasStarted || !mayHaveOldData(first, primary, slot)) {
            return wanted;
        }
        return withFirst(primary, wanted);
    }

    /**
     * Returns the target of a slot. If the primary is leaving, the target begins with a member that has a replica,
     * even if {@code wanted} begins with another one. The primary may exit before a new replica is complete. Later
     * tables restore the balance.
     */
    List<NodeId> withReadySuccessor(int slot, int primary, List<NodeId> wanted) {
        if (!isDraining(primary) || hasReplica(failoverPolicy.indexOf(wanted.get(0)), primary, slot)) {
            return wanted;
        }
        int successor = NOBODY;
        for (int i = 0; i < failoverPolicy.members().size(); i++) {
            if (!isDraining(i) && hasReplica(i, primary, slot) && (successor == NOBODY || wanted.contains(id(i)))) {
                successor = i;
            }
        }
        return successor == NOBODY ? wanted : withFirst(successor, wanted);
    }

    /**
     * Whether a handover in the newest table will never begin. A primary begins no handover to a member that refuses
     * the slot, or has the weight 0 in the primary's table. So it is enough that the primary has seen this table and
     * still serves the slot.
     */
    boolean isCalledOff(int slot, int primary) {
        int newOwner = failoverPolicy.handedTo(slot);
        return newOwner != NOBODY
                && newOwner != primary
                && (newest.target(slot).get(0).weight() == 0 || refuses(newOwner, slot))
                && primary != NOBODY
                && failoverPolicy.hasSeenNewest(primary)
                && failoverPolicy.slotInventory(primary).isPrimary(slot);
    }

    /** Whether the member gives up the slots that it serves: it is stopping, unfit or leaving. */
    boolean isDraining(int index) {
        return failoverPolicy.members().get(index).weight() == 0;
    }

    /** A target of the same size that begins with the given member. */
    private List<NodeId> withFirst(int index, List<NodeId> wanted) {
        List<NodeId> target = new ArrayList<>(List.of(id(index)));
        wanted.forEach(id -> addOnce(target, id));
        return target.subList(0, wanted.size());
    }

    private boolean mayHaveOldData(int index, int primary, int slot) {
        return failoverPolicy.mayBeSilent(index) || hasTracesAsPrimary(index, primary, slot);
    }

    /** Whether a member reports that it serves the slot, or any member but the primary reports a replica from it. */
    private boolean hasTracesAsPrimary(int index, int primary, int slot) {
        Identity former = Identity.of(failoverPolicy.members().get(index));
        for (int i = 0; i < failoverPolicy.members().size(); i++) {
            if (i != primary && former.equals(failoverPolicy.slotInventory(i).origin(slot))) {
                return true;
            }
        }
        return failoverPolicy.slotInventory(index).isPrimary(slot);
    }

    private NodeId id(int index) {
        return failoverPolicy.members().get(index).id();
    }
}
