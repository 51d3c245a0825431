package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.RestartingNodes.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.backup.Backup;
import dev.rondo.server.backup.ClusterLinks;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.group.GroupMember;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.toy.TapeType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.HostAndPort;

/** Types that use only the seam work everywhere: those of the modules, and the one in the folder {@code toy}. */
class NewTypeTest {
    private static final TestHooks WITH_TAPES = TestHooks.NONE.withType(TapeType.TAPE);

    /** Enough numbers for a snapshot to freeze the value, and for a full sync to send it in pieces. */
    private static final int LARGE = 40_000;

    @TempDir
    Path folder;

    private final Map<String, Long> sums = new HashMap<>();
    private final ModuleSamples samples = new ModuleSamples();

    private List<String> keys() {
        return Stream.concat(sums.keySet().stream(), ModuleSamples.KEYS.stream())
                .toList();
    }

    /** Changes the samples, and appends to one large and some small tapes. One stays empty. */
    private void write(WireClient client) {
        samples.write(client);
        for (int i = 0; i < 20; i++) {
            String key = "tape" + i;
            long count = i == 1 ? LARGE : i;
            Stream<String> numbers = LongStream.rangeClosed(1, count).mapToObj(Long::toString);
            assertEquals(
                    "OK",
                    client.call(
                            Stream.concat(Stream.of("TAPE.ADD", key), numbers).toArray(String[]::new)));
            sums.merge(key, count * (count + 1) / 2, Long::sum);
        }
    }

    private void check(WireClient client) {
        samples.check(client);
        sums.forEach((key, sum) -> {
            assertEquals("tape", client.call("TYPE", key), key);
            assertEquals(sum, client.call("TAPE.SUM", key), key);
        });
    }

    private PlainNode plainNode(String appendOnly) {
        return PlainNode.with(
                WITH_TAPES, "dir", folder.toString(), "appendonly", appendOnly, "enable-debug-command", "yes");
    }

    @Test
    void commandsOnAnyKeyKnowTheType() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            client.call("TAPE.ADD", "a", "1", "2");
            client.call("SET", "string", "1");
            assertEquals(List.of("0", List.of("a")), client.call("SCAN", "0", "TYPE", "tape", "COUNT", "20000"));
            assertEquals("raw", client.call("OBJECT", "ENCODING", "a"));
            assertTrue((Long) client.call("MEMORY", "USAGE", "a") > 120);
            assertTrue(client.call("COMMAND", "DOCS", "tape.sum").toString().contains("Returns the sum"));
            expectError("WRONGTYPE", client.call("GET", "a"));
            expectError("WRONGTYPE", client.call("SORT", "a"));
            expectError("WRONGTYPE", client.call("TAPE.SUM", "string"));

            Object digest = client.call("DEBUG", "DIGEST-VALUE", "a");
            assertEquals("OK", client.call("RESTORE", "restored", "0", (String) client.call("DUMP", "a")));
            assertEquals(1L, client.call("COPY", "a", "copied"));
            client.call("TAPE.ADD", "a", "3");
            assertEquals("OK", client.call("DEBUG", "RELOAD"));
            assertEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "restored"));
            assertEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "copied"));
            assertNotEquals(digest, client.call("DEBUG", "DIGEST-VALUE", "a"));
        }
    }

    @Test
    void aSnapshotKeepsTheValuesAndAlsoOneOfSizeZero() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            write(client);
            assertEquals("OK", client.call("SAVE"));
        }
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            check(client);
        }
    }

    @Test
    void anEmptyCollectionOfAnOldFileIsSkippedWithAWarning() throws IOException {
        // version 4, which has no checksum; a set with the key "s" and no members; the end
        Files.writeString(folder.resolve("dump.rdb"), "REDIS0004" + "\2\1s\0" + "\377", ISO_8859_1);
        try (CapturedLog log = new CapturedLog();
                PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            assertEquals(0L, client.call("DBSIZE"));
            assertTrue(log.lines().contains("Keys of an RDB file that were skipped because they are empty: 1"));
        }
    }

    @Test
    void anAofKeepsTheWritesBeforeAndAfterARewrite() {
        try (PlainNode node = plainNode("yes");
                WireClient client = node.connect()) {
            write(client);
            assertEquals("Background append only file rewriting started", client.call("BGREWRITEAOF"));
            eventually(() -> GatewayCluster.figure(node, "aof_rewrite_in_progress") == 0);
            write(client);
        }
        try (PlainNode node = plainNode("yes");
                WireClient client = node.connect()) {
            check(client);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    @Tag("slow")
    void aClusterMovesSavesAndReplicatesTheValuesBehindItsGateway(String mode) throws Exception {
        boolean isRaft = mode.equals("raft");
        int gateway = PlainNode.freePort();
        try (RestartingNodes nodes = new RestartingNodes(
                folder,
                "commit-mode " + mode,
                "replicas 2",
                "appendonly " + (isRaft ? "no" : "yes"),
                "appendfsync always",
                "enable-debug-command yes")) {
            nodes.hooks = WITH_TAPES;
            nodes.gatewayPort = gateway;
            nodes.seedCount = 2;
            nodes.start(0, 1);
            nodes.seedCount = 3;
            nodes.awaitWhole(0, 1);
            through(gateway, this::write);
            Set<Object> digests = new HashSet<>();
            eventually(
                    () -> { // a node shows only the keys that it serves, and leaders may still change
                        digests.addAll(digests(nodes, 0, 1));
                        return digests.size() >= keys().size();
                    });
            assertEquals(keys().size(), digests.size());
            if (isRaft) { // a long log causes a checkpoint
                through(gateway, client -> assertEquals("OK", client.call("SET", "{tape1}pad", "x".repeat(9 << 20))));
            } else {
                nodes.awaitKey(0, "tape1");
                nodes.ask(0, "BGREWRITEAOF");
            }
            eventually(() -> hasLargeRdbFile(isRaft ? "node0/raft/checkpoints" : "node0/appendonlydir"));

            nodes.start(2);
            nodes.awaitWhole(0, 1, 2);
            eventually(() -> nodes.ask(2, "DBSIZE") instanceof Long keys && keys > 0);
            through(gateway, this::check);
            assertTrue(isRaft || sentInPieces(nodes, 0) || sentInPieces(nodes, 1));
            checkBackupOf(nodes.node(0));

            nodes.killAll();
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            through(gateway, this::check);
            eventually(() -> digests.equals(digests(nodes, 0, 1, 2))); // slots may still change their primaries

            through(gateway, this::write);
            nodes.node(1).crash(60_000); // the replicas still get the last writes
            keys().forEach(key -> eventually(() -> isServed(nodes, key)));
            through(gateway, this::check);
        }
    }

    @Test
    void aReplicatedServerKeepsTheValuesWhenItsPrimaryDies() throws Exception {
        try (RestartingNodes nodes = new RestartingNodes(folder, "cluster-enabled no", "commit-mode raft")) {
            nodes.hooks = WITH_TAPES;
            nodes.start(0, 1, 2);
            List<RondoServer> all = Stream.of(0, 1, 2).map(nodes::node).toList();
            eventually(() -> all.stream()
                    .allMatch(node -> node.group().members().stream()
                                    .filter(GroupMember::isInSync)
                                    .count()
                            == 3));
            through(nodes.node(0).port(), this::write);
            RondoServer old = awaitPrimary(all);
            old.crash(0);
            RondoServer next =
                    awaitPrimary(all.stream().filter(node -> node != old).toList());
            through(next.port(), this::check);
            checkBackupOf(next);
        }
    }

    private static RondoServer awaitPrimary(List<RondoServer> nodes) {
        List<RondoServer> found = new ArrayList<>();
        eventually(() -> found.addAll(
                nodes.stream().filter(node -> node.group().isPrimary()).toList()));
        return found.get(0);
    }

    @Test
    void valuesCountForMaxmemoryAndAreEvicted() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            for (String key : ModuleSamples.KEYS) {
                client.call("CONFIG", "SET", "maxmemory", "0", "maxmemory-policy", "noeviction");
                long before = GatewayCluster.figure(node, "used_memory_dataset");
                client.call(ModuleSamples.creation(key));
                long encodedBytes = ((String) client.call("DUMP", key)).length();
                assertTrue(GatewayCluster.figure(node, "used_memory_dataset") > before + encodedBytes, key);
                client.call("CONFIG", "SET", "maxmemory", "1");
                expectError("OOM", client.call(ModuleSamples.creation(key)));
                client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
                client.call("SET", "another", "key");
                eventually(() -> client.call("EXISTS", key).equals(0L));
            }
        }
    }

    @Test
    void clientsFindTheModule() {
        try (PlainNode node = plainNode("no");
                WireClient client = node.connect()) {
            List<?> modules = (List<?>) client.call("MODULE", "LIST");
            assertTrue(modules.contains(List.of("name", "tapes", "ver", 1L, "path", "", "args", List.of())));
            assertTrue(((List<?>) client.call("HELLO")).contains(modules));
            assertTrue(client.call("INFO", "modules").toString().contains("module:name=tapes,ver=1,"));
            assertEquals(
                    List.of("tape.add", "tape.sum", "tape.throw", "tape.differ", "tape.misname", "tape.abort"),
                    client.call("COMMAND", "LIST", "FILTERBY", "MODULE", "tapes"));
        }
    }

    /** Takes a backup, and restores it into a single server. */
    private void checkBackupOf(RondoServer first) throws Exception {
        SnapshotLink.Opener opener = address -> new RespLink(
                address,
                () -> RespClient.connect("127.0.0.1", HostAndPort.from(address).getPort(), RespLink.TIMEOUT_MS),
                List.of());
        try (ClusterLinks links = new ClusterLinks("127.0.0.1:" + first.port(), opener);
                BackupStore store = BackupStore.open("", folder);
                PlainNode target = PlainNode.with(WITH_TAPES);
                WireClient client = target.connect()) {
            RdbFileReader.Visitor restore = (key, value, expireAtMs) -> assertEquals(
                    "OK", client.call("RESTORE", Ascii.string(key), "0", Ascii.string(DumpPayload.of(value))));
            new Backup(links, store, "backup", Progress.NONE)
                    .take(Backup.PATIENCE)
                    .read(new DataTypes(WITH_TAPES.types()), restore, Progress.NONE);
            check(client);
        }
    }

    private boolean hasLargeRdbFile(String path) {
        return Stream.of(folder.resolve(path).toFile().listFiles())
                .anyMatch(file -> file.getName().endsWith(".rdb") && file.length() > LARGE);
    }

    private static void through(int port, Consumer<WireClient> action) {
        try (WireClient client = WireClient.to(port)) {
            action.accept(client);
        }
    }

    private static boolean isServed(RestartingNodes nodes, String key) {
        return nodes.ask(0, "EXISTS", key) instanceof Long || nodes.ask(2, "EXISTS", key) instanceof Long;
    }

    private static boolean sentInPieces(RestartingNodes nodes, int number) {
        return nodes.ask(number, "INFO", "all").toString().matches("(?s).*sync_large_values:[1-9].*");
    }

    /** The digests of all values. A node answers with zeros for the keys that it does not serve. */
    private Set<Object> digests(RestartingNodes nodes, int... numbers) {
        String[] command = Stream.concat(Stream.of("DEBUG", "DIGEST-VALUE"), keys().stream())
                .toArray(String[]::new);
        Set<Object> digests = new HashSet<>();
        for (int number : numbers) {
            if (nodes.ask(number, command) instanceof List<?> reply) {
                digests.addAll(reply);
            }
        }
        digests.remove("0".repeat(40));
        return digests;
    }
}
