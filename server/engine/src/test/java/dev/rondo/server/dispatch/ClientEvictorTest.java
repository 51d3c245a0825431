package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.tls.TestAuthority;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        try (PlainEngine engine = new PlainEngine("maxmemory-clients", "30mb")) {
            WireClient modest = engine.connect();
            for (int i = 0; i < 8; i++) {
                assertEquals(1L, modest.call("RPUSH", "large" + i, "v".repeat(VALUE_BYTES)));
                engine.connect().send("LINDEX", "large" + i, "0");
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

    /** Returns a client that has asked for the new string "large", and has read nothing. */
    private static WireClient askForLargeString(PlainEngine engine, WireClient admin, String request) {
        admin.call("SETRANGE", "large", Integer.toString(VALUE_BYTES - 1), "v");
        WireClient reader = engine.connect();
        reader.call("CLIENT", "SETNAME", "reader");
        reader.send(request.split(" "));
        Pattern waiting = Pattern.compile("name=reader .* omem=\\d{7}");
        await().pollInterval(Duration.ofMillis(1))
                .until(() ->
                        waiting.matcher((String) admin.call("CLIENT", "LIST")).find());
        admin.call("CONFIG", "SET", "maxmemory-clients", "1mb");
        evictSmallerClient(engine);
        return reader;
    }

    private static boolean hasReader(WireClient admin) {
        return admin.call("CLIENT", "LIST").toString().contains("name=reader");
    }

    /** Shows that the evictor has run. It closes larger clients first. */
    private static void evictSmallerClient(PlainEngine engine) {
        WireClient blocked = engine.connect();
        try {
            blocked.send("BLPOP", "k".repeat(1 << 20), "0");
        } catch (UncheckedIOException expected) {
            // Together with the other clients, a part of the request can already exceed the limit.
        }
        assertTrue(blocked.isClosedByServer());
    }

    @Test
    void aStringAboveTheLimitReachesTheClientThatRemovesIt() {
        try (PlainEngine engine = PlainEngine.withClock(() -> 1)) {
            WireClient admin = engine.connect();
            for (String request : List.of("GETDEL large", "GETSET large new")) {
                WireClient reader = askForLargeString(engine, admin, request);
                assertEquals(VALUE_BYTES, reader.read().toString().length());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL moved", "SET moved new", "FLUSHALL"})
    void anUnreadStringCountsOnlyAfterItsKeyHasLostIt(String removal) {
        AtomicLong nowMs = new AtomicLong(1);
        try (PlainEngine engine = PlainEngine.withClock(nowMs::get)) {
            WireClient admin = engine.connect();
            askForLargeString(engine, admin, "GET large");
            admin.call("RENAME", "large", "moved");
            nowMs.addAndGet(ClientEvictor.STALL_MS);
            evictSmallerClient(engine);
            assertTrue(hasReader(admin));

            admin.call(removal.split(" "));

            await().until(() -> {
                nowMs.addAndGet(ClientEvictor.STALL_MS);
                return !hasReader(admin);
            });
        }
    }

    @Test
    void aClientThatHasQuitCanNotKeepItsUnreadReply() {
        try (PlainEngine engine = new PlainEngine("maxmemory-clients", "1mb")) {
            WireClient admin = withLargeList(engine);
            WireClient reader = engine.connect();
            reader.sendTogether("LPOP large", "QUIT");

            await().until(() -> admin.call("EXISTS", "large").equals(0L));
            await().until(() -> info(admin, "connected_clients").equals("connected_clients:1"));
        }
    }

    private static WireClient withLargeList(PlainEngine engine) {
        WireClient client = engine.connect();
        client.call("CLIENT", "NO-EVICT", "ON");
        client.call("RPUSH", "large", "v".repeat(2 * VALUE_BYTES));
        return client;
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItGetsAMessage() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient admin = withLargeList(engine);
            engine.connect().call("SUBSCRIBE", "news");
            letOthersBecomeIdle(admin);

            admin.call("EVAL", "return redis.call('PUBLISH', 'news', redis.call('LPOP', KEYS[1]))", "1", "large");

            awaitEviction(admin);
        }
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItsCommandStopsBlocking() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient admin = withLargeList(engine);
            engine.connect().send("BLPOP", "queue", "0");
            await().until(() -> info(admin, "blocked_clients").equals("blocked_clients:1"));
            letOthersBecomeIdle(admin);

            admin.call("RENAME", "large", "queue");

            awaitEviction(admin);
        }
    }

    @Test
    void anIdleClientIsMeasuredAgainWhenItsRequestsPileUp() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient admin = engine.connect();
            WireClient blocked = engine.connect();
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
        try (PlainEngine engine = new PlainEngine()) {
            WireClient admin = engine.connect();
            WireClient greedy = engine.connect();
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
    void oneValueForManyClientsTakesItsMemoryOnce() {
        try (PlainEngine engine = new PlainEngine("maxmemory-clients", "30mb")) {
            WireClient modest = engine.connect();
            modest.call("HSET", "large", "f", "v".repeat(VALUE_BYTES));
            List<WireClient> deaf = IntStream.range(0, 10)
                    .mapToObj(i -> engine.connect())
                    .peek(client -> client.send("HGET", "large", "f"))
                    .toList();
            for (WireClient client : deaf) {
                assertEquals(VALUE_BYTES, client.read().toString().length());
            }
            assertEquals("evicted_clients:0", info(modest, "evicted_clients"));
        }
    }

    @Test
    @Tag("slow")
    void aClientWithTlsIsMeasuredAgainWhenItDoesNotRead(@TempDir Path folder) {
        TestAuthority authority = new TestAuthority(folder).sign("node");
        int port = FreePorts.takeOne();
        try (PlainEngine engine = new PlainEngine(
                        "tls-port", Integer.toString(port),
                        "tls-cert-file", authority.file("node.crt").toString(),
                        "tls-key-file", authority.file("node.key").toString(),
                        "tls-ca-cert-file", authority.file("ca.crt").toString());
                WireClient deaf = new WireClient(port, authority.client("node"))) {
            WireClient admin = withLargeList(engine);
            assertTrue(isServed(deaf));
            letOthersBecomeIdle(admin);

            deaf.send("LPOP", "large");

            awaitEviction(admin);
        }
    }
}
