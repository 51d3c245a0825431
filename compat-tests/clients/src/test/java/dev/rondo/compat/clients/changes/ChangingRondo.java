package dev.rondo.compat.clients.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;

/** Three nodes of Rondo. Only the commit mode is set. */
final class ChangingRondo implements ChangingCluster {
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(90);
    private static final int CHECK_TIMEOUT_S = 60;

    private final RondoCluster cluster;

    ChangingRondo(String commitMode) {
        cluster = RondoCluster.start(3, "--commit-mode", commitMode);
    }

    @Override
    public Outcome documented(Row row, Change change) {
        return row.withRondo(change);
    }

    @Override
    public boolean agrees(Row row, Change change, Outcome outcome) {
        return outcome.compareTo(documented(row, change)) <= 0;
    }

    @Override
    public boolean isAsynchronous() {
        return !cluster.isRaft();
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
        assertEquals(0, cluster.node(0).stop());
        String check = Program.output(
                List.of("redis-cli", "--cluster", "check", "127.0.0.1:" + ports().get(0)), CHECK_TIMEOUT_S);
        assertTrue(check.contains("All 16384 slots covered"), check);
    }

    @Override
    public void startNode() {
        cluster.restart(cluster.node(0));
        cluster.awaitOk();
    }

    @Override
    public void addNode() {
        cluster.addNode();
        cluster.awaitOk();
    }

    @Override
    public void removeNode() {
        assertEquals("OK", cluster.node(1).ask("CLUSTER", "LEAVE", "FORCE").asText());
        assertEquals(0, cluster.node(1).awaitExit(LEAVE_TIMEOUT));
        cluster.awaitOk();
    }

    @Override
    public void killNode() {
        cluster.kill(cluster.node(2));
        cluster.awaitServed();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
