package dev.rondo.compat.diff;

import dev.rondo.compat.process.RondoCluster;
import dev.rondo.compat.process.ServerProcess;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices if a running node stops leading a Raft group. On an overloaded machine, this can happen at any time: half a
 * second of silence starts an election. Notices nothing in other commit modes. For one thread.
 */
final class LeaderWatch {

    private final Map<ServerProcess, Integer> countersAtStart = new HashMap<>();
    private boolean hasChanged;

    /** Begins to watch. All nodes must be running. */
    LeaderWatch(RondoCluster cluster) {
        cluster.nodes().forEach(node -> countersAtStart.put(node, RondoCluster.endedLeaderships(node)));
    }

    /** Asks the running nodes. Must be called before a node is killed, since its counter is lost with it. */
    void look() {
        countersAtStart.forEach(
                (node, atStart) -> hasChanged |= node.isAlive() && RondoCluster.endedLeaderships(node) != atStart);
    }

    /** Whether a leadership has ended before the last {@link #look}. */
    boolean hasChanged() {
        return hasChanged;
    }
}
