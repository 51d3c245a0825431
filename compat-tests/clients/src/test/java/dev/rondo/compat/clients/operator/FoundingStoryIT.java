package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ClusterConversation;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/**
 * What Rondo is for, told with a stock client: keys are spread over three nodes, a node dies and the others serve
 * its keys, it comes back and gets its data again, and all copies of a contended key end the same. The launcher starts
 * the nodes. {@code rondo chaos kills} measures how long a failover takes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FoundingStoryIT {
    private static final int MANY = 3000;
    private static final List<String> DELETED = List.of("key 3", "key 6", "key 9");

    private RondoCluster cluster;
    private RedisClusterClient client;

    @BeforeAll
    void threeNodesAndAClient() {
        cluster = RondoCluster.startWithLauncher(3);
        Set<HostAndPort> seeds = cluster.nodes().stream()
                .map(node -> new HostAndPort("127.0.0.1", node.port()))
                .collect(Collectors.toSet());
        client = RedisClusterClient.builder()
                .nodes(seeds)
                .clientConfig(
                        DefaultJedisClientConfig.builder().timeoutMillis(10_000).build())
                .maxTotalRetriesDuration(Duration.ofSeconds(5)) // the pauses between attempts grow with it
                .topologyRefreshPeriod(Duration.ofMillis(500))
                .build();
    }

    @AfterAll
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void threeNodesSurviveTheDeathOfOneAndRefillIt() {
        Map<String, String> expected = tenKeysArePutAndReadBack();
        manyKeysAreSpreadEvenly();
        someAreDeleted(expected);
        // with asynchronous replication, the last milliseconds before a crash may be lost: they have passed
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(this::deletedKeysAreGoneFromEveryOwner);
        oneDiesAndReturns(expected);
    }

    private void oneDiesAndReturns(Map<String, String> expected) {
        ServerProcess victim = cluster.primaryOf("key 0");
        cluster.kill(victim);
        try (ClusterConversation conversation = new ClusterConversation(cluster)) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(20))
                    .ignoreExceptions()
                    .untilAsserted(() -> everythingIsServed(conversation, expected));
        }
        everythingIsReadableAndWritable(expected);
        cluster.awaitServed();
        manyKeysAreAllThere();

        cluster.restart(victim);
        cluster.awaitOk();

        everythingIsReadableAndWritable(expected);
        manyKeysAreAllThere();
        eventuallyEveryOwnerHolds(expected);
        assertTrue(ownedBy(victim) >= 5461, "the returned node has its share of the slots");
    }

    @Test
    @Order(1) // before a node dies, and with it some connections of the client
    void allReplicasEndWithOneValueAfterConcurrentWrites() throws Exception {
        Set<String> written = new ConcurrentSkipListSet<>();
        ExecutorService writers = Executors.newFixedThreadPool(16);
        try {
            List<Future<?>> done = new ArrayList<>();
            for (int writer = 0; writer < 16; writer++) {
                String name = "writer " + writer;
                done.add(writers.submit(() -> {
                    for (int i = 0; i < 200; i++) {
                        String value = name + " value " + i;
                        client.set("contended", value);
                        written.add(value);
                    }
                }));
            }
            for (Future<?> each : done) {
                each.get(60, TimeUnit.SECONDS);
            }
        } finally {
            writers.shutdownNow();
        }

        String last = client.get("contended");
        assertEquals(16 * 200, written.size());
        assertTrue(last != null && written.contains(last), last);
        eventuallyEveryOwnerHolds(Map.of("contended", last));
    }

    private Map<String, String> tenKeysArePutAndReadBack() {
        Map<String, String> expected = new TreeMap<>();
        for (int i = 0; i < 10; i++) {
            expected.put("key " + i, "value " + i);
            assertEquals("OK", client.set("key " + i, "value " + i));
        }
        expected.forEach((key, value) -> assertEquals(value, client.get(key)));
        for (String key : expected.keySet()) {
            assertEquals(2, Set.copyOf(cluster.ownersOf(key)).size(), "a primary and a replica on different nodes");
        }
        return expected;
    }

    private void manyKeysAreSpreadEvenly() {
        Map<ServerProcess, Integer> keysOf = new HashMap<>();
        for (int i = 0; i < MANY; i++) {
            client.set("many " + i, "value " + i);
        }
        for (ServerProcess node : cluster.nodes()) {
            long slots = ownedBy(node);
            assertTrue(slots == 5461 || slots == 5462, node + " owns " + slots + " slots");
            keysOf.put(node, primaryKeysOn(node));
        }
        assertEquals(
                MANY + 10, keysOf.values().stream().mapToInt(Integer::intValue).sum());
        keysOf.values().forEach(keys -> assertTrue(keys > MANY / 3 - 200 && keys < MANY / 3 + 200, keysOf.toString()));
    }

    /** Keys that the node answers for itself, without being told to serve as a replica. */
    private static int primaryKeysOn(ServerProcess node) {
        int served = 0;
        try (RespConnection connection = node.connect()) {
            for (int i = 0; i < MANY; i++) {
                connection.queue(List.of("GET", "many " + i));
            }
            for (int i = 0; i < 10; i++) {
                connection.queue(List.of("GET", "key " + i));
            }
            connection.flush();
            for (int i = 0; i < MANY + 10; i++) {
                Reply reply = connection.read();
                assertTrue(!reply.isError() || reply.asText().startsWith("MOVED "), reply.toString());
                served += reply.isError() ? 0 : 1;
            }
        }
        return served;
    }

    private void someAreDeleted(Map<String, String> expected) {
        for (String key : DELETED) {
            assertEquals(1, client.del(key));
            assertNull(client.get(key));
            expected.remove(key);
        }
    }

    private void deletedKeysAreGoneFromEveryOwner() {
        for (String key : DELETED) {
            for (ServerProcess owner : cluster.ownersOf(key)) {
                assertTrue(readAsReplica(owner, key).isNil(), key + " on " + owner);
            }
        }
    }

    private static void everythingIsServed(ClusterConversation conversation, Map<String, String> expected) {
        expected.forEach((key, value) -> {
            assertEquals(Reply.bulk(value), conversation.ask(key, "GET", key));
            assertEquals(Reply.status("OK"), conversation.ask(key, "SET", key, value));
        });
        for (int i = 0; i < 500; i++) {
            String key = "many " + i;
            assertEquals(Reply.bulk("value " + i), conversation.ask(key, "GET", key));
            assertEquals(Reply.status("OK"), conversation.ask(key, "SET", key, "value " + i));
        }
    }

    private void everythingIsReadableAndWritable(Map<String, String> expected) {
        for (String key : DELETED) {
            assertNull(client.get(key), "a deleted key stays deleted");
        }
        expected.forEach((key, value) -> {
            assertEquals(value, client.get(key));
            assertEquals("OK", client.set(key, value));
            assertEquals(value, client.get(key));
        });
        for (int i = 0; i < 50; i++) {
            assertEquals("OK", client.set("written while a node is away " + i, "yes"));
        }
    }

    private void manyKeysAreAllThere() {
        for (int i = 0; i < MANY; i++) {
            assertEquals("value " + i, client.get("many " + i));
        }
    }

    private void eventuallyEveryOwnerHolds(Map<String, String> expected) {
        Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            for (Map.Entry<String, String> entry : expected.entrySet()) {
                List<ServerProcess> owners = cluster.ownersOf(entry.getKey());
                assertEquals(2, owners.size());
                for (ServerProcess owner : owners) {
                    assertEquals(Reply.bulk(entry.getValue()), readAsReplica(owner, entry.getKey()), owner.toString());
                }
            }
        });
    }

    private static Reply readAsReplica(ServerProcess node, String key) {
        try (RespConnection connection = node.connect()) {
            connection.command("READONLY");
            return connection.command("GET", key);
        }
    }

    private long ownedBy(ServerProcess node) {
        return cluster.anyNode().ask("CLUSTER", "SLOTS").asList().stream()
                .map(Reply::asList)
                .filter(range -> range.get(2).asList().get(1).asLong() == node.port())
                .mapToLong(range -> range.get(1).asLong() - range.get(0).asLong() + 1)
                .sum();
    }
}
