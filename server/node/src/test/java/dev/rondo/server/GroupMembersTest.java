package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.command.Errors;
import dev.rondo.server.config.StartException;
import dev.rondo.server.file.Folders;
import dev.rondo.server.group.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may found and join a replicated server. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class GroupMembersTest {
    private static final String LIBRARY =
            "#!lua name=lib\nredis.register_function('read', function() redis.call('select', 3) return redis.call('get', 'k') end)";

    @TempDir
    private Path folder;

    @Test
    void aSingleServerBecomesAGroupThatOutlivesIt() throws Exception {
        try (RondoServer single = PlainNode.on(folder.resolve("node2"), "appendonly", "yes");
                WireClient client = WireClient.to(single.port())) {
            client.call("SELECT", "3");
            client.call("SET", "k", "in the snapshot");
            client.call("SAVE");
            client.call("SET", "k", "in the AOF");
            assertEquals("lib", client.call("FUNCTION", "LOAD", LIBRARY));
        }
        try (RestartingNodes nodes = new RestartingNodes(folder, "cluster-enabled no", "appendonly yes")) {
            Path backups = folder.resolve("backups");
            nodes.configure("backup-target " + backups);
            nodes.start(0, 1, 2);
            awaitThreeVoters(nodes);
            assertIsStandalone(nodes);
            eventually(() -> keysInBackups(backups).equals(List.of(1L)));
            assertStrangersAreRefused("127.0.0.1:" + (nodes.node(0).port() + FreePorts.BUS_OFFSET));
            assertEquals("OK", nodes.ask(0, "CONFIG", "SET", "maxmemory", "1")); // a full group takes a node too
            eventually(() -> nodes.ask(0, "SET", "more", "keys").toString().contains("OOM"));

            nodes.node(2).crash(0);
            Folders.delete(folder.resolve("node2"));
            nodes.start(2);
            awaitThreeVoters(nodes);
            try (WireClient replaced = WireClient.to(nodes.node(2).port())) {
                replaced.call("RONDO", "LOCAL");
                replaced.call("SELECT", "3");
                eventually(() -> "in the AOF".equals(replaced.call("GET", "k")));
                eventually(() -> List.of("maxmemory", "1").equals(replaced.call("CONFIG", "GET", "maxmemory")));
            }
            assertEquals("OK", nodes.ask(2, "CONFIG", "SET", "maxmemory", "0"));
            assertEquals("in the AOF", nodes.ask(2, "FCALL", "read", "0"));
            assertNoBackupHasAnUncommittedWrite(nodes);
            assertALoneNodeHidesItsCheckpoint(nodes);
        }
    }

    private static void assertNoBackupHasAnUncommittedWrite(RestartingNodes nodes) {
        List<RondoServer> all = IntStream.range(0, 3).mapToObj(nodes::node).toList();
        RondoServer primary =
                all.stream().filter(node -> node.group().isPrimary()).findAny().orElseThrow();
        try (WireClient client = WireClient.to(primary.port())) {
            client.call("RONDO", "LOCAL");
            all.stream().filter(node -> node != primary).forEach(node -> node.crash(0));
            client.call("SET", "uncommitted", "write");
            Object reply = client.call("RONDO", "SNAPSHOT", "TAKE");
            assertTrue(reply.toString().contains("TRYAGAIN"), reply.toString());
        }
    }

    private static void assertALoneNodeHidesItsCheckpoint(RestartingNodes nodes) {
        nodes.killAll();
        int replicaPort = PlainNode.freePort();
        nodes.configure("replica-port " + replicaPort);
        nodes.start(0);
        try (WireClient reader = WireClient.to(replicaPort)) {
            eventually(() -> reader.call("PING").equals("PONG"));
            reader.call("SELECT", "3");
            for (String read : List.of("GET k", "DBSIZE", "SCAN 0", "EVAL_RO return 0")) {
                assertEquals(new WireClient.Err(Errors.LOADING), reader.call(read.split(" ")), read);
            }
            nodes.configure("replica-port 0");
            nodes.start(1, 2);
            eventually(() -> "in the AOF".equals(reader.call("GET", "k")));
        }
    }

    private List<Long> keysInBackups(Path target) throws IOException {
        try (BackupStore store = BackupStore.open(target.toString(), folder)) {
            return StoredBackup.list(store, problem -> {}).stream()
                    .map(each -> each.manifest().keys())
                    .toList();
        }
    }

    private static void awaitThreeVoters(RestartingNodes nodes) {
        eventually(() -> IntStream.range(0, 3)
                .mapToObj(i -> nodes.node(i).group().members())
                .allMatch(all -> all.size() == 3 && all.stream().allMatch(GroupMember::isInSync)));
        nodes.awaitWhole(0, 1, 2);
    }

    private static void assertIsStandalone(RestartingNodes nodes) {
        String info = (String) nodes.ask(0, "INFO");
        assertTrue(
                info.lines().toList().containsAll(List.of("redis_mode:standalone", "cluster_enabled:0", "role:master")),
                info);
        assertEquals("standalone", ((Map<?, ?>) nodes.ask(0, "HELLO", "3")).get("mode"));
        assertEquals(new WireClient.Err(Errors.CLUSTER_DISABLED), nodes.ask(0, "CLUSTER", "SLOTS"));
        assertInstanceOf(WireClient.Err.class, nodes.ask(0, "CONFIG", "SET", "appendonly", "yes"));
        assertInstanceOf(WireClient.Err.class, nodes.ask(0, "CONFIG", "SET", "commit-mode", "replica"));
    }

    private void assertStrangersAreRefused(String seed) throws Exception {
        assertRefused("same cluster-enabled", "sharded", "cluster-enabled", "yes", "join", seed);
        assertRefused("its group has async", "stricter", "commit-mode", "replica", "join", seed);
        assertRefused("its group has 16", "smaller", "databases", "2", "join", seed);
        Path snapshot = Files.createDirectory(folder.resolve("filled")).resolve("dump.rdb");
        Files.copy(folder.resolve("node2/dump.rdb"), snapshot);
        assertRefused("its group exists already", "filled", "join", seed);
        try (RondoServer single = PlainNode.on(folder.resolve("filled"));
                WireClient client = WireClient.to(single.port())) {
            client.call("SELECT", "3");
            assertEquals("in the snapshot", client.call("GET", "k"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "replicated/log, no, '', data of a replicated server",
        "replicated/log, yes, '', data of a replicated server",
        "raft, no, 127.0.0.1:1, data of a sharded cluster",
        "appendonlydir, no, 127.0.0.1:1, add --appendonly yes"
    })
    void aFolderThatTheNodeWouldNotLoadIsRefused(String content, String sharded, String seed, String hint)
            throws IOException {
        Files.createDirectories(folder.resolve("node").resolve(content));
        assertRefused(hint, "node", "cluster-enabled", sharded, "join", seed);
    }

    private void assertRefused(String hint, String name, String... directives) {
        StartException refusal = assertThrows(StartException.class, () -> PlainNode.on(folder.resolve(name), directives)
                .close());
        assertTrue(refusal.getMessage().contains(hint), refusal.getMessage());
    }
}
