package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All databases reach the disk and the other nodes of a sharded cluster. */
class ShardedDatabasesDurabilityTest {
    private static final String LARGE = "x".repeat(300_000);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private static void fill(RespConnection client, String tag) {
        run(
                client,
                ("SELECT 0; SET # zero; SET #moves m; MOVE #moves 9; SELECT 2; SET # flushed"
                                + "; SELECT 1; RPUSH # a b c; BLPOP # 0; COPY # # DB 9; SET #large " + LARGE
                                + "; MULTI; SET #kept k; SELECT 2; SET #early e; FLUSHDB"
                                + "; SET #late l; MOVE #late 3; EXEC")
                        .replace("#", tag));
    }

    private static void assertFilled(RespConnection client, String tag) {
        String reads = "SELECT 0; MGET # #moves; SELECT 1; LRANGE # 0 -1; STRLEN #large; GET #kept"
                + "; SELECT 2; EXISTS # #early #late; SELECT 3; GET #late; SELECT 9; LLEN #; GET #moves";
        assertEquals("OK [zero, null] OK [b, c] 300000 k OK 0 OK l OK 2 m", run(client, reads.replace("#", tag)));
    }

    @ParameterizedTest
    @CsvSource({"ASYNC, yes", "RAFT, no"})
    void allDatabasesSurviveRestartsAlsoWithFewerConfigured(Mode mode, String appendOnly) {
        Cluster cluster = scenario.sharded(mode, 1, "appendonly " + appendOnly, "appendfsync always");
        Machine node = cluster.node(0);
        fill(cluster.connect(node), "{base}");
        if (mode == Mode.ASYNC) {
            cluster.ask(node, "BGREWRITEAOF");
            cluster.eventually(() -> cluster.figure(node, "aof_base_size") > LARGE.length() / 100);
        }
        fill(cluster.connect(node), "{log}");

        cutPowerAndStart(cluster, "databases 1");
        assertTrue(cluster.info(node, "db9").startsWith("keys=4,"));

        cutPowerAndStart(cluster, "databases 16");
        assertFilled(cluster.connect(node), "{base}");
        assertFilled(cluster.connect(node), "{log}");
    }

    private static void cutPowerAndStart(Cluster cluster, String directive) {
        cluster.node(0).cutPower();
        cluster.node(0).configure(directive).start();
        cluster.awaitWhole();
    }

    @Test
    void allDatabasesSurviveAFullSyncAndAFailover() {
        Cluster cluster =
                scenario.sharded(Mode.REPLICA, 1, "commit-without-replicas continue", "rebalance-slots 16384");
        Machine first = cluster.node(0);
        fill(cluster.connect(first), "{synced}");
        Machine second = cluster.join();
        cluster.awaitWhole();
        String streamed = "{" + cluster.keyOf("", first) + "}";
        fill(cluster.connect(first), streamed);

        first.kill();
        cluster.eventually(ofSeconds(2), () -> cluster.figure(second, "cluster_slots_primary") == KeySlot.SLOTS);

        assertFilled(cluster.connect(second), "{synced}");
        assertFilled(cluster.connect(second), streamed);
    }
}
