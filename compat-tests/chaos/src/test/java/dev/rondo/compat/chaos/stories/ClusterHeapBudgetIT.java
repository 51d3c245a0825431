package dev.rondo.compat.chaos.stories;

import static dev.rondo.compat.chaos.stories.HeapBudgetIT.OOM;
import static dev.rondo.compat.chaos.stories.HeapBudgetIT.TIMEOUT_MS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A write is accepted only if every node that applies it has room for it. */
@Timeout(240)
class ClusterHeapBudgetIT {
    private static String tagOf(RondoCluster cluster, ServerProcess primary) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "{" + i + "}")
                .filter(tag -> cluster.primaryOf(tag).equals(primary))
                .findFirst()
                .orElseThrow();
    }

    /** Sends each of the nodes a pipeline that creates strings, all at once. Returns all replies. */
    private static List<Reply> grow(RondoCluster cluster, List<ServerProcess> nodes, int strings, int bytes) {
        List<RespConnection> clients = new ArrayList<>();
        for (ServerProcess node : nodes) {
            String tag = tagOf(cluster, node);
            RespConnection client = node.connect(TIMEOUT_MS);
            for (int i = 0; i < strings; i++) {
                client.queue(List.of("SETRANGE", tag + i, Integer.toString(bytes - 1), "x"));
            }
            clients.add(client);
        }
        clients.forEach(RespConnection::flush);
        List<Reply> replies = new ArrayList<>();
        for (RespConnection client : clients) {
            IntStream.range(0, strings).forEach(i -> replies.add(client.read()));
            client.close();
        }
        return replies;
    }

    private static void assertNoHeapRanOut(RondoCluster cluster) {
        for (ServerProcess node : cluster.nodes()) {
            assertFalse(node.output().contains("OutOfMemoryError"), node::tail);
            assertTrue(node.isAlive(), node::tail);
            assertEquals(Reply.status("PONG"), node.ask("PING"), node::tail);
        }
    }

    /** Lets the primaries ask for more than the heaps have, through several exchanges of allowances. */
    private static void fill(RondoCluster cluster, List<ServerProcess> primaries) {
        long[] rounds = {0};
        await().pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofMinutes(2))
                .until(() -> {
                    List<Reply> replies = grow(cluster, primaries, 200, 400_000);
                    assertTrue(
                            replies.contains(OOM),
                            () -> replies.stream().distinct().toList().toString());
                    return ++rounds[0] == 15;
                });
    }

    /** These replies wait for a majority, or for other nodes. A client may get an error or lose its connection. */
    private static void askForHugeReplies(RondoCluster cluster) {
        List<String> keys =
                cluster.nodes().stream().map(node -> tagOf(cluster, node)).toList();
        keys.forEach(key -> cluster.primaryOf(key).ask("SET", key, "x".repeat(70_000)));
        List<RespConnection> clients = new ArrayList<>(List.of(cluster.node(0).connect()));
        clients.get(0).queue(List.of(HeapBudgetIT.request("MGET", 20_000, keys.get(0))));
        for (int i = 0; i < 20; i++) {
            RespConnection client = RespConnection.to(RondoCluster.gatewayOf(cluster.node(0)));
            client.queue(List.of(HeapBudgetIT.request("MGET", 80, String.join(" ", keys))));
            clients.add(client);
        }
        clients.forEach(RespConnection::flush);
        clients.forEach(client -> client.hasMore(TIMEOUT_MS));
        clients.forEach(RespConnection::close);
        assertNoHeapRanOut(cluster);
    }

    @Test
    void leadersThatWriteAtOnceLeaveRoomForEachOtherAndForARestart() {
        try (RondoCluster cluster =
                RondoCluster.startWithHeaps(Collections.nCopies(3, "160m"), "--commit-mode", "raft")) {
            askForHugeReplies(cluster);
            assertEquals(List.of(OOM, OOM, OOM), grow(cluster, cluster.nodes(), 1, 70_000_000));
            fill(cluster, cluster.nodes());
            assertNoHeapRanOut(cluster);

            cluster.kill(cluster.node(0));
            cluster.restart(cluster.node(0));
            cluster.awaitOk();
            assertNoHeapRanOut(cluster);
        }
    }

    @Test
    void aCacheThatFillsItsHeapsGoesOnEvicting() {
        try (RondoCluster cluster = RondoCluster.startWithHeaps(
                        List.of("128m", "128m"), "--commit-mode", "replica", "--maxmemory-policy", "allkeys-lru");
                RespConnection client = RespConnection.to(RondoCluster.gatewayOf(cluster.node(0)), TIMEOUT_MS)) {
            String value = "x".repeat(10_000);
            for (int i = 0; i < 10_000; i++) {
                assertEquals(Reply.status("OK"), client.command("SET", "key" + i, value));
            }
            for (int i = 0; i < 40; i++) {
                assertEquals(Reply.status("OK"), client.command("SET", "large" + i, value.repeat(100 + 2 * i)));
            }
            assertNoHeapRanOut(cluster);
        }
    }

    @Test
    void aCacheEvictsForItsSmallerReplica() {
        try (RondoCluster cluster = RondoCluster.startWithHeaps(
                        List.of("1g", "128m"), "--commit-mode", "replica", "--maxmemory-policy", "allkeys-lru");
                RespConnection client = cluster.node(0).connect(TIMEOUT_MS)) {
            String tag = tagOf(cluster, cluster.node(0));
            String value = "x".repeat(50_000);
            for (int i = 0; i < 3000; i++) {
                assertEquals(Reply.status("OK"), client.command("SET", tag + i, value));
            }
            assertNoHeapRanOut(cluster);
        }
    }

    @Test
    void aPrimaryWritesNoMoreThanItsSmallerReplicaHolds() {
        try (RondoCluster cluster = RondoCluster.startWithHeaps(List.of("1g", "128m"), "--commit-mode", "async")) {
            List<ServerProcess> large = List.of(cluster.node(0));
            assertEquals(List.of(OOM), grow(cluster, large, 1, 150_000_000));
            fill(cluster, large);
            assertNoHeapRanOut(cluster);

            cluster.node(0).ask("FLUSHALL");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> grow(cluster, large, 1, 10_000_000).equals(List.of(Reply.integer(10_000_000))));
        }
    }
}
