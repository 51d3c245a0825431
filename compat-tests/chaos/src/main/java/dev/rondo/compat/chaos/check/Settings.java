package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.fault.Port;
import dev.rondo.compat.chaos.scenario.ScenarioKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The settings of a run.
 *
 * @param nodes number of nodes at the start; at times the cluster has one more or one less
 * @param mode the commit mode, as named by the server
 * @param opsPerSecond operations per second that all clients together attempt
 * @param scenarios what further clients do; if there are any, half of all clients use the gateways
 * @param faults kinds of faults that may happen
 * @param lossWindowMs age of the oldest acknowledged write that a crash may cost in mode async
 * @param probing how precisely the time without an accepted write is measured
 * @param wholeTimeout maximum time for the cluster to become whole after a fault
 * @param copyPatience how long copies that differ are read again before they count as diverged
 * @param fillPercent how much of its memory limit each node has in use before the faults; 0 adds no keys
 * @param directives further arguments for every node
 */
public record Settings(
        long seed,
        long durationMs,
        int nodes,
        String mode,
        int clients,
        int opsPerSecond,
        Set<ScenarioKind> scenarios,
        Set<FaultKind> faults,
        long lossWindowMs,
        Probing probing,
        Duration wholeTimeout,
        Duration copyPatience,
        int fillPercent,
        List<String> directives) {
    private static final int MIN_NODES = 3;

    /** Whether the commit mode is {@code raft}. */
    public boolean isRaft() {
        return mode.equals("raft");
    }

    /** Whether the nodes form a replicated server, and not a sharded cluster. */
    public boolean isReplicated() {
        return ChaosCluster.isReplicated(directives);
    }

    /** Whether a request may have keys of several slots. */
    public boolean isCrossSlot() {
        return isReplicated() || scenarios.contains(ScenarioKind.CROSS_SLOT);
    }

    /** The time at the end of the run that belongs to the client that sends FLUSHALL: the share of one scenario. */
    public long flushingMs() {
        return scenarios.contains(ScenarioKind.FLUSHES) ? durationMs / scenarios.size() : 0;
    }

    /** No node leaves a cluster of this size. The replicas of filled nodes would not fit into fewer. */
    public int leastNodes() {
        return fillPercent > 0 ? nodes : Math.max(MIN_NODES, nodes - 1);
    }

    Port portOf(int client) {
        return isReplicated() || scenarios.isEmpty() || client % 2 == 0 ? Port.MAIN : Port.GATEWAY;
    }

    Promise promise() {
        long lossWindowNs = lossWindowMs * 1_000_000L;
        return isReplicated()
                ? new ReplicatedPromise(mode, lossWindowNs)
                : new ShardedPromise(mode.equals("async"), !isRaft(), lossWindowNs);
    }
}
