package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of three whole nodes in commit mode {@code replica} is cut off, and clients go on writing to it. */
@Tag("slow")
class CutOffNodeTest {
    private static final List<String> ELEMENTS =
            IntStream.range(0, 100).mapToObj(Integer::toString).toList();

    @Test
    void acknowledgedWritesSurviveWhatTheCutOffNodeHasRefused(@TempDir Path folder) {
        try (RestartingNodes nodes = new RestartingNodes(folder, "commit-mode replica", "enable-admin-command yes")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            List<String> tags = List.of(tagOwnedAt(nodes.node(0), 0), tagOwnedAt(nodes.node(0), 1));
            tags.forEach(tag -> assertEquals("OK", nodes.route(1, "SET", tag + "old", "kept")));

            changeLinks(nodes, "BREAK-LINK");
            nodes.awaitWhole(1, 2);
            eventually(() -> nodes.node(0).table().members().size() == 1);
            for (String tag : tags) {
                ELEMENTS.forEach(each -> assertEquals(Long.parseLong(each) + 1, nodes.route(1, "RPUSH", tag, each)));
            }
            // Before the cut, this setting would reach the other nodes too.
            assertEquals("OK", nodes.ask(0, "CONFIG", "SET", "commit-timeout", "50"));
            assertRefused(flushOwnSlots(nodes.node(0)));
            for (String tag : tags) {
                assertRefused(nodes.ask(0, "RPUSH", tag, "refused"));
                assertRefused(setBoth(nodes.node(0), tag + "a", tag + "b"));
                assertEquals("OK", nodes.route(1, "SET", tag + "a", "acknowledged"));
            }
            changeLinks(nodes, "HEAL-LINK");
            nodes.awaitWhole(0, 1, 2);

            for (String tag : tags) {
                assertEquals(ELEMENTS, nodes.route(0, "LRANGE", tag, "0", "-1"));
                assertEquals("kept", nodes.route(0, "GET", tag + "old"));
                assertEquals("acknowledged", nodes.route(0, "GET", tag + "a"));
                assertNull(nodes.route(0, "GET", tag + "b"), "half of a transaction");
            }
        }
    }

    /** A hash tag of a slot that has the node at this place among its owners. The primary has place 0. */
    private static String tagOwnedAt(RondoServer node, int place) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "{" + i + "}")
                .filter(tag -> node.table()
                                .owners(KeySlot.of(Ascii.bytes(tag)))
                                .get(place)
                                .mainPort()
                        == node.port())
                .findFirst()
                .orElseThrow();
    }

    private static void changeLinks(RestartingNodes nodes, String change) {
        for (int other : List.of(1, 2)) {
            assertEquals(
                    "OK",
                    nodes.ask(
                            0, "RONDO", change, "127.0.0.1:" + nodes.node(other).port()));
        }
    }

    /** Without RONDO LOCAL, the flush would not begin, because the node reaches no owner of some slots. */
    private static Object flushOwnSlots(RondoServer node) {
        try (WireClient client = WireClient.to(node.port())) {
            client.call("RONDO", "LOCAL");
            return client.call("FLUSHALL");
        }
    }

    private static Object setBoth(RondoServer node, String one, String other) {
        try (WireClient client = WireClient.to(node.port())) {
            client.call("MULTI");
            client.call("SET", one, "refused");
            client.call("SET", other, "refused");
            return client.call("EXEC");
        }
    }

    private static void assertRefused(Object reply) {
        assertTrue(reply instanceof WireClient.Err error && error.text().startsWith("NOREPLICAS"), "" + reply);
    }
}
