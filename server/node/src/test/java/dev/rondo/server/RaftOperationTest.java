package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators and clients can rely on in commit mode raft, besides the safety of their keys. */
@Tag("slow")
class RaftOperationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws StartException {
        cluster = LocalCluster.start(3, "commit-mode raft", "replicas 0", "cross-slot-transactions yes");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Object ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            return client.call(command);
        }
    }

    private static void assertError(String part, Object reply) {
        String text = assertInstanceOf(Err.class, reply).text();
        assertTrue(text.contains(part), text);
    }

    /** Returns the connection on which the leader of the key has acknowledged a write. Waits for an election. */
    private static WireClient write(LocalCluster nodes, String key, String value) {
        return await().atMost(PATIENCE)
                .until(
                        () -> {
                            WireClient client =
                                    WireClient.to(nodes.primaryOf(key).port());
                            if ("OK".equals(client.call("SET", key, value))) {
                                return client;
                            }
                            client.close();
                            return null;
                        },
                        Objects::nonNull);
    }

    private static Object readCopy(RondoServer node, String key) {
        try (WireClient client = WireClient.to(node.port())) {
            client.call("READONLY");
            return client.call("GET", key);
        }
    }

    @Test
    void eachSlotHasAtLeastThreeCopies() {
        write(cluster, "copied", "1").close();

        cluster.nodes().forEach(node -> await().atMost(PATIENCE).until(() -> "1".equals(readCopy(node, "copied"))));
    }

    @Test
    void waitCountsOneOfTwoOtherNodes() {
        try (WireClient client = write(cluster, "awaited", "1")) {
            assertEquals(1L, client.call("WAIT", "1", "0"));
        }
    }

    @Test
    void infoShowsEachGroup() {
        String info = (String) ask(cluster.nodes().get(0), "INFO", "raft");

        Pattern group = Pattern.compile("role=\\w+,term=\\d+,index=\\d+,lag=\\d+,log_bytes=\\d+,leader=");
        assertEquals(64, group.matcher(info).results().count(), info);
        assertTrue(info.contains("raft_checkpoints_failed:0"), info);
    }

    @ParameterizedTest
    @ValueSource(strings = {"MGET", "WATCH"})
    void aCommandOverSeveralSlotsBelongsToTheNodeOfItsFirstKey(String command) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            RondoServer leader = cluster.primaryOf("hello");
            for (RondoServer node : cluster.nodes()) {
                Object reply = ask(node, command, "hello", "a", "b", "c");
                assertEquals(node != leader, new Err("MOVED 866 127.0.0.1:" + leader.port()).equals(reply));
            }
        });
    }

    @Test
    void neitherTheModeNorAppendonlyCanBeSwitched() {
        RondoServer node = cluster.nodes().get(0);

        assertError(
                "can't change to commit-mode raft or from it",
                ask(node, "CONFIG", "SET", "cross-slot-transactions", "no", "commit-mode", "async"));
        assertError("leave out appendonly", ask(node, "CONFIG", "SET", "appendonly", "yes"));
    }

    @Test
    void requestsHaveLimitsOfSizeAndSlots() {
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft"))) {
            WireClient client = node.connect();
            assertError("CROSSSLOT", client.call("MSET", "a", "1", "b", "1"));
            assertError("up to 67108864 bytes", client.call("SET", "a", "x".repeat(65 << 20)));
            LargeEffectsTest.assertHugeClaimIsRefused(client);

            assertEquals("OK", client.call("CONFIG", "SET", "cross-slot-transactions", "yes"));
            byte[] incompressible = new byte[17 << 20];
            new Random(1).nextBytes(incompressible);
            String value = Ascii.string(incompressible);
            assertError("32 MB", client.call("MSET", "a", value, "b", value));
            assertEquals(0L, client.call("EXISTS", "a", "b"));
        }
    }

    @Test
    void requestsForReservedSlotsWaitAndThenAreRefused() {
        try (PlainNode node =
                new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft", "cross-slot-transactions", "yes"))) {
            WireClient monitor = node.connect();
            WireClient script = node.connect();
            WireClient single = node.connect();
            WireClient several = node.connect();
            monitor.call("MONITOR");
            script.send("EVAL", "while true do end", "2", "a", "b");
            monitor.read(); // the script has begun

            single.send("SET", "a", "1");
            several.send("MSET", "c", "1", "b", "1");

            assertError("TRYAGAIN Not all slots of this request were free within 4 seconds", several.readPatiently());
            assertError("TRYAGAIN", single.readPatiently());
            await().atMost(PATIENCE).until(() -> "OK".equals(single.call("SCRIPT", "KILL")));
            assertError("killed", script.read());
            assertEquals(0L, script.call("EXISTS", "a", "b", "c"));
        }
    }

    @Test
    void ofTwoNodesBothMustBeThere() throws StartException {
        try (LocalCluster two = LocalCluster.start(2, "commit-mode raft")) {
            write(two, "k", "committed").close();
            RondoServer left = two.primaryOf("k");
            two.nodes().stream().filter(node -> node != left).forEach(two::kill);

            assertInstanceOf(Err.class, ask(left, "SET", "k", "alone"));
            assertNotEquals("alone", readCopy(left, "k"));
            assertError("CLUSTERDOWN", ask(left, "KEYS", "*"));
            assertError("CLUSTERDOWN", ask(left, "SCAN", "0"));
        }
    }

    @Test
    void anAcknowledgedLibrarySurvivesACrash(@TempDir Path folder) throws StartException {
        RondoServerBuilder builder =
                RondoServer.builder().set("commit-mode", "raft").set("dir", folder.toString());
        try (RondoServer node = builder.start()) {
            assertEquals(
                    "l",
                    ask(
                            node,
                            "FUNCTION",
                            "LOAD",
                            "#!lua name=l\nredis.register_function('f', function() return 7 end)"));
            node.crash(0);
        }

        try (RondoServer node = builder.start()) {
            assertEquals(7L, ask(node, "FCALL", "f", "0"));
        }
    }

    @Test
    void anEmptiedNodeWithoutJoinReturnsToTheClusterThatCallsIt() throws StartException {
        try (LocalCluster three = LocalCluster.start(3, "commit-mode raft")) {
            write(three, "k", "kept").close();
            RondoServer lost = three.nodes().get(0);
            int port = lost.port();
            three.kill(lost);

            try (RondoServer empty = RondoServer.builder()
                    .lines(List.of("commit-mode raft", "leave-timeout 0", "port " + port))
                    .start()) {
                await().atMost(PATIENCE).until(() -> "kept".equals(readCopy(empty, "k")));
            }
        }
    }

    @Test
    void aNodeWithTheFolderOfAnotherClusterDoesNotJoin(@TempDir Path folder) throws StartException {
        RondoServerBuilder stray = RondoServer.builder().lines(List.of("commit-mode raft", "dir " + folder));
        stray.start().close();
        try (RondoServer other =
                RondoServer.builder().set("commit-mode", "raft").start()) {
            stray.set("join", "127.0.0.1:" + (other.port() + FreePorts.BUS_OFFSET));

            String message = assertThrows(StartException.class, stray::start).getMessage();
            assertTrue(message.contains("belongs to another Raft cluster"), message);
        }
    }

    @Test
    void emptiedNodesWaitForTheNodeThatHasTheData(@TempDir Path folder) throws Exception {
        List<Integer> ports = List.copyOf(FreePorts.take(3));
        String seeds = ports.stream()
                .map(port -> "localhost:" + (port + FreePorts.BUS_OFFSET))
                .collect(Collectors.joining(" "));
        RondoServerBuilder withData = RondoServer.builder()
                .lines(List.of("commit-mode raft", "leave-timeout 0", "port " + ports.get(0), "dir " + folder));
        try (RondoServer node = withData.start()) {
            assertEquals("OK", ask(node, "SET", "k", "kept"));
        }
        List<FutureTask<RondoServer>> empty = ports.stream()
                .skip(1)
                .map(port -> new FutureTask<>(() -> startNode(port, seeds)))
                .toList();
        empty.forEach(start -> new Thread(start).start());
        try {
            await().during(Duration.ofSeconds(4)).atMost(PATIENCE).until(() -> empty.stream()
                    .noneMatch(FutureTask::isDone));

            try (RondoServer first = withData.set("join", seeds).start();
                    RondoServer second = empty.get(0).get();
                    RondoServer third = empty.get(1).get()) {
                await().atMost(PATIENCE).until(() -> Stream.of(first, second, third)
                        .allMatch(node -> "kept".equals(readCopy(node, "k"))));
                Stream.of(first, second, third).forEach(node -> node.crash(0));
            }
        } finally {
            empty.forEach(start -> start.cancel(true));
        }
    }

    private static RondoServer startNode(int port, String seeds) throws StartException {
        return RondoServer.builder()
                .lines(List.of("commit-mode raft", "leave-timeout 0", "port " + port, "join " + seeds))
                .start();
    }
}
