package dev.rondo.compat.clients.operator;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the manual's page on the safety check, with nodes that have no supervisor. */
class SafetyPageIT {
    private static final int KEYS = 100;

    @TempDir
    Path folder;

    /** The nodes have no data on disk, so a restart that comes too early loses keys. */
    @Test
    void aRollingRestartAndALeaveKeepAllKeys() throws IOException {
        follow("async");
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"replica", "raft"})
    void theOtherModesDoTheSame(String mode) throws IOException {
        follow(mode);
    }

    private void follow(String mode) throws IOException {
        List<String> server = new ArrayList<>(RondoNodes.program());
        server.add("server");
        try (RondoCluster cluster =
                RondoCluster.startOf(server, 3, "--commit-mode", mode, "--enable-admin-command", "yes")) {
            ManualPage page = new ManualPage("operating/safety.md", folder);
            for (int i = 0; i < 3; i++) {
                page.replacing(
                        "10.0.0." + (i + 1) + ":6379",
                        "127.0.0.1:" + cluster.node(i).port());
            }
            assertTrue(page.run("Check the cluster").contains("The cluster can lose any one node"));
            for (int i = 0; i < KEYS; i++) {
                assertEquals(Reply.status("OK"), cluster.primaryOf("key" + i).ask("SET", "key" + i, "value"));
            }
            assertTrue(page.run("Before you stop a node").contains("may be stopped"));

            String output = page.run("Restart all nodes");
            assertEquals(
                    3, output.lines().filter(line -> line.contains("is back")).count(), output);
            cluster.nodes().forEach(node -> assertTrue(node.output().contains("Stopped"), node.output()));

            assertTrue(page.run("Remove a node").contains("has left"));
            assertEquals(0, cluster.node(2).awaitExit(Duration.ofMinutes(1)));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> cluster.node(0).ask("DBSIZE").asLong()
                                    + cluster.node(1).ask("DBSIZE").asLong()
                            == KEYS);
        }
    }

    @Test
    @Tag("soak")
    void aNodeWithABrokenConfigurationDoesNotRestart() throws IOException {
        int port = RondoNodes.freePort();
        ManualPage page = new ManualPage("operating/safety.md", folder);
        Path file = Files.writeString(folder.resolve("rondo.conf"), "");
        String admin = "rondo admin --node 127.0.0.1:" + port;
        try (ServerProcess node = page.startNode(
                        "rondo server rondo.conf --enable-admin-command yes --dir data --port " + port, port)
                .awaitPong()) {
            assertFails(page, admin + " check", "not safe");
            assertFails(page, admin + " restart", "last copy");
            for (String wrong : List.of(
                    "maxclients many",
                    "user x on +nosuch",
                    "aclfile missing.acl",
                    "cluster-secret short",
                    "tls-port 1\ntls-cert-file missing.crt")) {
                Files.writeString(file, wrong);
                assertFails(page, admin + " restart --force", "would not start again");
            }
            Files.writeString(file, "maxclients 77");
            page.runCommand(admin + " restart --force");
            assertEquals(
                    List.of("maxclients", "77"),
                    node.ask("CONFIG", "GET", "maxclients").asTexts());
            assertEquals(0, node.stop());
        }
    }

    private static void assertFails(ManualPage page, String command, String reason) {
        String message = assertThrows(IllegalStateException.class, () -> page.runCommand(command))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }
}
