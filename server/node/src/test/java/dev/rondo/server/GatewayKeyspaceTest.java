package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.figure;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static dev.rondo.server.GatewayCluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Through the gateway, a command on all keys covers each slot exactly once, or fails. */
@Tag("slow")
class GatewayKeyspaceTest {
    private static final int KEYS = 500;

    private static void fill(WireClient client) {
        pipeline(
                client,
                IntStream.range(0, KEYS).mapToObj(i -> "SET key" + i + " 1").toList());
        IntStream.range(0, KEYS).forEach(i -> assertEquals("OK", client.read()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void eachKeyCountsOnceWhileANodeJoinsAndLeaves(String mode) {
        try (GatewayCluster cluster = new GatewayCluster("commit-mode", mode)) {
            WireClient client = cluster.connect();
            fill(client);
            CompletableFuture<Void> moves =
                    CompletableFuture.runAsync(() -> cluster.join().close());
            try {
                while (!moves.isDone()) {
                    assertEquals((long) KEYS, client.call("DBSIZE"));
                    List<?> keys = assertInstanceOf(List.class, client.call("KEYS", "*"));
                    assertEquals(KEYS, keys.size());
                    assertEquals(KEYS, Set.copyOf(keys).size());
                }
            } finally {
                moves.join();
            }
        }
    }

    @Test
    void flushallFollowsSlotsThatMoveAndEmptiesNoneTwice() {
        try (GatewayCluster cluster = new GatewayCluster()) {
            WireClient client = cluster.connect();
            fill(client);
            ask(cluster.far, "CLIENT PAUSE 60000 WRITE");
            client.send("FLUSHALL");
            eventually(() -> ask(cluster.near, "DBSIZE").equals(0L));
            Set<String> later = IntStream.range(0, 50)
                    .mapToObj(i -> "later" + i)
                    .filter(key -> ask(cluster.near, "SET " + key + " 1").equals("OK"))
                    .collect(Collectors.toSet());
            PlainNode third = cluster.join();
            try {
                ask(cluster.far, "CLIENT UNPAUSE");
                assertEquals("OK", client.read());
                assertEquals(later, Set.copyOf((List<?>) client.call("KEYS", "*")));
            } finally {
                third.crash();
            }
        }
    }

    @Test
    void requestsGetAnErrorIfTheirSlotsFindNoNode() {
        try (GatewayCluster cluster = new GatewayCluster("commit-mode", "raft")) {
            String key = keyOf(cluster.far, "key");
            assertEquals("OK", cluster.connect().call("SET", key, "1"));
            cluster.far.crash();
            List<WireClient> waiting = new ArrayList<>();
            for (String command : List.of("GET " + key, "DBSIZE", "KEYS *", "RANDOMKEY")) {
                WireClient client = cluster.connect();
                client.send(words(command));
                waiting.add(client);
            }
            waiting.forEach(client -> assertInstanceOf(Err.class, client.readPatiently()));
            assertTrue(figure(cluster.near, "gateway_given_up") >= waiting.size());
        }
    }
}
