package dev.rondo.server.backup;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import dev.rondo.server.backup.store.BackupManifest;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.Progress;
import dev.rondo.server.backup.store.Retention;
import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.backup.store.Supplement;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.jvm.Sha256;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisDataException;

/** Backups of real nodes, with faults at chosen steps. */
@Timeout(180)
@Tag("slow")
class BackupTest {
    private static final int KEYS = 300;

    @TempDir
    Path folder;

    /** Runs before each step. */
    private interface Fault {
        void before(int port, SnapshotStep step) throws Exception;
    }

    private static SnapshotLink link(int port) throws IOException {
        return new RespLink(
                "127.0.0.1:" + port,
                () -> RespClient.connect(Sockets.system(), "127.0.0.1", port, RespLink.TIMEOUT_MS),
                List.of());
    }

    private static ClusterLinks links(int first, Fault fault) {
        return new ClusterLinks("127.0.0.1:" + first, address -> {
            int port = HostAndPort.from(address).getPort();
            SnapshotLink real = link(port);
            return new SnapshotLink() {
                @Override
                public byte[] call(SnapshotStep step, String argument) throws IOException {
                    try {
                        fault.before(port, step);
                    } catch (IOException e) {
                        throw e;
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                    return real.call(step, argument);
                }

                @Override
                public void close() {
                    real.close();
                }
            };
        });
    }

    private BackupStore store() throws IOException {
        return BackupStore.open("", folder);
    }

    private StoredBackup take(int port, String name, Fault fault) throws Exception {
        return new Backup(NodeRuntime.system(), links(port, fault), store(), name, Progress.NONE).take(Backup.TIMEOUT);
    }

    private StoredBackup take(int port, String name) throws Exception {
        return take(port, name, (node, step) -> {});
    }

    private static Set<String> keysOf(StoredBackup backup) throws IOException {
        Set<String> keys = new HashSet<>();
        backup.read(BuiltIns.TYPES, (key, value, expireAtMs) -> assertTrue(keys.add(Ascii.string(key))), Progress.NONE);
        return keys;
    }

    private static RondoServer plain() throws Exception {
        return RondoServer.builder().set("cluster-enabled", "no").start();
    }

    private static RedisClusterClient client(LocalCluster cluster) {
        return RedisClusterClient.builder()
                .nodes(Set.of(HostAndPort.from(cluster.address())))
                .clientConfig(
                        DefaultJedisClientConfig.builder().timeoutMillis(30_000).build())
                .build();
    }

    private static Jedis client(int port) {
        return new Jedis("127.0.0.1", port, 30_000);
    }

    private static void assertFails(String sentence, Executable action) {
        String said = assertThrows(IOException.class, action).getMessage();
        assertTrue(said.contains(sentence), said);
    }

    @Test
    void aBackupHasEveryKeyOnceAlthoughSlotsMoveAndItsFirstNodeDies() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                RedisClusterClient client = client(cluster)) {
            IntStream.range(0, KEYS).forEach(i -> client.set("key" + i, "value"));
            RondoServer first = cluster.nodes().get(0);
            StoredBackup moved = take(first.port(), "moved", (port, step) -> {
                if (step == SnapshotStep.TAKE && cluster.nodes().size() == 1) {
                    cluster.add();
                }
            });
            assertEquals(KEYS, keysOf(moved).size());
            assertTrue(moved.manifest().parts().size() > 1);

            StoredBackup failedOver = take(first.port(), "failed-over", (port, step) -> {
                if (step == SnapshotStep.READ && port == first.port()) {
                    cluster.kill(first);
                }
            });
            assertEquals(KEYS, keysOf(failedOver).size());
            assertEquals(
                    failedOver.manifest().parts().size() + Supplement.values().length + 1,
                    store().list("failed-over/").size());
        }
    }

    @Test
    void aTransactionThatCrossesTheCutMakesTheBackupBeginAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, "commit-mode raft", "cross-slot-transactions yes")) {
            int leader = cluster.primaryOf("a").port();

            try (SnapshotLink link = link(leader);
                    Jedis client = client(leader)) {
                String slot = Integer.toString(KeySlot.of(Ascii.bytes("a")));
                link.call(SnapshotStep.TAKE, slot);
                client.mset("a", "1", "b", "1");
                assertFails("has crossed the snapshot", () -> link.call(SnapshotStep.CONFIRM));

                AtomicBoolean isFirst = new AtomicBoolean(true);
                StoredBackup backup = take(leader, "cut", (port, step) -> {
                    if (step == SnapshotStep.CONFIRM && isFirst.getAndSet(false)) {
                        client.mset("{a}2", "1", "{b}2", "1"); // waits until the hold runs out
                    }
                });
                assertEquals(4, keysOf(backup).size());
            }
        }
    }

    @Test
    void aSlotIsNeverTakenInTheMiddleOfAScript() throws Exception {
        String script = "redis.call('SET', '{a}begun', 1) for i = 1, 2e7 do end redis.call('SET', '{a}ended', 1)"
                + " redis.call('SET', 'other slot', 1)";
        try (RondoServer node = RondoServer.builder().start();
                Jedis client = client(node.port());
                SnapshotLink link = link(node.port())) {
            CompletableFuture<Object> running = CompletableFuture.supplyAsync(() -> client.eval(script, 1, "a"));
            await().until(() ->
                    BackupSourceStatus.decode(link.call(SnapshotStep.STATUS)).keys() > 0);
            assertEquals(Set.of("{a}begun", "{a}ended", "other slot"), keysOf(take(node.port(), "whole")));
            running.get();
        }
    }

    @Test
    void aBackupThatFailsLeavesOnlyTheOlderOnes() throws Exception {
        try (RondoServer node = plain()) {
            StoredBackup older = take(node.port(), "older");
            assertFails("exists already", () -> take(node.port(), "older"));
            ClusterLinks broken = links(node.port(), (port, step) -> {
                if (step == SnapshotStep.READ) {
                    throw new UnavailableException("the node is gone");
                }
            });
            assertFails(
                    "without 16384 slots: the node is gone",
                    () -> new Backup(NodeRuntime.system(), broken, store(), "lost", Progress.NONE).take(Duration.ZERO));
            assertFails(
                    "No space left",
                    () -> new Backup(
                                    NodeRuntime.system(),
                                    links(node.port(), (port, step) -> {}),
                                    new FullDisk(store()),
                                    "full",
                                    Progress.NONE)
                            .take(Backup.TIMEOUT));

            assertEquals(List.of("older/"), store().list(""));
            assertEquals(Set.of(), keysOf(older));
        }
    }

    @Test
    void theSlowerOfTwoBackupsWithOneNameLeavesTheOtherWhole() throws Exception {
        try (RondoServer node = plain()) {
            CompletableFuture<StoredBackup> faster = new CompletableFuture<>();
            assertFails(
                    "can't be written",
                    () -> take(node.port(), "same", (port, step) -> {
                        if (step == SnapshotStep.TAKE) {
                            faster.complete(assertDoesNotThrow(() -> take(node.port(), "same")));
                        }
                    }));

            assertTrue(Ascii.string(faster.get().read(Supplement.USERS)).startsWith("user default on "));
        }
    }

    /** Has room for everything but the manifest. */
    private record FullDisk(BackupStore disk) implements BackupStore {
        @Override
        public Upload create(String path, long expectedBytes) throws IOException {
            if (path.endsWith(BackupManifest.FILE)) {
                throw new IOException("No space left on device");
            }
            return disk.create(path, expectedBytes);
        }

        @Override
        public List<String> list(String folder) throws IOException {
            return disk.list(folder);
        }

        @Override
        public InputStream read(String path) throws IOException {
            return disk.read(path);
        }

        @Override
        public void delete(String path) throws IOException {
            disk.delete(path);
        }

        @Override
        public String locate(String path) {
            return disk.locate(path);
        }
    }

    @Test
    void everyChangedOrMissingByteOfABackupIsFound() throws Exception {
        try (RondoServer node = plain();
                Jedis client = client(node.port())) {
            client.hset("hash", "field", "value");
            take(node.port(), "b");
        }
        Executable verify = () -> StoredBackup.open(store(), "b/").verify(BuiltIns.TYPES, Progress.NONE);
        assertEquals(List.of("manifest", "part-1.rdb", "settings.conf", "users.acl"), store().list("b/"));
        for (String name : store().list("b/")) {
            Path file = folder.resolve("b").resolve(name);
            byte[] good = Files.readAllBytes(file);
            for (int i = 0; i < good.length; i++) {
                byte[] changed = good.clone();
                changed[i] ^= 1;
                for (byte[] bad : List.of(changed, Arrays.copyOf(good, i), Arrays.copyOf(good, good.length + 1))) {
                    Files.delete(file);
                    Files.write(file, bad);
                    assertFails(file.toString(), verify);
                }
            }
            Files.delete(file);
            assertFails(name, verify);
            Files.write(file, good);
        }
        assertDoesNotThrow(verify);
    }

    @Test
    void onlyAFolderWithFilesOfABackupCountsAsAnIncompleteOne() throws IOException {
        for (String file :
                List.of("lost+found/part-1.rdb", "notes/todo.txt", "etc/users.acl", "killed/part-1.rdb.7.tmp")) {
            Files.createDirectories(folder.resolve(file).getParent());
            Files.createFile(folder.resolve(file));
        }
        List<String> problems = new ArrayList<>();

        assertEquals(List.of(), StoredBackup.list(store(), problems::add));
        assertEquals(List.of(folder.resolve("killed") + " is not a complete backup: it has no manifest"), problems);
    }

    @Test
    void aManifestHasEverySlotExactlyOnce() throws IOException {
        BackupManifest.Part low = new BackupManifest.Part("part-1.rdb", 0, 0, "0", SlotRanges.parse("0-99"));
        for (String rest : List.of("99-16383", "101-16383", "99-16382")) {
            BackupManifest.Part high = new BackupManifest.Part("part-2.rdb", 0, 0, "0", SlotRanges.parse(rest));
            assertThrows(
                    IllegalArgumentException.class,
                    () -> new BackupManifest(Instant.EPOCH, List.of(low, high), List.of()));
        }
    }

    @Test
    void retentionSparesManualBackupsAndEmptyOnesDisplaceNoData() throws Exception {
        Retention retention = new Retention(store(), "a1");
        IntFunction<String> name = day -> retention.scheduledName(Instant.EPOCH.plus(Duration.ofDays(day)));
        try (RondoServer node = plain();
                Jedis client = client(node.port())) {
            client.set("a", "1");
            take(node.port(), "manual");
            take(node.port(), name.apply(1));
            take(node.port(), name.apply(2));
            client.flushAll();
            take(node.port(), name.apply(3));
            take(node.port(), name.apply(4));
        }
        for (String incomplete : List.of("foreign", name.apply(0), name.apply(5))) {
            Files.createFile(Files.createDirectory(folder.resolve(incomplete)).resolve("part-1.rdb"));
        }

        retention.apply(1, Instant.EPOCH.plus(Duration.ofDays(5)));

        assertEquals(
                List.of("foreign/", "manual/", name.apply(2) + "/", name.apply(4) + "/", name.apply(5) + "/"),
                store().list(""));
    }

    @Test
    void retentionNeitherCountsNorDeletesWhatAnotherClusterOrNoClusterOwns() throws Exception {
        Instant now = Instant.EPOCH.plus(Duration.ofDays(5));
        Retention other = new Retention(store(), "a1b");
        try (RondoServer node = plain()) {
            take(node.port(), other.scheduledName(now.minusSeconds(2)));
            take(node.port(), other.scheduledName(now.minusSeconds(1)));
            take(node.port(), "scheduled-19700102T000000.000Z");
            take(node.port(), "scheduled-19700103T000000.000Z");
        }
        for (String incomplete : List.of(other.scheduledName(Instant.EPOCH), "scheduled-19700101T000000.000Z")) {
            Files.createFile(Files.createDirectory(folder.resolve(incomplete)).resolve("part-1.rdb"));
        }
        List<String> before = store().list("");
        Retention retention = new Retention(store(), "a1");

        retention.apply(1, now);

        assertEquals(before, store().list(""));
        assertTrue(retention.newest(now).isEmpty());
    }

    @Test
    void retentionIgnoresWrongDatesAndLinks() throws Exception {
        Retention retention = new Retention(store(), "a1");
        Instant now = Instant.parse("2020-01-01T00:00:00Z");
        try (RondoServer node = plain()) {
            take(node.port(), "manual");
            take(node.port(), "scheduled-20191399T000000.000Z-a1");
            take(node.port(), retention.scheduledName(now));
            take(node.port(), retention.scheduledName(now.plusSeconds(1)));
        }
        Files.createSymbolicLink(folder.resolve(retention.scheduledName(Instant.EPOCH)), folder.resolve("manual"));

        retention.apply(1, now);

        assertEquals(4, StoredBackup.list(store(), problem -> {}).size());
        assertEquals(now, retention.newest(now).orElseThrow());
        assertFails("is not a regular file", () -> store().read("manual"));
    }

    @Test
    void aClientCannotHideAScheduleThatFails() throws Exception {
        int port = FreePorts.takeOne();
        Files.createFile(folder.resolve("backup-id")); // a new server would refuse the target
        try (RondoServer node = RondoServer.builder()
                        .set("cluster-enabled", "no")
                        .set("dir", folder.toString())
                        .set("metrics-port", Integer.toString(port))
                        .set(
                                "backup-target",
                                Files.createFile(folder.resolve("file")).toString())
                        .start();
                SnapshotLink link = link(node.port())) {
            link.call(SnapshotStep.DONE, "0");
            assertEquals("+Inf", age(port));
        }
    }

    @Test
    void theScheduleNeedsNoPasswordAndOutlivesItsNode() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                1, "requirepass secret", "backup-target " + folder, "backup-interval 1", "backup-keep 2")) {
            RondoServer coordinator = cluster.nodes().get(0);
            try (Jedis client = client(coordinator.port())) {
                client.auth("secret");
                client.mset("a", "1");
                client.mset("b", "1");
                for (String directive : List.of("backup-target", "backup-interval", "backup-keep")) {
                    assertThrows(JedisDataException.class, () -> client.configSet(directive, "1"));
                }
            }
            assertFails("NOAUTH", () -> take(coordinator.port(), "stranger"));
            cluster.add();
            List<Jedis> readers = takeAllSessions(cluster.nodes().get(1).port());
            Instant crowded = Instant.now();
            await().atMost(Backup.TIMEOUT)
                    .until(() -> withKeys().stream()
                            .anyMatch(each ->
                                    each.parts().size() == 2 && each.time().isAfter(crowded)));
            readers.forEach(Jedis::close);
            cluster.kill(coordinator);
            Instant killed = Instant.now();
            await().atMost(Backup.TIMEOUT)
                    .until(
                            this::withKeys,
                            all -> all.size() == 2 && all.get(0).time().isAfter(killed));
        }
    }

    private static List<Jedis> takeAllSessions(int port) {
        List<Jedis> readers = IntStream.range(0, 8).mapToObj(i -> client(port)).toList();
        for (Jedis reader : readers) {
            reader.auth("secret");
            await().atMost(Backup.TIMEOUT)
                    .ignoreException(JedisDataException.class) // the schedule may have the last session for a moment
                    .until(() -> reader.sendCommand(() -> Ascii.bytes("RONDO"), "SNAPSHOT", "STATUS") != null);
        }
        return readers;
    }

    private List<BackupManifest> withKeys() throws IOException {
        return StoredBackup.list(store(), problem -> {}).stream()
                .map(StoredBackup::manifest)
                .filter(each -> each.keys() == 2)
                .toList();
    }

    @Test
    void theMetricShowsTheAgeOfTheNewestBackup() throws Exception {
        int port = FreePorts.takeOne();
        try (RondoServer node = RondoServer.builder()
                        .set("cluster-enabled", "no")
                        .set("metrics-port", Integer.toString(port))
                        .start();
                ClusterLinks links = links(node.port(), (any, step) -> {})) {
            assertEquals("+Inf", age(port));
            Backup.announce(
                    NodeRuntime.system(),
                    links,
                    new BackupManifest(
                            Instant.now().minusSeconds(3600),
                            take(node.port(), "b").manifest().parts(),
                            List.of()));
            await().until(() -> !age(port).equals("+Inf"));
            assertEquals(3600, Double.parseDouble(age(port)), 180);
        }
    }

    private static String age(int port) throws IOException {
        try (InputStream page =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return Ascii.string(page.readAllBytes()).replaceFirst("(?s).*\nrondo_backup_age_seconds (\\S+).*", "$1");
        }
    }

    @Test
    void aBackupHasNoSecretInClearAndOnlyItsOwnerReadsIt() throws Exception {
        String secret = "a-secret-that-nobody-may-see";
        Config config = new Config();
        for (Directive<?> directive : Config.directives()) {
            if (directive.isSecret()) {
                config.set(directive.name(), secret);
            }
        }
        assertFalse(Ascii.string(SettingsFile.encode(config)).contains(secret));

        try (RondoServer node = plain();
                Jedis client = client(node.port())) {
            client.configSet("masterauth", secret);
            client.aclSetUser("alice", "on", ">" + secret);
            String users = Ascii.string(take(node.port(), "b").read(Supplement.USERS));
            assertTrue(users.contains(HexFormat.of().formatHex(Sha256.of(Ascii.bytes(secret)))), users);
        }
        for (String name : store().list("b/")) {
            Path file = folder.resolve("b").resolve(name);
            assertFalse(Ascii.string(Files.readAllBytes(file)).contains(secret), name);
            assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), name);
        }
    }

    @Test
    void aNodeStartsWithTheUsersAndSettingsFilesOfABackup() throws Exception {
        try (RondoServer node = plain();
                Jedis client = client(node.port())) {
            client.aclSetUser("alice", "on", ">secret", "~app:*", "+get");
            client.configSet("client-output-buffer-limit", "normal 1mb 2mb 3");
            take(node.port(), "b");
            try (RondoServer other = RondoServer.builder()
                            .file(folder.resolve("b/settings.conf"))
                            .set("cluster-enabled", "no")
                            .set("aclfile", folder.resolve("b/users.acl").toString())
                            .start();
                    Jedis second = client(other.port())) {
                assertEquals(client.aclList(), second.aclList());
                assertEquals(client.configGet("client-*"), second.configGet("client-*"));
            }
        }
    }

    @Test
    void settingsOfABackupCannotSetASecretOrASchedule() {
        for (String line : List.of("requirepass x", "masterauth x", "backup-target /x", "dbfilename x", "novel x")) {
            assertFails("is no cluster setting", () -> SettingsFile.decode(Ascii.bytes(line)));
        }
        assertFails("timeout is invalid", () -> SettingsFile.decode(Ascii.bytes("timeout soon")));
        assertFails("not a name and a value", () -> SettingsFile.decode(Ascii.bytes("timeout")));
    }

    @Test
    void aFaultNeverLeavesABackupWithoutItsUsers() throws Exception {
        try (RondoServer node = plain()) {
            AtomicBoolean isFirst = new AtomicBoolean(true);
            StoredBackup backup = take(node.port(), "b", (port, step) -> {
                if (step == SnapshotStep.USERS && isFirst.getAndSet(false)) {
                    throw new UnavailableException("the link is broken");
                }
            });
            assertTrue(Ascii.string(backup.read(Supplement.USERS)).startsWith("user default on "));
        }
    }

    @Test
    void aRenamedCommandKeepsItsContentsOutOfAClientsBackup() throws Exception {
        try (RondoServer node = RondoServer.builder()
                .set("cluster-enabled", "no")
                .set("rename-command", "acl hidden")
                .start()) {
            BackupManifest manifest = take(node.port(), "b").manifest();
            assertFalse(manifest.has(Supplement.USERS));
            assertTrue(manifest.has(Supplement.SETTINGS));
        }
    }

    @Test
    void aUserWhoMayNotReadAllKeysGetsNoSnapshot() throws Exception {
        try (RondoServer node = plain();
                Jedis client = client(node.port())) {
            client.aclSetUser("default", "resetkeys", "~own:*");
            assertFails("NOPERM", () -> take(node.port(), "denied"));
            client.aclSetUser("default", "resetkeys", "%R~*", "-@all", "+rondo|snapshot");
            assertEquals(Set.of(), keysOf(take(node.port(), "allowed")));
        }
    }
}
