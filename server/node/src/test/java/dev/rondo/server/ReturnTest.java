package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that are started again with the folder that they had. */
@Timeout(120)
class ReturnTest {
    /** It would found another cluster, answer that the cluster's keys do not exist, and take writes. */
    @Test
    void theFirstNodeReturnsToItsClusterWithoutJoin(@TempDir Path folder)
            throws IOException, StartException, ConfigException {
        int busPort = Integer.parseInt(PlainNode.clusterOfOne()[3]);
        Config config = new Config()
                .set("dir", folder.toString())
                .set("port", Integer.toString(PlainNode.freePort()))
                .set("cluster-port", Integer.toString(busPort))
                .set("leave-timeout", "0");
        try (PlainNode second = joinedBySecond(config, busPort)) {
            try (RondoServer again = RondoServer.start(config)) {
                assertTrue(knowsTwoNodes(again.port()), "at once");
                await().until(() -> knowsTwoNodes(second.port()));
            }
        }
    }

    /** The slots of the new cluster would replace those from the disk. */
    @Test
    void aNodeWithDataDoesNotJoinAClusterThatWasBegunWithoutIt(@TempDir Path folder) throws StartException {
        try (RondoServer first = PlainNode.on(folder, PlainNode.clusterOfOne("appendonly", "yes"));
                WireClient client = new WireClient(first.port())) {
            client.call("SET", "key", "on disk");
        }
        String[] empty = PlainNode.clusterOfOne("appendonly", "yes");
        try (PlainNode other = new PlainNode(empty)) {
            String[] joining = PlainNode.clusterOfOne("appendonly", "yes", "join", "127.0.0.1:" + empty[3]);
            String message = assertThrows(StartException.class, () -> PlainNode.on(folder, joining))
                    .getMessage();
            assertTrue(message.contains("belongs to another cluster"), message);
            assertEquals("OK", other.connect().call("SET", "key", "new"));
        }
        try (RondoServer again = PlainNode.on(folder, PlainNode.clusterOfOne("appendonly", "yes"));
                WireClient client = new WireClient(again.port())) {
            assertEquals("on disk", client.call("GET", "key"));
        }
    }

    /** Starts a node, lets a second one join it, and stops the first one. Returns the second one. */
    private static PlainNode joinedBySecond(Config config, int busPort) throws StartException {
        try (RondoServer first = RondoServer.start(config)) {
            PlainNode second =
                    new PlainNode(PlainNode.clusterOfOne("join", "127.0.0.1:" + busPort, "leave-timeout", "0"));
            await().until(() -> knowsTwoNodes(first.port()));
            await().until(() -> Files.exists(Path.of(config.get(Config.DIR), "peers")));
            return second;
        }
    }

    private static boolean knowsTwoNodes(int port) {
        try (WireClient client = new WireClient(port)) {
            return String.valueOf(client.call("CLUSTER", "INFO")).contains("cluster_known_nodes:2");
        }
    }
}
