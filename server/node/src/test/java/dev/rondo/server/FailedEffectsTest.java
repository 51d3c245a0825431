package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.toy.TapeType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an effect costs that fails in an AOF or in a replication stream. */
@UnexplainedRepairs.Expected
class FailedEffectsTest {
    private static final TestHooks WITH_TAPES = TestHooks.NONE.withType(TapeType.TAPE);

    @TempDir
    Path folder;

    private PlainNode start(boolean isSharded) {
        String[] directives = {"dir", folder.toString(), "appendonly", "yes", "cluster-databases", "2"};
        return PlainNode.with(WITH_TAPES, isSharded ? PlainNode.clusterOfOne(directives) : directives);
    }

    private static void run(WireClient client, String commands) {
        for (String command : commands.split("; ")) {
            assertFalse(client.call(command.split(" ")) instanceof WireClient.Err, command);
        }
    }

    private static Set<?> keys(WireClient client) {
        return Set.copyOf((List<?>) client.call("KEYS", "*"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAofLosesOnlyTheKeysThatDependOnTheEffectAndOnlyOnce(boolean isSharded) {
        try (PlainNode node = start(isSharded)) {
            WireClient client = node.connect();
            run(client, "SET {t}other 1; TAPE.THROW {t}bad 1; TAPE.ADD {t}bad 2; COPY {t}bad {t}other DB 1");
            run(client, "TAPE.THROW {t}set 1; SET {t}set 1; TAPE.THROW {t}new 1; DEL {t}new; TAPE.ADD {t}new 5");
            run(client, "INCR {t}other");
        }
        try (CapturedLog log = new CapturedLog();
                PlainNode node = start(isSharded)) {
            WireClient client = node.connect();
            assertEquals(Set.of("{t}other", "{t}set", "{t}new"), keys(client));
            assertEquals("2", client.call("GET", "{t}other"));
            assertEquals(5L, client.call("TAPE.SUM", "{t}new"));
            assertEquals(2, GatewayCluster.figure(node, "aof_last_load_keys_lost"));
            assertTrue(log.lines().toString().contains("The key \"{t}bad\" of database 0 is not loaded"));
            assertTrue(log.lines().toString().contains("The key \"{t}other\" of database 1 is not loaded"));
            run(client, "TAPE.ADD {t}bad 7");
        }
        try (PlainNode node = start(isSharded)) {
            assertEquals(7L, node.connect().call("TAPE.SUM", "{t}bad"));
            assertEquals(0, GatewayCluster.figure(node, "aof_last_load_keys_lost"));
        }
    }

    @Test
    void lostKeysFollowSwapsAndEndWithFlushes() {
        try (PlainNode node = start(false)) {
            WireClient client = node.connect();
            run(client, "TAPE.THROW a 1; FLUSHALL; TAPE.THROW b 1; FLUSHDB; TAPE.THROW c 1; SWAPDB 0 1");
            run(client, "TAPE.ADD c 1; SELECT 1; TAPE.ADD a 1; TAPE.ADD b 1; TAPE.ADD c 1");
        }
        try (PlainNode node = start(false)) {
            WireClient client = node.connect();
            assertEquals(Set.of("c"), keys(client));
            run(client, "SELECT 1");
            assertEquals(Set.of("a", "b"), keys(client));
        }
    }

    @Test
    void anErrorInAnAofOfRedisIsIgnoredAsInRedis() throws IOException {
        Path file = Files.createFile(folder.resolve("appendonly.aof"));
        for (String command : List.of("SET k text", "INCR k", "APPEND k s", "TAPE.THROW bad 1")) {
            Files.write(file, WireClient.request(command.split(" ")), StandardOpenOption.APPEND);
        }
        try (PlainNode node = start(false)) {
            assertEquals("texts", node.connect().call("GET", "k"));
            assertEquals(Set.of("k"), keys(node.connect()));
        }
    }

    @Test
    void tooFewDatabasesStopTheStartAndCostNoKey() {
        try (PlainNode node = start(false)) {
            run(node.connect(), "SET k v; MOVE k 1");
        }
        Exception refusal =
                assertThrows(Exception.class, () -> PlainNode.on(folder, "appendonly", "yes", "databases", "1"));
        assertTrue(refusal.getMessage().contains("allows only 1 databases"), refusal::getMessage);
    }

    @Test
    @Tag("slow")
    void aReplicaSyncsTheSlotOnceAndItsAofLaterRepairsThatOfThePrimary() {
        try (RestartingNodes nodes = new RestartingNodes(folder, "appendonly yes", "appendfsync always")) {
            nodes.hooks = WITH_TAPES;
            nodes.seedCount = 2;
            nodes.start(0, 1);
            nodes.awaitWhole(0, 1);
            nodes.route(0, "TAPE.ADD", "k", "1");
            int replica = nodes.ask(0, "EXISTS", "k") instanceof Long ? 1 : 0;
            awaitSum(nodes, replica, 1);

            nodes.route(0, "TAPE.THROW", "k", "2");

            awaitSum(nodes, replica, 3);
            eventually(() -> nodes.ask(replica, "INFO", "persistence")
                            .toString()
                            .contains("aof_rewrites:1")
                    && nodes.ask(replica, "INFO", "persistence").toString().contains("aof_rewrite_in_progress:0"));
            nodes.route(0, "TAPE.ADD", "k", "4");
            awaitSum(nodes, replica, 7);
            eventually(
                    () -> nodes.ask(replica, "INFO", "persistence").toString().contains("aof_buffer_length:0"));
            assertTrue(nodes.ask(replica, "INFO", "all").toString().contains("cluster_failed_effects:1\r"));

            nodes.killAll();
            nodes.start(0, 1);

            awaitSum(nodes, 0, 7);
            awaitSum(nodes, 1, 7);
        }
    }

    private static void awaitSum(RestartingNodes nodes, int number, long sum) {
        try (WireClient client = WireClient.to(nodes.node(number).port())) {
            client.call("READONLY");
            eventually(() -> Long.valueOf(sum).equals(client.call("TAPE.SUM", "k")));
        }
    }
}
