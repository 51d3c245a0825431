package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cache is always at its limit, so a merge must not wait for free memory. */
class MergeOfFullCacheTest {

    private static final int KEYS = 300;
    private static final String FILLER = "x".repeat(16 << 10);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void keysWithoutADeadlineAreMergedAndOthersAreEvictedForThem() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2, "maxmemory 4mb", "maxmemory-policy volatile-lru");
        Runnable heal = cluster.isolate(cluster.node(0));
        for (Machine node : cluster.nodes()) {
            cluster.eventually(() -> cluster.figure(node, "cluster_slots_primary") == 16_384);
            RespConnection client = cluster.connect(node);
            for (int i = 0; i < KEYS; i++) {
                assertEquals(OK, client.command("SET", node + ":filler:" + i, FILLER, "EX", "3600"));
                assertEquals(OK, client.command("SET", node + ":kept:" + i, "v"));
            }
        }

        heal.run();
        cluster.awaitWhole();

        for (Machine node : cluster.nodes()) {
            assertFalse(cluster.hasLogged(node, "no room for the writes"));
            for (int i = 0; i < KEYS; i++) {
                assertEquals(bulk("v"), cluster.route("GET", node + ":kept:" + i));
            }
        }
    }
}
