package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands that look at slots and keys, such as CLUSTER SLOT-STATS and HOTKEYS, on a cluster of one node. */
@Tag("slow")
class LoadTest {
    private static PlainNode node;
    private static WireClient client;

    @BeforeAll
    static void start() {
        node = new PlainNode(PlainNode.clusterOfOne());
        client = node.connect();
        client.call("HELLO", "3");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        client.call("FLUSHALL");
        client.call("CONFIG", "SET", "cluster-slot-stats-enabled", "no");
        client.call("HOTKEYS", "STOP");
        client.call("HOTKEYS", "RESET");
    }

    private static Err error(String text) {
        return new Err("ERR " + text);
    }

    private static String slotOf(String key) {
        return String.valueOf(client.call("CLUSTER", "KEYSLOT", key));
    }

    // ---- CLUSTER SLOT-STATS ----

    private static Map<?, ?> statsOf(String key) {
        String slot = slotOf(key);
        List<?> rows = (List<?>) client.call("CLUSTER", "SLOT-STATS", "SLOTSRANGE", slot, slot);
        return (Map<?, ?>) ((List<?>) rows.get(0)).get(1);
    }

    @Test
    void withoutTheDirectiveSlotsHaveOnlyTheirNumberOfKeys() {
        client.call("SET", "key", "value");
        assertEquals(Map.of("key-count", 1L), statsOf("key"));
        assertEquals(
                error("Unrecognized sort metric for ORDERBY."),
                client.call("CLUSTER", "SLOT-STATS", "ORDERBY", "cpu-usec"));
    }

    @Test
    void bytesAreThoseOfTheConnection() {
        client.call("CONFIG", "SET", "cluster-slot-stats-enabled", "yes");
        client.call("SET", "key", "value");
        assertEquals(WireClient.request("SET", "key", "value").length, (long)
                statsOf("key").get("network-bytes-in"));
        assertEquals("+OK\r\n".length(), (long) statsOf("key").get("network-bytes-out"));
        assertTrue((long) statsOf("key").get("memory-bytes") > 0);
        client.call("CONFIG", "RESETSTAT");
        assertEquals(0L, statsOf("key").get("network-bytes-in"));
    }

    @Test
    void aScriptCountsOnceAndATransactionForEachCommand() {
        client.call("CONFIG", "SET", "cluster-slot-stats-enabled", "yes");
        String script = "for i = 1, 100 do redis.call('INCR', KEYS[1]) end";
        client.call("EVAL", script, "1", "key");
        int bytes = WireClient.request("EVAL", script, "1", "key").length;
        assertEquals(bytes, (long) statsOf("key").get("network-bytes-in"));
        assertTrue((long) statsOf("key").get("cpu-usec") > 0);
        client.call("MULTI");
        client.call("INCR", "key");
        client.call("EXEC");
        assertEquals(bytes + WireClient.request("INCR", "key").length, (long)
                statsOf("key").get("network-bytes-in"));
    }

    @Test
    void aCommandThatHasWaitedCountsWithItsReply() {
        client.call("CONFIG", "SET", "cluster-slot-stats-enabled", "yes");
        WireClient waiting = node.connect();
        waiting.send("BLPOP", "key", "0");
        await().until(() -> ((String) client.call("INFO", "clients")).contains("blocked_clients:1"));
        client.call("RPUSH", "key", "x");
        waiting.read();
        await().untilAsserted(() -> assertEquals(":1\r\n".length() + "*2\r\n$3\r\nkey\r\n$1\r\nx\r\n".length(), (long)
                statsOf("key").get("network-bytes-out")));
    }

    @Test
    void slotsAreOrderedByAMetricAndThenByNumber() {
        client.call("MSET", "{a}1", "", "{a}2", "", "{a}3", "");
        client.call("SET", "b", "");
        List<?> two = (List<?>) client.call("CLUSTER", "SLOT-STATS", "ORDERBY", "KEY-COUNT", "LIMIT", "3");
        assertEquals(
                List.of(
                        List.of(Long.valueOf(slotOf("a")), Map.of("key-count", 3L)),
                        List.of(Long.valueOf(slotOf("b")), Map.of("key-count", 1L)),
                        List.of(0L, Map.of("key-count", 0L))),
                two);
        List<?> least = (List<?>) client.call("CLUSTER", "SLOT-STATS", "ORDERBY", "key-count", "asc", "limit", "1");
        assertEquals(List.of(List.of(0L, Map.of("key-count", 0L))), least);
    }

    @Test
    void wrongFormsGetTheErrorsOfRedis() {
        Map.of(
                        "SLOTSRANGE 9 3", "Start slot number 9 is greater than end slot number 3",
                        "SLOTSRANGE 0 16384", "Invalid or out of range slot",
                        "ORDERBY key-count LIMIT 0",
                                "Limit has to lie in between 1 and 16384 (maximum number of slots).",
                        "ORDERBY key-count LIMIT", "syntax error",
                        "ORDERBY key-count ASC DESC", "Multiple filters of the same type are disallowed.",
                        "SLOTSRANGE 1 2 3",
                                "unknown subcommand or wrong number of arguments for 'SLOT-STATS'. Try CLUSTER HELP.")
                .forEach((form, message) ->
                        assertEquals(error(message), client.call(("CLUSTER SLOT-STATS " + form).split(" "))));
    }

    // ---- HOTKEYS ----

    private static Object hotKeys(String arguments) {
        return client.call(("HOTKEYS " + arguments).split(" "));
    }

    private static Map<?, ?> hotKeys() {
        return (Map<?, ?>) ((List<?>) hotKeys("GET")).get(0);
    }

    @Test
    void theKeysWithMostTrafficComeFirst() {
        assertNull(hotKeys("GET"));
        assertEquals("OK", hotKeys("START METRICS 2 CPU NET COUNT 2"));
        assertEquals(error("hotkey tracking session already in progress"), hotKeys("START METRICS 1 CPU"));
        client.call("SET", "large", "x".repeat(10_000));
        client.call("GET", "large");
        client.call("SET", "medium", "x".repeat(1000));
        for (int i = 0; i < 100; i++) {
            client.call("SET", "small" + i, "x");
        }
        assertEquals(1L, hotKeys().get("tracking-active"));
        assertEquals(error("hotkey tracking session in progress, stop tracking first"), hotKeys("RESET"));
        assertEquals("OK", hotKeys("STOP"));
        assertNull(hotKeys("STOP"));
        Map<?, ?> found = hotKeys();
        assertEquals(0L, found.get("tracking-active"));
        assertEquals(List.of(List.of(0L, 16383L)), found.get("selected-slots"));
        List<?> byBytes = (List<?>) found.get("by-net-bytes");
        assertEquals(List.of("large", "medium"), List.of(byBytes.get(0), byBytes.get(2)));
        int largeBytes = WireClient.request("SET", "large", "x".repeat(10_000)).length
                + "+OK\r\n".length()
                + WireClient.request("GET", "large").length
                + "$10000\r\n\r\n".length()
                + 10_000;
        assertEquals((long) largeBytes, byBytes.get(1));
        assertTrue(found.containsKey("by-cpu-time-us") && found.containsKey("total-cpu-time-user-ms"));
        assertEquals("OK", hotKeys("RESET"));
        assertNull(hotKeys("GET"));
    }

    @Test
    void onlySelectedSlotsAreSearched() {
        assertEquals("OK", hotKeys("START METRICS 1 NET SLOTS 1 " + slotOf("a")));
        client.call("SET", "a", "x");
        client.call("SET", "b", "x");
        Map<?, ?> found = hotKeys();
        long bytes = WireClient.request("SET", "a", "x").length + 5L; // and +OK
        assertEquals(List.of("a", bytes), found.get("by-net-bytes"));
        assertEquals(List.of(List.of(Long.valueOf(slotOf("a")))), found.get("selected-slots"));
        assertEquals(bytes, found.get("net-bytes-all-commands-selected-slots"));
        assertEquals(2 * bytes, found.get("net-bytes-all-commands-all-slots"));
    }

    @Test
    void aSampleIsScaledUp() {
        assertEquals("OK", hotKeys("START METRICS 1 NET SAMPLE 4"));
        for (int i = 0; i < 4000; i++) {
            client.call("GET", "key");
        }
        List<?> byBytes = (List<?>) hotKeys().get("by-net-bytes");
        double ratio = (double) (long) byBytes.get(1) / (long) hotKeys().get("net-bytes-all-commands-all-slots");
        assertTrue(ratio > 0.8 && ratio < 1.2, "ratio " + ratio);
    }

    @Test
    void aSearchEndsByItself() {
        hotKeys("START METRICS 1 CPU DURATION 1");
        await().until(() -> hotKeys().get("tracking-active").equals(0L));
        assertTrue((long) hotKeys().get("collection-duration-ms") >= 1000);
    }

    @Test
    void wrongSearchesGetTheErrorsOfRedis() {
        Map.of(
                        "START", "METRICS parameter is required",
                        "START METRICS 0 CPU", "METRICS count must be > 0 and <= 2",
                        "START METRICS 2 CPU", "METRICS count does not match number of metric types provided",
                        "START METRICS 1 GPU", "METRICS no valid metrics passed. Supported: CPU|NET",
                        "START METRICS 2 NET NET", "METRICS NET defined more than once!",
                        "START METRICS 1 CPU NET", "syntax error",
                        "START METRICS 1 CPU COUNT 65", "COUNT must be between 1 and 64",
                        "START METRICS 1 CPU SAMPLE 0", "SAMPLE ratio must be positive",
                        "START METRICS 1 CPU SLOTS 2 0", "not enough slot numbers provided",
                        "START METRICS 1 CPU SLOTS 2 0 0", "duplicate slot number")
                .forEach((form, message) -> assertEquals(error(message), hotKeys(form)));
    }

    // ---- COMMANDLOG ----

    @Test
    void largeRequestsAndRepliesHaveLogsOfTheirOwn() {
        client.call("CONFIG", "SET", "commandlog-request-larger-than", "1000", "commandlog-reply-larger-than", "1000");
        String value = "x".repeat(1000);
        client.call("SET", "key", value);
        client.call("GET", "key");
        List<?> request = (List<?>) ((List<?>) client.call("COMMANDLOG", "GET", "-1", "large-request")).get(0);
        assertEquals((long) WireClient.request("SET", "key", value).length, request.get(2));
        List<?> reply = (List<?>) ((List<?>) client.call("COMMANDLOG", "GET", "1", "LARGE-REPLY")).get(0);
        assertEquals(List.of("GET", "key"), reply.get(3));
        assertEquals(1L, client.call("COMMANDLOG", "LEN", "large-reply"));
        assertEquals("OK", client.call("COMMANDLOG", "RESET", "large-reply"));
        assertEquals(0L, client.call("COMMANDLOG", "LEN", "large-reply"));
        assertEquals(
                error("type should be one of the following: slow, large-request, large-reply"),
                client.call("COMMANDLOG", "LEN", "large"));
    }

    @Test
    void theSlowLogHasTwoNames() {
        client.call("CONFIG", "SET", "commandlog-execution-slower-than", "0");
        client.call("PING");
        client.call("CONFIG", "SET", "slowlog-log-slower-than", "-1"); // a slow reading would add an entry
        assertEquals(client.call("SLOWLOG", "GET", "1"), client.call("COMMANDLOG", "GET", "1", "slow"));
        assertEquals(client.call("SLOWLOG", "LEN"), client.call("COMMANDLOG", "LEN", "slow"));
        client.call("CONFIG", "SET", "slowlog-log-slower-than", "10000");
    }

    @Test
    void keySizesAreCountedInPowersOfTwo() {
        client.call("MSET", "{a}1", "", "{a}2", "xy", "{a}3", "123", "{a}4", "x".repeat(5000));
        client.call("RPUSH", "list", "a");
        assertEquals(
                List.of("db0_distrib_strings_sizes:0=1,2=2,4K=1", "db0_distrib_lists_items:1=1"),
                String.valueOf(client.call("INFO", "keysizes")).lines().skip(1).toList());
    }

    @Test
    void aSlotCanBeScannedAndFlushedAlone() {
        client.call("MSET", "{b}1", "", "{b}2", "");
        client.call("SADD", "a", "1");
        client.call("COPY", "{b}1", "{b}1", "DB", "1");
        assertEquals(Set.of("a", "{b}1", "{b}2"), clusterScan("COUNT 1"));
        assertEquals(Set.of("a"), clusterScan("TYPE set"));
        assertEquals(Set.of("{b}1", "{b}2"), clusterScan("SLOT " + slotOf("b")));
        assertEquals(Set.of("{b}2"), clusterScan("MATCH {b}*2"));
        assertEquals(error("Invalid cursor"), client.call("CLUSTERSCAN", "1"));
        assertEquals("OK", client.call("CLUSTER", "FLUSHSLOT", slotOf("b")));
        assertEquals(Map.of("key-count", 0L), statsOf("b"));
        assertEquals(1L, client.call("DBSIZE"));
    }

    private static Set<Object> clusterScan(String options) {
        Set<Object> keys = new HashSet<>();
        Object cursor = "0";
        do {
            List<?> page = (List<?>) client.call(("CLUSTERSCAN " + cursor + " " + options).split(" "));
            cursor = page.get(0);
            keys.addAll((List<?>) page.get(1));
        } while (!cursor.equals("0"));
        return keys;
    }

    @Test
    void aNodeWithSlotsRefusesShutdownSafe() {
        assertEquals(error("Errors trying to SHUTDOWN. Check logs."), client.call("SHUTDOWN", "SAFE"));
        assertEquals("PONG", client.call("PING"));
    }

    /** The byte fuzzer has no node, so it can't reach these parsers. */
    @Test
    void damagedOptionsAreNoInternalErrors() {
        List<String> hostile = List.of(
                "",
                "-1",
                "0",
                "16384",
                "2147483647",
                "9223372036854775807",
                "nan",
                "{[*",
                "\0",
                "0-{a}-99999999999999");
        for (String valid : List.of(
                "CLIENT LIST TYPE normal ID 1 2 NOT-ID 3 MAXAGE 1 IDLE 1 DB 0 FLAGS N NOT-CAPA r IP a USER default",
                "CLUSTERSCAN 0-{a}-0 MATCH {a}* COUNT 1 TYPE string SLOT 15495",
                "CLUSTER FLUSHSLOT 1 SYNC",
                "CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1 ASC",
                "HOTKEYS START METRICS 1 CPU COUNT 1 DURATION 1 SAMPLE 1 SLOTS 1 1")) {
            String[] words = valid.split(" ", -1);
            for (int at = 1; at < words.length; at++) {
                assertNoFault(Arrays.copyOf(words, at));
                for (String word : hostile) {
                    String[] damaged = words.clone();
                    damaged[at] = word;
                    assertNoFault(damaged);
                }
            }
        }
    }

    private static void assertNoFault(String... request) {
        String reply = String.valueOf(client.call(request));
        assertFalse(reply.contains("internal error") || reply.contains("OOM"), List.of(request) + ": " + reply);
        hotKeys("STOP");
    }
}
