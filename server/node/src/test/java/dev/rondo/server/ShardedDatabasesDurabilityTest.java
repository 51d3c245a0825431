package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static dev.rondo.server.ShardedDatabasesTest.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All databases reach the disk and the other nodes of a sharded cluster. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShardedDatabasesDurabilityTest {
    private static final String LARGE = "x".repeat(300_000);

    @TempDir
    Path folder;

    private static void fill(WireClient client, String tag) {
        run(
                client,
                ("SELECT 0; SET # zero; SET #moves m; MOVE #moves 9; SELECT 2; SET # flushed"
                                + "; SELECT 1; RPUSH # a b c; BLPOP # 0; COPY # # DB 9; SET #large " + LARGE
                                + "; MULTI; SET #kept k; SELECT 2; SET #early e; FLUSHDB; SET #late l; MOVE #late 3; EXEC")
                        .replace("#", tag));
    }

    private static void assertFilled(WireClient client, String tag) {
        String reads = "SELECT 0; MGET # #moves; SELECT 1; LRANGE # 0 -1; STRLEN #large; GET #kept"
                + "; SELECT 2; EXISTS # #early #late; SELECT 3; GET #late; SELECT 9; LLEN #; GET #moves";
        assertEquals("OK [zero, null] OK [b, c] 300000 k OK 0 OK l OK 2 m", run(client, reads.replace("#", tag)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void allDatabasesSurviveRestartsAlsoWithFewerConfigured(String mode) {
        String aof = "appendonly " + (mode.equals("raft") ? "no" : "yes");
        try (RestartingNodes nodes = new RestartingNodes(folder, "commit-mode " + mode, aof, "appendfsync always")) {
            nodes.seedCount = 1;
            try (WireClient client = restart(nodes, 16)) {
                fill(client, "{base}");
                if (mode.equals("async")) {
                    run(client, "BGREWRITEAOF");
                    eventually(() -> run(client, "INFO persistence").contains("aof_rewrite_in_progress:0"));
                }
                fill(client, "{log}");
            }
            try (WireClient client = restart(nodes, 1)) {
                assertTrue(run(client, "INFO keyspace").contains("db9:keys=4,"));
            }
            try (WireClient client = restart(nodes, 16)) {
                assertFilled(client, "{base}");
                assertFilled(client, "{log}");
            }
        }
    }

    private static WireClient restart(RestartingNodes nodes, int databases) {
        nodes.killAll();
        nodes.configure("databases " + databases);
        nodes.start(0);
        nodes.awaitWhole(0);
        return WireClient.to(nodes.node(0).port());
    }

    @Test
    void allDatabasesSurviveAFullSyncAndAFailover() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, "commit-mode replica", "commit-without-replicas continue")) {
            RondoServer first = cluster.nodes().get(0);
            try (WireClient client = WireClient.to(first.port())) {
                fill(client, "{synced}");
            }
            RondoServer second = cluster.add();
            eventually(() ->
                    cluster.nodes().stream().noneMatch(node -> node.table().hasMoves()));
            cluster.awaitWhole();
            int number = 0;
            while (cluster.primaryOf("{" + number + "}") != first) {
                number++;
            }
            String streamed = "{" + number + "}";
            try (WireClient client = WireClient.to(first.port())) {
                fill(client, streamed);
            }

            cluster.kill(first);
            cluster.awaitWhole();

            try (WireClient client = WireClient.to(second.port())) {
                assertFilled(client, "{synced}");
                assertFilled(client, streamed);
            }
        }
    }
}
