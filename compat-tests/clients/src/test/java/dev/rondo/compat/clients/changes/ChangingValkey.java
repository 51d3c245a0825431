package dev.rondo.compat.clients.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RedisCluster;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** Valkey Cluster with three primaries and three replicas, changed by hand as its manual says. */
final class ChangingValkey implements ChangingCluster {
    private static final Duration MIGRATION_TIMEOUT = Duration.ofSeconds(60);
    /** A key in the slots that move. */
    private static final String MOVING_KEY = "b";

    private final RedisCluster cluster = RedisCluster.startOf(Reference.VALKEY.program(), 1);
    private final ServerProcess first = cluster.nodes().get(0);

    @Override
    public Outcome documented(Row row, Change change) {
        return row.withValkey(change);
    }

    /** What a busy client meets in the middle of a change differs from run to run. Lasting faults don't. */
    @Override
    public boolean agrees(Row row, Change change, Outcome outcome) {
        return isLasting(row, outcome) == isLasting(row, documented(row, change));
    }

    private static boolean isLasting(Row row, Outcome outcome) {
        return outcome == Outcome.FAILS || outcome == Outcome.INCOMPLETE && row.timing() != Row.Timing.ALWAYS;
    }

    @Override
    public boolean isAsynchronous() {
        return true;
    }

    @Override
    public List<Integer> ports() {
        return cluster.nodes().stream()
                .filter(ServerProcess::isAlive)
                .map(ServerProcess::port)
                .toList();
    }

    @Override
    public void stopNode() {
        cluster.failOver(cluster.nodes().get(1));
        cluster.nodes().get(1).stop();
    }

    @Override
    public void startNode() {
        cluster.nodes().get(1).restart();
        cluster.awaitComplete();
    }

    @Override
    public void addNode() {
        migrateQuarter(first, cluster.addEmptyPrimary());
    }

    @Override
    public void removeNode() {
        ServerProcess added = cluster.nodes().getLast();
        migrateQuarter(added, first);
        cluster.remove(added);
    }

    private static void migrateQuarter(ServerProcess from, ServerProcess to) {
        String id = to.ask("CLUSTER", "MYID").asText();
        assertEquals(
                "OK",
                from.ask("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "4095", "NODE", id)
                        .asText());
        Awaitility.await()
                .atMost(MIGRATION_TIMEOUT)
                .until(() -> from.ask("GET", MOVING_KEY).isError());
    }

    @Override
    public void killNode() {
        cluster.killAndAwaitFailover(first);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
