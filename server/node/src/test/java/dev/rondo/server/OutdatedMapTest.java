package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.Errors;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client gets that knows only some of the nodes, or asks them one after the other while slots move. */
@Tag("slow")
class OutdatedMapTest {
    private static final Set<String> KEYS =
            IntStream.range(0, 90).mapToObj(i -> "key:" + i).collect(Collectors.toSet());

    @TempDir
    Path folder;

    private RestartingNodes nodes;
    private CompletableFuture<Void> starting = CompletableFuture.completedFuture(null);

    private void start(String... directives) {
        nodes = new RestartingNodes(folder, directives);
        nodes.start(0, 1, 2);
        awaitEqualShares();
        KEYS.forEach(key -> assertEquals("OK", nodes.route(0, "SET", key, "value")));
    }

    @AfterEach
    void stopNodes() {
        starting.exceptionally(reported -> null).join();
        nodes.close();
    }

    /** Starts node 0 on another thread, and lets it get its slots. */
    private void startMeanwhile() {
        starting = CompletableFuture.runAsync(() -> nodes.start(0), task -> new Thread(task).start())
                .thenRun(this::awaitEqualShares);
    }

    private void awaitEqualShares() {
        nodes.awaitWhole(0, 1, 2);
        eventually(() -> IntStream.range(0, 3).allMatch(node -> figure(node, "cluster_slots_primary") >= 21 * 256));
    }

    private int figure(int node, String name) {
        return Integer.parseInt(
                String.valueOf(nodes.ask(node, "INFO", "cluster")).replaceAll("(?s).*" + name + ":(\\d+).*", "$1"));
    }

    private static List<String> texts(Object reply) {
        assertTrue(reply instanceof List, String.valueOf(reply));
        return ((List<?>) reply).stream().map(String::valueOf).toList();
    }

    private List<String> keys(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(node -> texts(nodes.ask(node, "KEYS", "*")))
                .flatMap(List::stream)
                .toList();
    }

    /** Adds the keys of one call of SCAN, and returns the next cursor. */
    private String scan(int node, String cursor, Set<String> found) {
        List<?> page = (List<?>) nodes.ask(node, "SCAN", cursor);
        found.addAll(texts(page.get(1)));
        return (String) page.get(0);
    }

    private void scanToEnd(int node, String from, Set<String> found) {
        String cursor = from;
        do {
            cursor = scan(node, cursor, found);
        } while (!cursor.equals("0"));
    }

    private String lineOf(int port, int asked) {
        return String.valueOf(nodes.ask(asked, "CLUSTER", "NODES"))
                .lines()
                .filter(line -> line.contains(":" + port + "@"))
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void theOtherNodesAnswerForOneThatHasReturned(String mode) {
        start("commit-mode " + mode);
        assertEquals(KEYS.size(), keys(0, 1, 2).size(), "the founding leaves no former slots");

        int port = nodes.node(0).port();
        nodes.stop(0);
        eventually(() -> lineOf(port, 1).matches(".* master,fail - 0 0 \\d+ disconnected"));
        assertTrue(String.valueOf(nodes.ask(1, "CLUSTER", "SHARDS")).contains("health, fail"));
        Set<String> found = new HashSet<>();
        String cursor = scan(1, "0", found);
        returnWhileWatching(port);

        scanToEnd(1, cursor, found);
        scanToEnd(2, "0", found);
        assertEquals(KEYS, found, "a scan that began before the return");
        assertEquals(KEYS, Set.copyOf(keys(1, 2)));

        restartTheNodeWithFormerSlots();
        assertEquals(KEYS, Set.copyOf(keys(1, 2)), "after a restart of a node that the client knows");

        assertEquals("OK", nodes.ask(1, "FLUSHDB"));
        assertEquals("OK", nodes.ask(2, "FLUSHDB"));
        assertEquals(0L, nodes.ask(0, "DBSIZE"));
    }

    /** Whenever node 0 is shown as connected, it has slots and accepts clients. */
    private void returnWhileWatching(int port) {
        startMeanwhile();
        eventually(() -> {
            String line = lineOf(port, 1);
            assertTrue(line.matches(".* (disconnected.*|connected \\d.*)"), line);
            return line.contains(" connected");
        });
        try (WireClient client = WireClient.to(port)) {
            assertEquals("PONG", client.call("PING"));
        }
        starting.join();
    }

    private void restartTheNodeWithFormerSlots() {
        int node = keys(1).size() > (Long) nodes.ask(1, "DBSIZE") ? 1 : 2;
        nodes.stop(node);
        nodes.start(node);
        awaitEqualShares();
    }

    @Test
    void aFlushAtTheOldNodesLeavesNoKeyWhileSlotsMoveToANewOne() {
        nodes = new RestartingNodes(folder, "commit-mode replica");
        nodes.start(1, 2);
        nodes.awaitWhole(1, 2);
        startMeanwhile();
        for (boolean isLast = false; !isLast; ) {
            isLast = starting.isDone();
            List<String> some = KEYS.stream().limit(12).toList();
            some.forEach(key -> assertEquals("OK", nodes.route(1, "SET", key, "value")));
            assertEquals("OK", nodes.ask(1, "FLUSHALL"));
            assertEquals("OK", nodes.ask(2, "FLUSHALL"));
            some.forEach(key -> assertEquals(0L, nodes.route(1, "EXISTS", key), key));
        }
        starting.join();
    }

    @Test
    void afterReadonlyANodeAnswersForEachKeyThatItHasNamed() {
        start("replicas 0");
        keys(0);
        nodes.stop(0);
        nodes.start(0);
        awaitEqualShares();

        int named = 0;
        for (int node = 0; node < 3; node++) {
            Set<String> found = new HashSet<>();
            scanToEnd(node, "0", found);
            assertEquals(Set.copyOf(keys(node)), found);
            named += found.size();
            try (WireClient client = WireClient.to(nodes.node(node).port())) {
                client.call("READONLY");
                found.forEach(key -> client.send("TYPE", key));
                found.forEach(key -> assertEquals("string", client.read(), key));
            }
        }
        assertTrue(named > KEYS.size());
    }

    @Test
    void formerSlotsAreLeftOutForALocalClientAndAfterTheirTime() {
        start();
        keys(0);
        nodes.stop(0);
        nodes.start(0);
        awaitEqualShares();
        assertTrue(keys(0, 1, 2).size() > KEYS.size());

        List<String> local = new ArrayList<>();
        long counted = 0;
        for (int node = 0; node < 3; node++) {
            try (WireClient client = WireClient.to(nodes.node(node).port())) {
                counted += (Long) client.call("DBSIZE");
                client.call("RONDO", "LOCAL");
                local.addAll(texts(client.call("KEYS", "*")));
            }
        }
        assertEquals(KEYS.size(), local.size());
        assertEquals(KEYS.size(), counted);

        assertEquals("OK", nodes.ask(0, "CONFIG", "SET", "former-slots-timeout", "1"));
        eventually(() -> keys(0, 1, 2).size() == KEYS.size());
    }

    @Test
    void subscriptionsToShardChannelsOutliveTheMovesOfTheirSlots() {
        start("replicas 0", "former-slots-timeout 0");
        nodes.stop(0);
        nodes.awaitWhole(1, 2);
        List<WireClient> subscribers = List.of(
                WireClient.to(nodes.node(1).port()), WireClient.to(nodes.node(2).port()));
        List<List<String>> channels = List.of(keys(1), keys(2));
        for (int i = 0; i < 2; i++) {
            for (String channel : channels.get(i)) {
                assertEquals(
                        "ssubscribe",
                        texts(subscribers.get(i).call("SSUBSCRIBE", channel)).get(0));
            }
        }
        nodes.start(0);
        awaitEqualShares();

        for (int i = 0; i < 2; i++) {
            try (WireClient subscriber = subscribers.get(i)) {
                for (String channel : channels.get(i)) {
                    nodes.route(0, "SPUBLISH", channel, "news");
                    assertEquals(List.of("smessage", channel, "news"), subscriber.read());
                    assertEquals(
                            "sunsubscribe",
                            texts(subscriber.call("SUNSUBSCRIBE", channel)).get(0));
                }
            }
        }
    }

    @Test
    void whileSlotsHaveNoNodeCommandsOnAllKeysAreRefused() {
        start("replicas 0");
        long own = (Long) nodes.ask(1, "DBSIZE");
        nodes.kill(0);
        WireClient.Err down = new WireClient.Err(Errors.SLOT_NOT_SERVED);
        eventually(() -> down.equals(nodes.ask(1, "KEYS", "*")));
        assertEquals(down, nodes.ask(1, "SCAN", "0"));
        assertEquals(down, nodes.ask(1, "FLUSHALL"));
        try (WireClient client = WireClient.to(nodes.node(1).port())) {
            client.call("RONDO", "LOCAL");
            assertEquals(own, texts(client.call("KEYS", "*")).size());
        }
    }
}
