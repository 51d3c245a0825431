package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that are asked to stop keep the majority and the last copy. */
@Timeout(240)
@Tag("slow")
class SafeStopsTest {
    private static final int KEYS = 20;

    @TempDir
    Path folder;

    private RestartingNodes safeCluster(String mode) {
        RestartingNodes nodes =
                new RestartingNodes(folder, "commit-mode " + mode, "enable-admin-command yes", "leave-timeout 2");
        nodes.start(0, 1, 2);
        nodes.awaitWhole(0, 1, 2);
        awaitAnswer(nodes, "The cluster can lose any one node");
        for (int i = 0; i < KEYS; i++) {
            assertEquals("OK", nodes.route(0, "SET", "key" + i, "value"));
        }
        return nodes;
    }

    private static void awaitAnswer(RestartingNodes nodes, String text) {
        eventually(() -> nodes.ask(0, "RONDO", "CHECK").toString().contains(text));
    }

    private static void awaitMembers(RestartingNodes nodes, int count) {
        eventually(() -> ((List<?>) nodes.ask(0, "RONDO", "NODES")).size() == count);
    }

    private static void assertRefused(String reason, Object reply) {
        assertTrue(reply instanceof WireClient.Err error && error.text().contains(reason), reply.toString());
    }

    private static String address(RestartingNodes nodes, int number) {
        return "127.0.0.1:" + nodes.node(number).port();
    }

    @ParameterizedTest
    @ValueSource(strings = {"replica", "raft"})
    void nodesLeaveOneAtATimeAndTheLastOneStaysWithAllKeys(String mode) throws InterruptedException {
        try (RestartingNodes nodes = safeCluster(mode);
                WireClient one = WireClient.to(nodes.node(1).port());
                WireClient two = WireClient.to(nodes.node(2).port())) {
            one.send("CLUSTER", "LEAVE");
            two.send("CLUSTER", "LEAVE");
            List<Object> replies = List.of(one.read(), two.read());
            assertEquals(1, Collections.frequency(replies, "OK"), replies.toString());
            int first = 1 + replies.indexOf("OK");
            int second = 3 - first;
            assertRefused("is stopping", replies.get(second - 1));
            assertEquals(0, nodes.node(first).awaitStop());
            awaitMembers(nodes, 2);
            nodes.awaitWhole(0, second);
            awaitAnswer(nodes, mode.equals("raft") ? "would lose their majority" : "would get NOREPLICAS");

            assertEquals("OK", nodes.ask(0, "CLUSTER", "LEAVE", address(nodes, second)));
            assertEquals(0, nodes.node(second).awaitStop());
            awaitMembers(nodes, 1);
            assertRefused("last copy", nodes.ask(0, "CLUSTER", "LEAVE"));
            for (int i = 0; i < KEYS; i++) {
                assertEquals("value", nodes.route(0, "GET", "key" + i));
            }
            assertEquals("OK", nodes.ask(0, "CLUSTER", "LEAVE", "FORCE"));
            assertEquals(0, nodes.node(0).awaitStop());
        }
    }

    @Test
    void aRestartWaitsForItsLastCopiesAndIsTakenBackIfTheyFindNoRoom() throws InterruptedException {
        try (RestartingNodes nodes =
                new RestartingNodes(folder, "replicas 0", "enable-admin-command yes", "leave-timeout 0")) {
            nodes.start(0, 1);
            nodes.awaitWhole(0, 1);
            nodes.node(0).allowRestart();
            for (int i = 0; i < 200; i++) {
                assertEquals("OK", nodes.route(0, "SET", "key" + i, "x".repeat(50_000)));
            }
            assertEquals("OK", nodes.ask(0, "CONFIG", "SET", "copy-rate", "50kb"));
            assertEquals("OK", nodes.ask(0, "RONDO", "RESTART"));
            assertEquals("OK", nodes.ask(1, "CONFIG", "SET", "maxmemory", "5mb"));
            assertEquals("OK", nodes.ask(0, "CONFIG", "SET", "copy-rate", "100mb"));
            eventually(() -> !nodes.ask(0, "RONDO", "CHECK").toString().contains("is stopping"));
            eventually(() -> nodes.ask(0, "RONDO", "NODES").toString().contains("myself"));

            assertEquals("OK", nodes.ask(1, "CONFIG", "SET", "maxmemory", "0"));
            eventually(() -> "OK".equals(nodes.ask(0, "RONDO", "RESTART")));
            assertEquals(0, nodes.node(0).awaitStop());
            eventually(() -> nodes.ask(1, "DBSIZE").equals(200L));
        }
    }

    @Test
    void whileANodeIsAwayNoOtherRestartsUntilItIsRemoved() {
        try (RestartingNodes nodes = safeCluster("async")) {
            String dead = address(nodes, 2);
            nodes.node(2).close();
            eventually(() -> nodes.ask(0, "RONDO", "NODES").toString().contains("away"));
            assertRefused("would lose their last copy", nodes.ask(0, "RONDO", "RESTART", address(nodes, 1)));
            assertRefused("would not start again", nodes.ask(0, "RONDO", "RESTART", "FORCE"));
            assertEquals("OK", nodes.ask(0, "CLUSTER", "LEAVE", dead));
            awaitAnswer(nodes, "The cluster can lose any one node");
        }
    }
}
