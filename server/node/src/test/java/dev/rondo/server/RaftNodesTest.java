package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes with commit mode {@code raft}. */
@Tag("slow")
class RaftNodesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long HOUR_MS = 3_600_000;
    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "key" + i).toList();

    private static Object ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            return client.call(command);
        }
    }

    private static void assertAnyAnswers(Object expected, List<RondoServer> nodes, String... command) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(() -> nodes.stream()
                .anyMatch(node -> expected.equals(ask(node, command))));
    }

    @Test
    void aNodeWithAClockAnHourAheadReplacesAnotherOneAndNoKeyExpires() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, "commit-mode raft", "enable-admin-command yes", "leave-timeout 60")) {
            List<RondoServer> first = cluster.nodes();
            KEYS.forEach(key -> assertAnyAnswers("OK", first, "SET", key, "1", "EX", "600"));
            try (RondoServer ahead = RondoServer.builder()
                    .set("commit-mode", "raft")
                    .set("join", "127.0.0.1:" + (first.get(0).port() + FreePorts.BUS_OFFSET))
                    .with(TestHooks.NONE.withClock(() -> System.currentTimeMillis() + HOUR_MS))
                    .start()) {
                await().atMost(PATIENCE).until(() -> KEYS.stream().anyMatch(key -> "1".equals(ask(ahead, "GET", key))));
                assertEquals("OK", ask(first.get(0), "CLUSTER", "LEAVE"));
                assertEquals(0, first.get(0).awaitStop());
                cluster.kill(first.get(1)); // the groups have three other members now
                KEYS.forEach(key -> assertAnyAnswers("1", List.of(first.get(2), ahead), "GET", key));
            }
        }
    }

    @Test
    void commandsWithoutKeysNeedAMajorityToo() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3, "commit-mode raft")) {
            RondoServer last = cluster.nodes().get(2);
            for (long i = 0; i < 10; i++) {
                String code = "#!lua name=l\nredis.register_function('f', function() return " + i + " end)";
                assertEquals("l", ask(cluster.nodes().get(0), "FUNCTION", "LOAD", "REPLACE", code));
                assertEquals(i, ask(last, "FCALL", "f", "0"));
            }
            cluster.nodes().subList(0, 2).forEach(cluster::kill);
            assertTrue(ask(last, "FUNCTION", "FLUSH").toString().contains("UNCONFIRMED"));
            assertTrue(ask(last, "FLUSHALL").toString().contains("CLUSTERDOWN"));
            assertTrue(ask(last, "DBSIZE").toString().contains("CLUSTERDOWN"));
        }
    }

    /** A single node elects itself within a second. The other parts can take longer, for example after a long log. */
    @Test
    void theLogIsAppliedOnlyWhenTheNodeIsCompleteAndConfigured(@TempDir Path folder) throws Exception {
        RondoServerBuilder builder = RondoServer.builder()
                .set("commit-mode", "raft")
                .set("dir", folder.toString())
                .set("hash-max-listpack-entries", "1");
        try (RondoServer node = builder.start()) {
            assertAnyAnswers(2L, List.of(node), "HSET", "h", "a", "1", "b", "2");
        }
        AtomicBoolean hasApplied = new AtomicBoolean();
        TestHooks slow = TestHooks.NONE
                .withEffects(applier -> (slot, version, nowMs, command) -> {
                    hasApplied.set(true);
                    return applier.apply(slot, version, nowMs, command);
                })
                .withCommits(mode -> {
                    await().during(Duration.ofMillis(1500)).untilFalse(hasApplied);
                    return mode;
                });
        try (RondoServer node = builder.with(slow).start()) {
            assertAnyAnswers("hashtable", List.of(node), "OBJECT", "ENCODING", "h");
        }
    }

    /** Otherwise a leader with a slower clock could show it again. */
    @Test
    void aRequestOverSeveralSlotsDeletesAKeyThatItFindsExpired() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(1, "commit-mode raft", "cross-slot-transactions yes", "enable-debug-command yes")) {
            RondoServer node = cluster.nodes().get(0);
            assertEquals("OK", ask(node, "DEBUG", "SET-ACTIVE-EXPIRE", "0"));
            assertEquals("OK", ask(node, "SET", "a", "1", "PX", "1"));
            await().until(() -> ask(node, "EXISTS", "a", "b").equals(0L));
            await().until(() -> ask(node, "DBSIZE").equals(0L));
        }
    }
}
