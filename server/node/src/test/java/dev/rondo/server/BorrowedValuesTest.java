package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.resp.Ascii;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * SET takes its value from buffers that the next request overwrites, and tests poison them. So any part of a node that
 * has kept such a value shows wrong bytes here.
 */
class BorrowedValuesTest {
    /** On both sides of the limits for borrowing, for a record, for a read, and for small chunks. */
    private static final List<Integer> SIZES = List.of(63, 64, 1000, 15_360, 15_361, 70_000, 262_080, 600_000);

    /** A record has no room for the last one. */
    private static final List<String> KEYS = List.of("k", "k".repeat(1000), "k".repeat(2000));

    private final Random random = new Random(1);

    private String text(int length) {
        byte[] bytes = new byte[length];
        IntStream.range(0, length).forEach(i -> bytes[i] = (byte) ('a' + random.nextInt(26)));
        return Ascii.string(bytes);
    }

    /** Stores values in all ways, in new keys and over old values. Returns the last value of each key. */
    private Map<String, String> storeAll(WireClient client) {
        Map<String, String> stored = new HashMap<>();
        for (String prefix : KEYS) {
            for (int size : SIZES) {
                for (String form :
                        List.of("SETNX k v", "SET k v", "SET k v EX 900", "SET k v KEEPTTL", "SETEX k 900 v")) {
                    String key = form.startsWith("SETEX") ? prefix : prefix + size;
                    String value = text(size);
                    client.call(form.replace(" k ", " " + key + " ")
                            .replace(" v", " " + value)
                            .split(" "));
                    assertEquals(value, client.call("GET", key), form);
                    stored.put(key, value);
                }
            }
        }
        return stored;
    }

    @Test
    void keysAndTheirReplicasHaveTheValues() {
        try (PlainNode node = PlainNode.shadowed()) {
            WireClient client = node.connect();
            storeAll(client).forEach((key, value) -> assertEquals(value, client.call("GET", key)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"single", "async", "raft"})
    @Tag("slow")
    void logsHaveTheValues(String form, @TempDir Path folder) throws Exception {
        String[] directives = switch (form) {
            case "single" -> new String[] {"appendonly", "yes"};
            case "async" -> PlainNode.clusterOfOne("appendonly", "yes");
            default -> PlainNode.clusterOfOne("commit-mode", form);
        };
        Map<String, String> stored;
        try (RondoServer server = PlainNode.on(folder, directives);
                WireClient client = new WireClient(server.port())) {
            client.call("SELECT", "3");
            stored = storeAll(client);
        }
        try (RondoServer server = PlainNode.on(folder, directives);
                WireClient client = new WireClient(server.port())) {
            client.call("SELECT", "3");
            stored.forEach((key, value) -> assertEquals(value, client.call("GET", key)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 70_000})
    void aRequestThatRunsLaterKeepsItsValue(int size) {
        try (PlainNode node = PlainNode.shadowed()) {
            WireClient client = node.connect();
            List<String> values = List.of(text(size), text(size), text(size));
            client.call("MULTI");
            client.call("SET", "queued", values.get(0));
            client.call("EXEC");
            client.call("CLIENT", "PAUSE", "50", "WRITE");
            client.send("SET", "paused", values.get(1));
            client.send("SET", "behind", values.get(2));
            client.read();
            client.read();
            assertEquals(values, client.call("MGET", "queued", "paused", "behind"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 70_000})
    void observersAndGatesSeeTheValue(int size) {
        try (PlainNode node = PlainNode.shadowed("slowlog-log-slower-than", "0", "cluster-slot-stats-enabled", "yes")) {
            WireClient client = node.connect();
            client.call("ACL", "SETUSER", "u", "on", "nopass", "~k", "+@all");
            client.call("AUTH", "u", "any");
            String value = text(size);
            assertEquals(new Err("NOPERM No permissions to access a key"), client.call("SET", "other", value));
            assertEquals(new Err("ERR syntax error"), client.call("SET", "k", value, value));
            assertEquals(new Err("ERR value is not an integer or out of range"), client.call("SETEX", "k", value, "v"));

            client.call("SET", "k", value);
            String cut = value.substring(0, 128) + "... (" + (size - 128) + " more bytes)";
            assertTrue(client.call("SLOWLOG", "GET", "1").toString().contains("[SET, k, " + cut + "]"));

            WireClient monitor = node.connect();
            monitor.call("MONITOR");
            client.call("SET", "k", value);
            assertTrue(monitor.read().toString().endsWith('"' + value + '"'));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    @Tag("slow")
    void getAndSetMakeLittleGarbage(int size) {
        try (PlainNode node = new PlainNode()) {
            WireClient client = node.connect();
            int rounds = 300;
            String value = text(size);
            long beforeBytes = 0;
            for (int round = -10; round < rounds; round++) {
                beforeBytes = round == 0 ? allocatedByEventLoops() : beforeBytes;
                client.call("SET", "k", value.substring(Math.abs(round)), "EX", "900");
                client.call("GET", "k");
            }
            long bytes = (allocatedByEventLoops() - beforeBytes) / rounds;
            assertTrue(bytes > 0 && bytes < size / 4, bytes + " bytes for a SET and a GET");
        }
    }

    private static long allocatedByEventLoops() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("client-"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }

    @Test
    @Tag("slow")
    void theLogOfAReplicaTakesTheValues() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(2, "appendonly yes", "appendfsync always", "commit-mode replica");
                WireClient primary = new WireClient(cluster.primaryOf("k").port())) {
            RondoServer other = cluster.nodes().get(1 - cluster.nodes().indexOf(cluster.primaryOf("k")));
            String ownKey = IntStream.range(0, 100)
                    .mapToObj(i -> "own" + i)
                    .filter(key -> cluster.primaryOf(key).equals(other))
                    .findAny()
                    .orElseThrow();
            try (WireClient replica = new WireClient(other.port())) {
                for (int size : SIZES) {
                    primary.call("SET", "k", text(size));
                    assertEquals("OK", String.valueOf(replica.call("SET", ownKey, "v")), "after " + size + " bytes");
                }
            }
        }
    }
}
