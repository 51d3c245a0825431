package dev.rondo.compat.chaos;

import dev.rondo.compat.checks.Probing;
import dev.rondo.compat.checks.Settings;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The settings of a run with real nodes.
 *
 * @param checks the load and its checks
 * @param nodes number of nodes at the start; at times the cluster has one more or one less
 * @param faults kinds of faults that may happen
 * @param fillPercent how much of its memory limit each node has in use before the faults; 0 adds no keys
 * @param directives further arguments for every node
 */
record ChaosSettings(
        Settings checks, long durationMs, int nodes, Set<FaultKind> faults, int fillPercent, List<String> directives) {
    private static final int MIN_NODES = 3;
    private static final Duration LOSS_WINDOW = Duration.ofSeconds(1);

    /**
     * Begins with the load for real nodes.
     *
     * @param opsPerSecond operations per second that all clients together attempt
     */
    static Settings.Builder load(long seed, Form form, Mode mode, int clients, int opsPerSecond) {
        return Settings.builder(seed, form, mode)
                .heavy()
                .clients(clients, Duration.ofSeconds(1).dividedBy(Math.max(1, opsPerSecond / clients)))
                .probing(form == Form.SHARDED && mode == Mode.RAFT ? Probing.ALL_RANGES : Probing.USUAL)
                .lossWindow(LOSS_WINDOW);
    }

    /** The time at the end of the run that belongs to the client that sends FLUSHALL: the share of one scenario. */
    long flushingMs() {
        Set<ScenarioKind> scenarios = checks.scenarios();
        return scenarios.contains(ScenarioKind.FLUSHES) ? durationMs / scenarios.size() : 0;
    }

    /** No node leaves a cluster of this size. The replicas of filled nodes would not fit into fewer. */
    int leastNodes() {
        return fillPercent > 0 ? nodes : Math.max(MIN_NODES, nodes - 1);
    }
}
