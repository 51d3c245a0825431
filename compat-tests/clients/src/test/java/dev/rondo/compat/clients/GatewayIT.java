package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Clients that know nothing of clusters, on the gateways of three nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GatewayIT {
    private static final int TIMEOUT_MS = 30_000;
    private static final int KEYS = 300;
    private static final Pattern SERVES = Pattern.compile("cluster_slots_primary:[1-9]");
    private static RondoCluster cluster;

    @BeforeAll
    static void start() {
        cluster = RondoCluster.startWithGateways(3, "--notify-keyspace-events", "KEA");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static int port() {
        return RondoCluster.gatewayOf(cluster.anyNode());
    }

    @Test
    void plainJedisUsesTheWholeCluster() {
        try (Jedis jedis = new Jedis("127.0.0.1", port(), TIMEOUT_MS)) {
            Pipeline pipeline = jedis.pipelined();
            List<Response<String>> values = new ArrayList<>();
            Set<String> keys = new HashSet<>();
            for (int i = 0; i < KEYS; i++) {
                pipeline.set("jedis:" + i, "value" + i);
                values.add(pipeline.get("jedis:" + i));
                keys.add("jedis:" + i);
            }
            pipeline.sync();
            for (int i = 0; i < KEYS; i++) {
                assertEquals("value" + i, values.get(i).get());
            }
            Set<String> scanned = new HashSet<>();
            String cursor = ScanParams.SCAN_POINTER_START;
            do {
                ScanResult<String> step = jedis.scan(cursor, new ScanParams().match("jedis:*"));
                cursor = step.getCursor();
                scanned.addAll(step.getResult());
            } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
            assertEquals(keys, scanned);
            assertEquals(List.of("value1", "value2", "value3"), jedis.mget("jedis:1", "jedis:2", "jedis:3"));
            Transaction transaction = jedis.multi();
            transaction.incr("{jedis}:a");
            transaction.incr("{jedis}:a");
            assertEquals(List.of(1L, 2L), transaction.exec());
        }
    }

    @Test
    void redisCliNeedsNoOption() {
        for (String key : List.of("cli1", "cli2", "cli3", "cli4")) {
            assertEquals("OK", RedisCli.run(port(), "SET", key, "x").output());
            assertEquals("x", RedisCli.run(port(), "GET", key).output());
        }
    }

    @Test
    void aClientThatWaitsGetsElementsFromAnyNode() {
        for (String key : List.of("list1", "list2", "list3", "list4")) {
            try (Jedis waiting = new Jedis("127.0.0.1", port(), TIMEOUT_MS);
                    Jedis pushing = new Jedis("127.0.0.1", port(), TIMEOUT_MS)) {
                CompletableFuture<List<String>> popped = CompletableFuture.supplyAsync(() -> waiting.blpop(10, key));
                pushing.rpush(key, "x");
                assertEquals(List.of(key, "x"), popped.join());
            }
        }
    }

    @Test
    void aSubscriberHearsTheKeyspaceEventsOfAllNodes() {
        try (RespConnection listener = RespConnection.to(port());
                Jedis jedis = new Jedis("127.0.0.1", port(), TIMEOUT_MS)) {
            listener.command("PSUBSCRIBE", "__keyevent@0__:*", "news");
            assertEquals(2, listener.read().asList().get(2).asLong());
            for (String key : List.of("event1", "event2", "event3", "event4")) {
                jedis.set(key, "x");
                assertEquals(key, listener.read().asList().get(3).asText());
            }
            jedis.publish("news", "hello");
            assertEquals("hello", listener.read().asList().get(3).asText());
        }
    }

    /** The connection ends if a write was under way when its node died. Nothing else may fail. */
    @Test
    @Order(Integer.MAX_VALUE) // slots still move after it
    void clientsGoOnWhileANodeDiesAndAnotherJoins() {
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Integer> writer = CompletableFuture.supplyAsync(() -> write(isOver));
        cluster.kill(cluster.node(2));
        cluster.awaitServed();
        ServerProcess joined = cluster.addNode();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() ->
                        SERVES.matcher(joined.ask("INFO", "cluster").asText()).find());
        isOver.set(true);
        int uncertain = writer.join();
        assertTrue(uncertain <= 1, uncertain + " writes with an unknown outcome");
    }

    private static int write(AtomicBoolean isOver) {
        int uncertain = 0;
        Map<String, String> written = new HashMap<>();
        DefaultJedisClientConfig patient =
                DefaultJedisClientConfig.builder().socketTimeoutMillis(15_000).build();
        try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", port()), patient)) {
            for (int i = 0; !isOver.get(); i++) {
                String key = "failover" + i % KEYS;
                try {
                    jedis.set(key, "value" + i);
                    written.put(key, "value" + i);
                } catch (JedisConnectionException e) {
                    jedis.disconnect(); // the next command connects again
                    written.remove(key);
                    uncertain++;
                }
            }
            written.forEach((key, value) -> assertEquals(value, jedis.get(key)));
        }
        return uncertain;
    }
}
