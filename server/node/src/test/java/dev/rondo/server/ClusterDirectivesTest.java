package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of one cluster that are configured differently. */
@Timeout(120)
class ClusterDirectivesTest {

    private static Object get(PlainNode node, String name) {
        return node.connect().call("CONFIG", "GET", name);
    }

    @Test
    void whoJoinsTakesOverWhatTheClusterHasAndAChangeOnAnyNodeReachesAll(@TempDir Path folder) throws Exception {
        String[] first = PlainNode.clusterOfOne("replicas", "0", "lost-slots", "reset", "notify-keyspace-events", "Ex");
        String seed = "127.0.0.1:" + first[3];
        try (PlainNode one = new PlainNode(first);
                PlainNode two = new PlainNode(PlainNode.clusterOfOne("replicas", "2", "join", seed))) {
            assertEquals(List.of("replicas", "0"), get(two, "replicas"));
            assertEquals(List.of("lost-slots", "reset"), get(two, "lost-slots"));
            assertEquals(List.of("notify-keyspace-events", "xE"), get(two, "notify-keyspace-events"));

            assertEquals(
                    "OK", two.connect().call("CONFIG", "SET", "replicas", "1", "commit-without-replicas", "continue"));
            await().until(() -> get(one, "replicas").equals(List.of("replicas", "1")));
            assertEquals(List.of("commit-without-replicas", "continue"), get(one, "commit-without-replicas"));

            Config stricter = new Config()
                    .set("dir", folder.toString())
                    .set("commit-mode", "replica")
                    .set("join", seed);
            String[] ports = PlainNode.clusterOfOne();
            stricter.set("port", Integer.toString(PlainNode.freePort())).set("cluster-port", ports[3]);
            String refusal = String.valueOf(assertThrows(StartException.class, () -> RondoServer.start(stricter))
                    .getMessage());
            assertEquals(
                    "this node is configured with commit-mode replica, its cluster has async;",
                    refusal.substring(0, refusal.indexOf(';') + 1));

            assertEquals("OK", one.connect().call("CONFIG", "SET", "commit-mode", "replica"));
            await().until(() -> get(two, "commit-mode").equals(List.of("commit-mode", "replica")));
        }
    }
}
