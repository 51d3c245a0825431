package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Prometheus and Kubernetes see while a node joins. */
class MissingReplicasTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private static boolean hasMetric(Cluster cluster, Machine node, String line) {
        return cluster.page(node, "/metrics").body().lines().anyMatch(line::equals);
    }

    @Test
    void nodesServeButAreNotSafeWhileReplicasAreMissing() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "copy-rate 50kb", "rebalance-slots 16384");
        Machine one = cluster.node(0);
        assertEquals("Ready.", cluster.page(one, "/ready").body());
        IntStream.range(0, 100).forEach(i -> assertEquals(OK, cluster.route("SET", "key" + i, "x".repeat(10_000))));

        Machine two = cluster.join();
        cluster.eventually(() -> cluster.nodes().stream()
                .allMatch(node -> cluster.page(node, "/ready").status() == 200));
        assertEquals(503, cluster.page(one, "/stoppable").status());
        cluster.eventually(() -> cluster.page(two, "/safe").body().contains("would lose their last copy"));
        assertTrue(hasMetric(cluster, two, "rondo_cluster_safe 0.0"));
        assertEquals(400, cluster.page(one, "/stoppable?wait=long").status());
        assertEquals(200, cluster.page(one, "/live").status());

        assertEquals(OK, cluster.ask(one, "CONFIG", "SET", "copy-rate", "100mb"));
        assertEquals(
                200, cluster.machines().get(0, "/stoppable?wait=100", 100_000).status());
        cluster.awaitWhole();
        cluster.eventually(() -> cluster.page(two, "/safe").status() == 200);
        cluster.eventually(() -> hasMetric(cluster, one, "rondo_cluster_safe 1.0"));
        double storedBytes = cluster.figure(one, "stored_memory");
        assertTrue(storedBytes > 0);
        cluster.eventually(() -> hasMetric(cluster, one, "rondo_memory_stored_bytes " + storedBytes));
    }

    @Test
    void thePrimaryOfAGroupShowsTheLagOfItsReplica() {
        Cluster cluster = scenario.replicated(Mode.ASYNC, 1);
        assertEquals(OK, cluster.route("SET", "k", "v"));

        Machine replica = cluster.join();
        cluster.awaitWhole();

        String lag = "rondo_replication_lag_seconds{node=\"" + replica.address() + "\"} 0.0";
        cluster.eventually(() -> hasMetric(cluster, cluster.node(0), lag));
    }
}
