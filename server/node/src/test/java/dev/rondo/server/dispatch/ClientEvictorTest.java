package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainNode;
import dev.rondo.server.WireClient;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.net.tls.TestAuthority;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that together take too much memory are disconnected, largest first. */
class ClientEvictorTest {
    private static final int VALUE_BYTES = 8_000_000; // more than the socket buffers can take

    private static String info(WireClient client, String field) {
        return ((String) client.call("INFO"))
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isServed(WireClient client) {
        return "PONG".equals(client.call("PING"));
    }

    @Test
    void thoseWhoDoNotReadWhatTheyAskedForGoBeforeThereIsTooMuchOfIt() {
        try (PlainNode node = new PlainNode("maxmemory-clients", "30mb")) {
            WireClient modest = node.connect();
            for (int i = 0; i < 8; i++) {
                assertEquals("OK", modest.call("SET", "large" + i, "v".repeat(VALUE_BYTES)));
                node.connect().send("GET", "large" + i);
            }
            await().until(() -> !info(modest, "evicted_clients").equals("evicted_clients:0"));
            await().until(() -> info(modest, "connected_clients").compareTo("connected_clients:6") < 0);
            assertTrue(isServed(modest));
        }
    }

    /** Each change of a setting measures the clients. One that is not used between two measurements is idle. */
    private static void letOthersBecomeIdle(WireClient client) {
        for (String limit : List.of("3mb", "2mb", "1mb")) {
            assertEquals("OK", client.call("CONFIG", "SET", "maxmemory-clients", limit));
        }
    }

    private static void awaitEviction(WireClient client) {
        await().until(() -> info(client, "evicted_clients").equals("evicted_clients:1"));
    }

    private static WireClient withLargeList(PlainNode node) {
        WireClient client = node.connect();
        client.call("CLIENT", "NO-EVICT", "ON");
        client.call("RPUSH", "large", "v".repeat(2 * VALUE_BYTES));
        return client;
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItGetsAMessage() {
        try (PlainNode node = new PlainNode()) {
            WireClient admin = withLargeList(node);
            node.connect().call("SUBSCRIBE", "news");
            letOthersBecomeIdle(admin);

            admin.call("EVAL", "return redis.call('PUBLISH', 'news', redis.call('LPOP', KEYS[1]))", "1", "large");

            awaitEviction(admin);
        }
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItsCommandStopsBlocking() {
        try (PlainNode node = new PlainNode()) {
            WireClient admin = withLargeList(node);
            node.connect().send("BLPOP", "queue", "0");
            await().until(() -> info(admin, "blocked_clients").equals("blocked_clients:1"));
            letOthersBecomeIdle(admin);

            admin.call("RENAME", "large", "queue");

            awaitEviction(admin);
        }
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItsRequestsPileUp() {
        try (PlainNode node = new PlainNode()) {
            WireClient admin = node.connect();
            WireClient blocked = node.connect();
            blocked.send("BLPOP", "queue", "0");
            await().until(() -> info(admin, "blocked_clients").equals("blocked_clients:1"));
            letOthersBecomeIdle(admin);

            blocked.send("ECHO", "v".repeat((1 << 20) + 1000));

            awaitEviction(admin);
        }
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItQueuesCommands() {
        assertEvictedAfterMany("MULTI", "GET");
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItWatchesKeys() {
        assertEvictedAfterMany("PING", "WATCH");
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItSubscribes() {
        assertEvictedAfterMany("PING", "SUBSCRIBE");
    }

    /** Each request is small and gets its reply, so no input or output stays. */
    private static void assertEvictedAfterMany(String first, String command) {
        try (PlainNode node = new PlainNode()) {
            WireClient admin = node.connect();
            WireClient greedy = node.connect();
            greedy.call(first);
            letOthersBecomeIdle(admin);
            admin.call("CONFIG", "SET", "maxmemory-clients", "1gb");

            for (int i = 0; i < 1100; i++) {
                greedy.call(command, i + "k".repeat(1000));
            }
            admin.call("CONFIG", "SET", "maxmemory-clients", "1mb");

            awaitEviction(admin);
        }
    }

    @Test
    void aClientWithTlsIsMeasuredAgainWhenItDoesNotRead(@TempDir Path folder) {
        TestAuthority authority = new TestAuthority(folder).sign("node");
        int port = FreePorts.takeOne();
        try (PlainNode node = new PlainNode(
                        "tls-port", Integer.toString(port),
                        "tls-cert-file", authority.file("node.crt").toString(),
                        "tls-key-file", authority.file("node.key").toString(),
                        "tls-ca-cert-file", authority.file("ca.crt").toString());
                WireClient deaf = new WireClient(port, authority.client("node"))) {
            WireClient admin = withLargeList(node);
            assertTrue(isServed(deaf));
            letOthersBecomeIdle(admin);

            deaf.send("LPOP", "large");

            awaitEviction(admin);
        }
    }

    @Test
    void oneValueForManyClientsTakesItsMemoryOnce() {
        try (PlainNode node = new PlainNode("maxmemory-clients", "30mb")) {
            WireClient modest = node.connect();
            modest.call("SET", "large", "v".repeat(VALUE_BYTES));
            List<WireClient> deaf = IntStream.range(0, 10)
                    .mapToObj(i -> node.connect())
                    .peek(client -> client.send("GET", "large"))
                    .toList();
            for (WireClient client : deaf) {
                assertEquals(VALUE_BYTES, client.read().toString().length());
            }
            assertEquals("evicted_clients:0", info(modest, "evicted_clients"));
        }
    }
}
