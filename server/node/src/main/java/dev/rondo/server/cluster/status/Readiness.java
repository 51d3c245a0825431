package dev.rondo.server.cluster.status;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.keyspace.Keyspace;
import org.jspecify.annotations.Nullable;

/** Decides whether a node without Raft serves, and whether its slots are at rest. Thread-safe. */
public final class Readiness {

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Keyspace keyspace;

    public Readiness(ClusterService cluster, Keyspace keyspace) {
        this.runtime = cluster.runtime();
        this.cluster = cluster;
        this.keyspace = keyspace;
    }

    /**
     * Why the node does not serve, as a sentence; null if it does.
     *
     * @param mustBeMember false if it is enough to serve slots that the table of the others gives to nobody
     */
    public @Nullable String outage(boolean mustBeMember) {
        if (cluster.ownership().lease().isOver(runtime.nanoTime(), runtime.wallMs())) {
            return "The node asks the others whether they have replaced it.";
        }
        if (mustBeMember && cluster.ownership().isReplaced()) {
            return "The other nodes have replaced this one, and it has not returned yet.";
        }
        return null;
    }

    /** What the slots of a serving node still wait for, as a sentence; null if they are at rest. */
    public @Nullable String pendingWork() {
        if (cluster.ownership().nextDue(0) >= 0) {
            return "The node is about to serve more slots.";
        }
        int incomplete = SlotCounts.of(keyspace).incomplete();
        if (incomplete > 0) {
            return "Replicas of " + incomplete + " slots are not complete on this node yet.";
        }
        if (cluster.replication().lacksReplicas()) {
            return "The slots of this node do not have all their replicas on other nodes yet.";
        }
        return isAnyoneLeaving(cluster.table()) ? "A node is leaving." : null;
    }

    /** Whether a node that leaves the cluster still has slots to give up. */
    static boolean isAnyoneLeaving(SlotTable table) {
        return table.anyRun(first -> table.owners(first).stream()
                .anyMatch(owner -> owner.weight() == 0 && !table.target(first).contains(owner)));
    }
}
