package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that share a secret, and how an operator changes it while the cluster serves. */
class ClusterSecretIT {
    private static final String OTHER_SECRET = "has another cluster secret than this one";

    @TempDir
    private Path folder;

    private Path configuration;

    @BeforeEach
    void nameTheConfiguration() {
        configuration = folder.resolve("rondo.conf");
    }

    @Test
    void theSecretChangesWhileTheClusterServes() throws IOException {
        Files.writeString(configuration, "cluster-secret that-of-last-year");
        try (RondoCluster cluster = RondoCluster.start(2, configuration.toString())) {
            cluster.primaryOf("key").ask("SET", "key", "value");
            restartEachWith(cluster, "cluster-secret that-of-this-year\ncluster-old-secret that-of-last-year");
            restartEachWith(cluster, "cluster-secret that-of-this-year");
            assertEquals(0, refusedCalls(cluster.node(0)));

            assertIsRefused(cluster, "that-of-last-year", OTHER_SECRET);
            assertTrue(refusedCalls(cluster.node(0)) > 0);
            assertTrue(
                    cluster.node(0).output().contains(OTHER_SECRET),
                    cluster.node(0).tail());
            assertEquals("value", cluster.primaryOf("key").ask("GET", "key").asText());
        }
    }

    private static long refusedCalls(ServerProcess node) {
        String info = node.ask("INFO", "cluster").asText();
        Matcher field = Pattern.compile("cluster_bus_refused_calls:(\\d+)").matcher(info);
        assertTrue(field.find(), info);
        return Long.parseLong(field.group(1));
    }

    /** Nodes with the old configuration and the new one are a cluster all the time. */
    private void restartEachWith(RondoCluster cluster, String directives) throws IOException {
        Files.writeString(configuration, directives);
        for (ServerProcess node : cluster.nodes()) {
            assertEquals(0, node.stop());
            node.restart();
            cluster.awaitOk();
        }
    }

    private static void assertIsRefused(RondoCluster cluster, String secret, String reason) {
        int port = RondoNodes.freePort();
        Path home = RondoNodes.newFolder();
        try (ServerProcess stranger = RondoNodes.launchWith(
                port,
                home,
                "--port",
                Integer.toString(port),
                "--bind",
                "127.0.0.1",
                "--dir",
                home.resolve("data").toString(),
                "--join",
                "127.0.0.1:" + cluster.node(0).busPort(),
                "--cluster-secret",
                secret)) {
            assertEquals(1, stranger.awaitExit(Duration.ofSeconds(90)), stranger.tail());
            assertTrue(stranger.output().contains(reason), stranger.output());
        }
    }
}
