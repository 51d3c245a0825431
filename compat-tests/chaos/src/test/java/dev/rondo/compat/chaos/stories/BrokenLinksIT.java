package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ClusterConversation;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * RONDO BREAK-LINK, and the cuts whose outcome depends on how JGroups excludes and merges. Every key is served, and
 * after healing the cluster is one again and all owners of a key agree.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrokenLinksIT {
    private static final Duration NOTICED = Duration.ofSeconds(60);
    private static final Duration AGREED = Duration.ofSeconds(60);
    private static final int KEYS = 100;

    private final RondoCluster cluster = RondoCluster.start(3);

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void aBridgeWhoseEndCoordinatesServesEveryKeyAndHeals() {
        ServerProcess end = coordinator();
        ServerProcess other =
                cluster.nodes().stream().filter(node -> node != end).findFirst().orElseThrow();
        writeAll("before");
        cut(end, other);
        assertTrue(links(end).contains("both"), links(end));
        Awaitility.await().atMost(NOTICED).until(() -> members(end) == 2 || members(other) == 2);
        writeAll("during");
        heal();
        everyOwnerAgrees("during");
    }

    @Test
    void aNodeThatNobodyHearsLearnsThatItWasReplacedAndServesNothingUntilItIsHeardAgain() throws InterruptedException {
        writeAll("before");
        ServerProcess unheard = coordinator();
        List<ServerProcess> others =
                cluster.nodes().stream().filter(node -> node != unheard).toList();
        String tag = tagServedBy(unheard);
        StubbornWriter writer = new StubbornWriter(unheard, tag);
        writer.start();
        writer.awaitMore(1000);
        others.forEach(other -> cut(unheard, other, "OUT"));

        writer.awaitRefusal();
        writer.finish();
        assertEquals(Reply.status("OK"), askAnywhere(others, tag, "during"));
        // far longer than it takes to believe oneself alone
        Awaitility.await()
                .atMost(NOTICED)
                .during(Duration.ofSeconds(8))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> isSentTo(others, unheard.ask("SET", tag, "not to be had")));
        for (int i = 0; i < KEYS; i++) {
            Reply reply = unheard.ask("GET", "key" + i);
            assertTrue(isSentTo(others, reply), "key" + i + ": " + reply);
        }

        heal();
        everyOwnerAgrees("before");
        everyOwnerHolds("during", tag);
        Awaitility.await().atMost(AGREED).pollDelay(Duration.ZERO).untilAsserted(() -> {
            for (ServerProcess owner : cluster.ownersOf(tag)) {
                assertEquals(List.of(), writer.missingOn(owner), () -> "missing on " + owner);
            }
        });
    }

    @Test
    void whatCannotBeDoneIsSaid() {
        ServerProcess node = cluster.node(0);
        assertEquals(
                "ERR Unknown node 127.0.0.1:1",
                node.ask("RONDO", "BREAK-LINK", "127.0.0.1:1").asText());
        assertEquals(
                "ERR a node has no link to itself",
                node.ask("RONDO", "BREAK-LINK", address(node)).asText());
        assertEquals(
                "ERR This node has not broken its link to " + address(cluster.node(1)),
                node.ask("RONDO", "HEAL-LINK", address(cluster.node(1))).asText());
        assertEquals(
                "ERR syntax error",
                node.ask("RONDO", "BREAK-LINK", address(cluster.node(1)), "ONEWAY", "UP")
                        .asText());
        try (ServerProcess guarded = RondoNodes.clusterOfOne()) {
            assertTrue(guarded.ask("RONDO", "NODES").asText().startsWith("ERR RONDO command not allowed"));
        }
    }

    // ---- the story's words ----

    private static String address(ServerProcess node) {
        return "127.0.0.1:" + node.port();
    }

    private static void cut(ServerProcess one, ServerProcess other) {
        assertEquals(Reply.status("OK"), one.ask("RONDO", "BREAK-LINK", address(other)));
    }

    /** Cuts the link in one direction, as the first node sees it. */
    private static void cut(ServerProcess one, ServerProcess other, String direction) {
        assertEquals(Reply.status("OK"), one.ask("RONDO", "BREAK-LINK", address(other), "ONEWAY", direction));
    }

    private static boolean isSentTo(List<ServerProcess> nodes, Reply reply) {
        return reply.isError()
                && nodes.stream().anyMatch(node -> reply.asText().matches("MOVED \\d+ " + address(node)));
    }

    private String tagServedBy(ServerProcess node) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "{tag" + i + "}")
                .filter(tag -> cluster.primaryOf(tag) == node)
                .findFirst()
                .orElseThrow();
    }

    private void heal() {
        for (ServerProcess node : cluster.nodes()) {
            assertFalse(node.ask("RONDO", "HEAL-ALL").isError());
        }
        cluster.awaitOk();
    }

    private static String links(ServerProcess node) {
        return node.ask("RONDO", "LINKS").toString();
    }

    private ServerProcess coordinator() {
        List<Reply> nodes = cluster.node(0).ask("RONDO", "NODES").asList();
        for (Reply each : nodes) {
            List<Reply> fields = each.asList();
            if (fields.get(13).asLong() == 1) {
                String address = fields.get(3).asText();
                return cluster.nodes().stream()
                        .filter(node -> address(node).equals(address))
                        .findFirst()
                        .orElseThrow();
            }
        }
        throw new AssertionError("nobody coordinates: " + nodes);
    }

    private static int members(ServerProcess node) {
        String info = node.ask("CLUSTER", "INFO").asText();
        return Integer.parseInt(info.replaceAll("(?s).*cluster_known_nodes:(\\d+).*", "$1"));
    }

    /** Writes every key; each must be accepted within the time in which a cut is noticed. */
    private void writeAll(String value) {
        try (ClusterConversation conversation = new ClusterConversation(cluster)) {
            for (int i = 0; i < KEYS; i++) {
                String key = "key" + i;
                Awaitility.await()
                        .atMost(NOTICED)
                        .pollDelay(Duration.ZERO)
                        .ignoreException(UncheckedIOException.class)
                        .ignoreException(IllegalStateException.class)
                        .until(() -> conversation.ask(key, "SET", key, value).equals(Reply.status("OK")));
            }
        }
    }

    /** Asks one node after the other until one serves the key. */
    private static Reply askAnywhere(List<ServerProcess> nodes, String key, String value) {
        return Awaitility.await()
                .atMost(NOTICED)
                .until(
                        () -> nodes.stream()
                                .map(node -> node.ask("SET", key, value))
                                .filter(reply -> !reply.isError())
                                .findFirst()
                                .orElse(Reply.error("nobody")),
                        reply -> !reply.isError());
    }

    private void everyOwnerHolds(String value, String key) {
        Awaitility.await().atMost(AGREED).untilAsserted(() -> {
            for (ServerProcess owner : cluster.ownersOf(key)) {
                assertEquals(value, valueOn(owner, key), key + " on " + owner);
            }
        });
    }

    private void everyOwnerAgrees(String value) {
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i;
            Awaitility.await().atMost(AGREED).pollDelay(Duration.ZERO).untilAsserted(() -> {
                for (ServerProcess owner : cluster.ownersOf(key)) {
                    assertEquals(value, valueOn(owner, key), key + " on " + owner);
                }
            });
        }
    }

    private static String valueOn(ServerProcess owner, String key) {
        try (RespConnection connection = owner.connect()) {
            connection.command("READONLY");
            return connection.command("GET", key).asText();
        }
    }
}
