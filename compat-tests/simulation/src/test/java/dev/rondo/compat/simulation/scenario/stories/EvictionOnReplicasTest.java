package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only primaries choose the keys that go when memory is used up. */
class EvictionOnReplicasTest {

    private static final int KEYS = 12_000;
    private static final int BATCH = 100;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void replicasHoldWhatPrimariesHold() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "maxmemory 1500000", "maxmemory-policy allkeys-lru");
        RespConnection client = cluster.connect(cluster.node(0), Port.GATEWAY);

        for (int from = 0; from < KEYS; from += BATCH) {
            IntStream.range(from, from + BATCH).forEach(i -> client.queue(List.of("SET", "k" + i, "x".repeat(500))));
            client.flush();
            IntStream.range(0, BATCH).forEach(i -> assertEquals(OK, client.read()));
        }

        cluster.nodes().forEach(node -> assertTrue(cluster.figure(node, "evicted_keys") > 1000));
        cluster.assertEqualCopies();
        assertTrue(client.command("DBSIZE").asLong() > 1000);
    }
}
