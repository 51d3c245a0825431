package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.figure;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.command.ScanCursor;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain clients of a gateway in front of two nodes, each with half of the slots. */
@Tag("slow")
class GatewayRequestsTest {

    private static final int KEYS = 200;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static PlainNode node;
    private static PlainNode other;
    private static int port;
    private WireClient client;

    @BeforeAll
    static void start() throws IOException {
        port = PlainNode.freePort();
        String[] directives = PlainNode.clusterOfOne(
                "gateway-port", Integer.toString(port), "away-timeout", "0", "rebalance-slots", "16384");
        String seed = "127.0.0.1:" + directives[3];
        node = new PlainNode(directives);
        other = new PlainNode(PlainNode.clusterOfOne("join", seed));
        awaitSlots(other);
        awaitRest();
    }

    /** Waits until both nodes have all slots, and none moves. Many tests need a key to stay on its node. */
    private static void awaitRest() {
        GatewayCluster.eventually(() -> isAtRest(node) && isAtRest(other));
    }

    private static boolean isAtRest(PlainNode one) {
        return figure(one, "cluster_slots_primary") + figure(one, "cluster_slots_replica") == KeySlot.SLOTS
                && one.isWhole();
    }

    private static void awaitSlots(PlainNode of) {
        WireClient client = of.connect();
        await().atMost(PATIENCE).until(() -> {
            String info = String.valueOf(client.call("INFO", "cluster"));
            return !info.contains("cluster_slots_primary:0") && info.contains("cluster_slots_incomplete:0");
        });
    }

    @AfterAll
    static void stop() {
        other.close();
        node.close();
    }

    @BeforeEach
    void connect() {
        client = WireClient.to(port);
        assertEquals("OK", client.call("FLUSHALL"));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private static String text(Object error) {
        return assertInstanceOf(Err.class, error).text();
    }

    @Test
    void repliesKeepTheOrderOfTheRequests() {
        List<Object> expected = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            client.send("SET", "key" + i, "value" + i);
            client.send("GET", "key" + i);
            client.send("ECHO", "echo" + i);
            client.send("MGET", "key" + i, "key" + (i - 1));
            client.send("EVAL", "return redis.call('INCR', KEYS[1])", "1", "count" + i % 3);
            expected.addAll(List.of("OK", "value" + i, "echo" + i));
            List<Object> both = new ArrayList<>();
            both.add("value" + i);
            both.add(i == 0 ? null : "value" + (i - 1));
            expected.add(both);
            expected.add((long) i / 3 + 1);
        }
        for (Object reply : expected) {
            assertEquals(reply, client.read());
        }
    }

    @Test
    void aCommandOnAKeyOfThisNodeDoesNotOvertakeAnEarlierOneWithSeveralKeys() {
        for (int i = 0; i < KEYS; i++) {
            String key = "key" + i;
            ByteArrayOutputStream together = new ByteArrayOutputStream();
            together.writeBytes(WireClient.request("MSET", key, "1", "second", "1"));
            together.writeBytes(WireClient.request("INCR", key));
            client.sendRaw(together.toByteArray());
            assertEquals("OK", client.read());
            assertEquals(2L, client.read(), key);
        }
    }

    @Test
    void commandsWithKeysOfSeveralSlotsHaveOneReply() {
        assertEquals("OK", client.call("MSET", "a", "1", "b", "2", "c", "3", "d", "4"));
        assertEquals(4L, client.call("EXISTS", "a", "b", "c", "nothing", "a"));
        assertEquals(2L, client.call("TOUCH", "a", "b", "nothing"));
        assertTrue(String.valueOf(client.call("INFO", "keyspace")).contains("db0:keys=4,"));
        assertEquals(3L, client.call("UNLINK", "a", "b", "c", "nothing"));
        assertEquals("d", client.call("RANDOMKEY"));
        assertTrue(text(client.call("RENAME", "d", "a")).contains("same hash tag"));
    }

    @Test
    void aScriptThatReturnsTheCodeOfARefusalRunsOnce() {
        for (String error : List.of("TRYAGAIN rate limit", "LOADING the cache", "MOVED elsewhere")) {
            String script = "redis.call('INCR', KEYS[1]) return redis.error_reply(ARGV[1])";
            assertEquals(error, text(client.call("EVAL", script, "1", error, error)));
            assertEquals("1", client.call("GET", error));
        }
    }

    @Test
    void everyNodeChecksThePermissionsOfTheClientsUser() {
        assertEquals("OK", client.call("ACL", "SETUSER", "reader", "on", ">secret", "~key*", "+get", "+watch"));
        fill();
        try (WireClient reader = WireClient.to(port)) {
            assertEquals("OK", reader.call("AUTH", "reader", "secret"));
            for (int i = 0; i < 10; i++) { // the two users share the connections between the nodes
                assertEquals("value", reader.call("GET", "key" + i));
                assertEquals("OK", client.call("SET", "other" + i, "hidden"));
                assertTrue(text(reader.call("GET", "other" + i)).startsWith("NOPERM"));
                assertTrue(text(reader.call("SET", "key" + i, "changed")).startsWith("NOPERM"));
            }
            assertTrue(text(reader.call("WATCH", "other{1}", "key{1}")).startsWith("NOPERM"));
        }
        assertEquals(1L, client.call("ACL", "DELUSER", "reader"));
    }

    @Test
    void aClientThatIsClosedDuringWatchLeavesNoConnectionBehind() {
        for (int i = 0; i < 50; i++) {
            try (WireClient gone = WireClient.to(port)) {
                gone.send("WATCH", "key" + i);
                gone.reset();
            }
        }
        List<WireClient> direct = List.of(node.connect(), other.connect());
        assertEquals(0L, client.call("DBSIZE")); // the gateway has had time to send what it has read
        await().atMost(PATIENCE)
                .until(() -> direct.stream()
                        .noneMatch(each ->
                                String.valueOf(each.call("CLIENT", "LIST")).contains("cmd=watch")));
    }

    @Test
    void aClientWhoseRepliesWouldFillTheHeapIsClosed() {
        String small = keyOfOtherNode("small");
        String large = keyOfOtherNode("large");
        int valueBytes = (int) (Runtime.getRuntime().maxMemory() / 1000);
        assertEquals((long) valueBytes, client.call("SETRANGE", large, Integer.toString(valueBytes - 1), "x"));
        try (WireClient greedy = WireClient.to(port)) {
            for (int i = 0; i < KEYS; i++) { // the gateway learns to expect small replies
                assertNull(greedy.call("GET", small));
            }
            ByteArrayOutputStream together = new ByteArrayOutputStream();
            IntStream.range(0, 300).forEach(i -> together.writeBytes(WireClient.request("GET", large)));
            greedy.sendRaw(together.toByteArray());
            awaitOneClientOverTheLimit();
        }
        assertNull(client.call("GET", small));
    }

    private static void awaitOneClientOverTheLimit() {
        try (WireClient direct = node.connect()) {
            await().atMost(PATIENCE)
                    .until(() -> String.valueOf(direct.call("INFO", "stats"))
                            .contains("client_output_buffer_limit_disconnections:1\r"));
            assertEquals("OK", direct.call("CONFIG", "RESETSTAT"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anMgetThatWouldFillTheHeapEndsOnlyItsClient(int slots) {
        int valueBytes = (int) (Runtime.getRuntime().maxMemory() / 1000);
        List<String> words = new ArrayList<>(List.of("MGET"));
        for (int i = 0; i < slots; i++) {
            String key = keyOfOtherNode("large" + i + ":");
            assertEquals((long) valueBytes, client.call("SETRANGE", key, Integer.toString(valueBytes - 1), "x"));
            words.addAll(Collections.nCopies(slots == 1 ? 130 : 65, key));
        }
        try (WireClient greedy = WireClient.to(port)) {
            greedy.send(words.toArray(String[]::new));
            awaitOneClientOverTheLimit();
        }
        assertEquals((long) valueBytes, client.call("STRLEN", words.get(1)));
    }

    private static String keyOfOtherNode(String prefix) {
        try (WireClient direct = other.connect()) {
            return IntStream.range(0, 1000)
                    .mapToObj(i -> prefix + i)
                    .filter(each -> Objects.equals(direct.call("DEL", each), 0L))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void theBodyOfAnHttpRequestDoesNotRun() {
        for (int target : List.of(port, node.port())) {
            for (String head : List.of("POST / HTTP/1.1\r\n", "PUT / HTTP/1.1\r\nHost: localhost\r\n")) {
                try (WireClient browser = WireClient.to(target)) {
                    browser.sendRaw(Ascii.bytes(head + "\r\nACL SETUSER intruder on nopass\r\nPING\r\n"));
                    assertThrows(UncheckedIOException.class, () -> {
                        while (!"PONG".equals(browser.read())) {}
                    });
                }
            }
        }
        assertNull(client.call("ACL", "GETUSER", "intruder"));
    }

    @Test
    void commandsOnAllKeysSeeAllNodes() {
        Set<Object> names = fill();
        assertEquals((long) KEYS, client.call("DBSIZE"));
        assertEquals(names, new TreeSet<>((List<?>) client.call("KEYS", "*")));
        assertEquals(names, scan());
        assertEquals(3L, client.call("DEL", "key1", "key2", "key3", "nothing"));
    }

    private Set<Object> scan() {
        TreeSet<Object> scanned = new TreeSet<>();
        Object cursor = "0";
        do {
            List<?> step = (List<?>) client.call("SCAN", cursor.toString(), "COUNT", "7");
            cursor = step.get(0);
            scanned.addAll((List<?>) step.get(1));
        } while (!cursor.equals("0"));
        return scanned;
    }

    private Set<Object> fill() {
        TreeSet<Object> names = new TreeSet<>();
        for (int i = 0; i < KEYS; i++) {
            client.call("SET", "key" + i, "value");
            names.add("key" + i);
        }
        return names;
    }

    @Test
    void aNodeEndsAGuidedScanWhereAnotherNodeServes() {
        Set<Object> names = fill();
        TreeSet<Object> scanned = new TreeSet<>();
        try (WireClient one = node.connect();
                WireClient two = other.connect()) {
            String cursor = Long.toString(ScanCursor.guided(0));
            while (!cursor.equals("0")) {
                Object step = one.call("SCAN", cursor, "COUNT", "1000");
                if (step instanceof Err refusal) {
                    assertTrue(refusal.text().startsWith("TRYAGAIN"), refusal.text());
                    step = two.call("SCAN", cursor, "COUNT", "1000");
                }
                List<?> halves = (List<?>) step;
                cursor = halves.get(0).toString();
                scanned.addAll((List<?>) halves.get(1));
            }
        }
        assertEquals(names, scanned);
    }

    @Test
    void aTransactionRunsOnTheNodeOfItsKeys() {
        for (String tag : List.of("{a}", "{b}", "{c}", "{d}")) {
            client.call("MULTI");
            assertEquals("QUEUED", client.call("SET", tag + 1, "1"));
            assertEquals("QUEUED", client.call("INCR", tag + 1));
            assertEquals(List.of("OK", 2L), client.call("EXEC"));
        }
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("SET", "b", "1");
        assertTrue(text(client.call("EXEC")).startsWith("CROSSSLOT"));
        assertNull(client.call("GET", "a"));
    }

    @Test
    void aWatchedKeyThatChangesEndsTheTransaction() {
        try (WireClient second = WireClient.to(port)) {
            for (String key : List.of("a", "b", "c", "d")) {
                client.call("WATCH", key);
                second.call("SET", key, "1");
                client.call("MULTI");
                client.call("SET", key, "2");
                assertNull(client.call("EXEC"));
                client.call("WATCH", key);
                client.call("MULTI");
                client.call("INCR", key);
                assertEquals(List.of(2L), client.call("EXEC"));
            }
        }
    }

    @Test
    void watchInsideMultiIsRefusedAsInRedisWhereverItsKeyIs() {
        client.call("MULTI");
        for (int i = 0; i < KEYS; i++) {
            assertEquals(new Err("ERR WATCH inside MULTI is not allowed"), client.call("WATCH", "key" + i));
        }
        client.call("SET", "a", "1");
        assertEquals(List.of("OK"), client.call("EXEC"));
    }

    /** The connections between nodes serve many users, so no client may change what they are. */
    @Test
    void aTransactionCannotChangeTheConnectionsBetweenNodes() {
        for (String command : List.of("AUTH x", "HELLO 3", "CLIENT REPLY OFF", "RONDO ACT default 2", "SUBSCRIBE x")) {
            client.call("MULTI");
            assertTrue(text(client.call(command.split(" ", -1))).contains("can't be part of a transaction"), command);
            assertTrue(text(client.call("EXEC")).startsWith("EXECABORT"));
        }
        assertTrue(text(client.call("RONDO", "ACT", "default", "2")).contains("Only the gateway"));
        assertTrue(text(client.call("RONDO", "LINK", "SHARED")).contains("Only the gateway"));
    }

    @Test
    void aClientThatGoesAwayGetsNoElement() {
        for (String key : List.of("a", "b", "c", "d")) {
            WireClient gone = WireClient.to(port);
            gone.send("BLPOP", key, "0");
            await().until(() -> waitingClients() == 1);
            gone.close();
            await().until(() -> waitingClients() == 0);
            client.call("RPUSH", key, "x");
            assertEquals(List.of(key, "x"), client.call("BLPOP", key, "1"));
        }
    }

    /** Clients know what to do then, because this is what they see when a plain Redis dies. */
    @Test
    void aWriteWithAnUnknownOutcomeEndsTheConnection() {
        try (WireClient direct = other.connect()) {
            String key = keyOfOtherNode("list");
            client.send("BLPOP", key, "0");
            await().until(() -> waitingClients() == 1);
            Object list = direct.call("CLIENT", "LIST");
            Matcher waiting = Pattern.compile("(?m)^id=(\\d+) .* cmd=blpop ").matcher(String.valueOf(list));
            assertTrue(waiting.find(), String.valueOf(list));
            assertEquals(1L, direct.call("CLIENT", "KILL", "ID", waiting.group(1)));
            assertThrows(UncheckedIOException.class, client::read);
        }
    }

    private static int waitingClients() {
        int waiting = 0;
        for (PlainNode each : List.of(node, other)) {
            try (WireClient direct = WireClient.to(each.port())) {
                String list = String.valueOf(direct.call("CLIENT", "LIST"));
                waiting += (int) list.lines()
                        .filter(line -> line.contains("cmd=blpop") && line.contains("flags=b"))
                        .filter(line -> !line.contains(":" + port + " "))
                        .count();
            }
        }
        return waiting;
    }

    @Test
    void repliesThatNobodyWantsAreDropped() {
        client.send("CLIENT", "REPLY", "OFF");
        for (String key : List.of("a", "b", "c", "d")) {
            client.send("SET", key, "1");
        }
        assertEquals("OK", client.call("CLIENT", "REPLY", "ON"));
        assertEquals("1", client.call("GET", "a"));
    }

    @Test
    void itLooksLikeAPlainServer() {
        assertTrue(text(client.call("CLUSTER", "SLOTS")).contains("cluster support disabled"));
        String info = String.valueOf(client.call("INFO"));
        assertTrue(info.contains("redis_mode:standalone") && info.contains("cluster_enabled:0"), info);
        assertTrue(String.valueOf(client.call("HELLO")).contains("standalone"));
    }

    @Test
    void anMsetWithoutItsLastValueIsAnError() {
        assertEquals("ERR wrong number of arguments for 'mset' command", text(client.call("MSET", "a", "1", "b")));
        assertEquals(0L, client.call("DBSIZE"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI UNWATCH", "DISCARD MULTI", "EXEC MULTI"})
    void aCommandThatIsQueuedOrFailsDoesNotEndTheWatch(String commands) {
        try (WireClient second = WireClient.to(port)) {
            client.call("WATCH", "a");
            Stream.of(commands.split(" ", -1)).forEach(client::call);
            assertEquals("QUEUED", client.call("SET", "a", "lost update"));
            second.call("SET", "a", "1");
            assertNull(client.call("EXEC"));
        }
    }

    @Test
    void anElementIsNotLostWhenItsClientClosesItsSide() {
        expectNoLossAtHalfClose(() -> WireClient.to(port), client, keyOfOtherNode("queue"));
    }

    @Test
    void anElementIsNotLostOnALinkWithTlsWhileItsReplyWaitsForReplicas() {
        try (GatewayCluster secure =
                new GatewayCluster("commit-mode", "replica", "cluster-secret", "5f1c0b7e9a3d48c6b2e7f0a19d84c35e")) {
            expectNoLossAtHalfClose(secure::connect, secure.connect(), GatewayCluster.keyOf(secure.far, "queue"));
        }
    }

    private static void expectNoLossAtHalfClose(Supplier<WireClient> gateway, WireClient client, String key) {
        for (int i = 0; i < 50; i++) {
            client.call("RPUSH", key, "x", "x");
            client.call("BLPOP", key, "0"); // leaves a spare link, so that the next request can leave at once
            try (WireClient once = gateway.get()) {
                once.send("BLPOP", key, "0");
                LockSupport.parkNanos(i * 10_000L); // the end of its input meets the request at different stages
                once.shutdownOutput();
                assertEquals(hasReply(once) ? 0L : 1L, client.call("DEL", key));
            }
        }
    }

    private static boolean hasReply(WireClient of) {
        try {
            return of.read() != null;
        } catch (UncheckedIOException closed) {
            return false;
        }
    }

    @Test
    void aUserWhoIsDeletedAndCreatedAgainKeepsTheSharedConnection() {
        String key = keyOfOtherNode("key");
        try (WireClient direct = other.connect();
                WireClient guest = WireClient.to(port)) {
            String[] create = {"ACL", "SETUSER", "guest", "on", ">secret", "~*", "+get"};
            assertEquals("OK", client.call(create));
            assertEquals("OK", guest.call("AUTH", "guest", "secret"));
            assertNull(guest.call("GET", key));
            assertEquals(0L, direct.call("CLIENT", "KILL", "USER", "guest"));
            assertEquals(1L, direct.call("ACL", "DELUSER", "guest"));
            assertTrue(String.valueOf(direct.call("CLIENT", "LIST")).contains("user=guest"));
            assertTrue(guest.isClosedByServer());
            assertEquals("OK", direct.call(create));
            try (WireClient again = WireClient.to(port)) {
                assertEquals("OK", again.call("AUTH", "guest", "secret"));
                assertNull(again.call("GET", key));
            }
        }
        assertEquals(1L, client.call("ACL", "DELUSER", "guest"));
    }
}
