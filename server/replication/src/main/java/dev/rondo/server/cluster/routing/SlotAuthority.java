package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides who owns each slot: the planner ({@code PlannerAuthority}), or the Raft groups ({@code RaftAuthority}).
 * Thread-safe. Event loops call the queries, so these take no lock of a slot.
 */
public interface SlotAuthority {

    /**
     * Follows a new table of the coordinator. Called on the membership thread.
     *
     * @param beforeServing must run once, before the table makes this node serve any slot
     */
    void tableChanged(SlotTable previous, SlotTable next, Runnable beforeServing);

    /** See {@link ClusterListener#slotInventory}. */
    SlotInventory slotInventory();

    /** See {@link ClusterListener#memory}. */
    default MemoryReport memory() {
        return MemoryReport.UNKNOWN;
    }

    /**
     * The members that this node hears.
     *
     * @param inView those that are in the view of the bus
     */
    List<Member> reachable(List<Member> inView);

    /**
     * Whether this node, or one that it hears, has heard a node outside the view after a time.
     *
     * @param atNs a value of {@link System#nanoTime}
     */
    boolean wasHeardAfter(NodeId node, long atNs);

    /** The slots that this node serves, with the nodes that have them. */
    List<ReplicaSet> replicaSets();

    /** The number of replicas that WAIT can reach for every slot of this node. */
    int replicaCount();

    /** Whether {@link #replicaCount} replicas always have a write before its client gets the reply. */
    boolean commitsByQuorum();

    /**
     * How far the slots are from their places.
     *
     * @param incompleteSlots slots that lack a complete replica: on this node, or with Raft on any node
     * @param copiedBytes what this node has sent in full syncs or checkpoints
     */
    record SyncProgress(int incompleteSlots, long movingSlots, long copiedBytes) {}

    SyncProgress syncProgress();

    /** The voters of Raft groups that no node hears, each as the first 16 digits of its id. */
    default List<String> absentVoters() {
        return List.of();
    }

    /** Those of the {@link #absentVoters} that this node has met since its start. */
    default List<Member> absentMembers() {
        return List.of();
    }

    /** Begins to take one of the {@link #absentVoters} out of its groups. */
    default void removeVoter(String voter) {
        throw new IllegalArgumentException(voter + " is no voter");
    }

    /**
     * Gives up the slots that some other nodes can serve without this one, until the next call. Must not block.
     *
     * @param successors the nodes that work while this one is stuck; empty if it is not stuck
     * @return whether there are such slots
     */
    boolean yieldTo(Set<NodeId> successors);

    /** The disks of the nodes that have a Raft log. */
    default Map<NodeId, DiskReport> disks() {
        return Map.of();
    }
}
