package dev.rondo.compat.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.LocalCluster;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.UnifiedJedis;

/** Backups as operators use them: the manual, the tools of Redis, S3, and restores that must not happen. */
class BackupIT {
    private static final String LIBRARY = "#!lua name=lib\nredis.register_function('answer', function() return 42 end)";

    @TempDir
    Path folder;

    private static LocalCluster plain(String... directives) throws Exception {
        return LocalCluster.start(
                1,
                Stream.concat(Stream.of("cluster-enabled no"), Stream.of(directives))
                        .toArray(String[]::new));
    }

    private static UnifiedJedis connect(LocalCluster cluster) {
        return BusyBank.connect(cluster.nodes().get(0).port());
    }

    /** Writes values of 100 KB that can't be compressed. */
    private static void fill(UnifiedJedis client, int keys) {
        Random random = new Random(1);
        byte[] value = new byte[100_000];
        for (int i = 0; i < keys; i++) {
            random.nextBytes(value);
            client.set(("key" + i).getBytes(StandardCharsets.UTF_8), value);
        }
    }

    private ManualPage page(String name, String address) throws IOException {
        return new ManualPage("operating/" + name, folder)
                .replacing("10.0.0.1:6379", address)
                .replacing("/mnt/backups", folder.resolve("backups"));
    }

    @Test
    void theManualBringsTheKeysBack() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                UnifiedJedis client = connect(cluster)) {
            client.set("lost", "old");
            client.set("rewritten", "old");
            client.expireAt("lost", 4_000_000_000L);
            client.functionLoad(LIBRARY);
            ManualPage backup = page("backup.md", cluster.address());
            assertTrue(backup.run("Take a backup").contains("100% of 2 keys"));
            client.flushAll();
            client.functionFlush();
            backup.run("Restore");
            assertEquals(4_000_000_000L, client.expireTime("lost"));
            assertEquals(42L, client.fcall("answer", List.of("a"), List.of()));

            client.flushAll();
            client.set("rewritten", "new");
            ManualPage accident = page("accidental-flushall.md", cluster.address())
                    .replacing("scheduled-20270301T020000.000Z-85862cf77e170b48", "before-upgrade");
            assertTrue(accident.run("Find the last good backup").contains(" 2 keys"));
            accident.run("Bring the keys back");
            assertEquals(List.of("old", "new"), List.of(client.get("lost"), client.get("rewritten")));
        }
    }

    @Test
    void aBackupOfAClusterHasAllDatabases() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                UnifiedJedis client = connect(cluster)) {
            client.eval("for n = 0, 2 do redis.call('SELECT', n) redis.call('SET', KEYS[1], n) end", 1, "key");
            BackupTool.run("backup", folder, "--name", "all", "--from", cluster.address())
                    .succeeds();
            client.flushAll();
            BackupTool.run("restore", folder, "--to", cluster.address()).succeeds();
            for (String database : List.of("0", "1", "2")) {
                String read = "redis.call('SELECT', ARGV[1]) return redis.call('GET', KEYS[1])";
                assertEquals(database, client.eval(read, 1, "key", database));
            }
        }
    }

    @Test
    void redisServerOpensTheSlotsOfANodeFromBgsaveRedisCliAndABackup() throws Exception {
        try (RondoCluster cluster = RondoCluster.shared();
                UnifiedJedis client = BusyBank.connect(cluster.anyNode().port())) {
            fill(client, 100);
            ServerProcess node = cluster.primaryOf("key0");
            page("backup.md", "").replacing("-h 10.0.0.1", "-p " + node.port()).run("One node");
            Path saved =
                    Path.of(node.ask("CONFIG", "GET", "dir").asList().get(1).asText(), "dump.rdb");
            await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(saved));
            assertEquals(node.ask("DBSIZE").asLong(), keysForRedis(saved));
            assertEquals(node.ask("DBSIZE").asLong(), keysForRedis(folder.resolve("node.rdb")));
            assertTrue(node.ask("SYNC").isError(), "a replica would get no changes");

            BackupTool.run("backup", folder, "--name", "b", "--from", "127.0.0.1:" + node.port())
                    .succeeds();
            try (Stream<Path> files = Files.list(folder.resolve("b"))) {
                assertEquals(
                        100,
                        files.filter(file -> file.toString().endsWith(".rdb"))
                                .mapToLong(BackupIT::keysForRedis)
                                .sum());
            }

            StartException refusal = assertThrows(
                    StartException.class,
                    () -> LocalCluster.start(1, "dir " + folder, "dbfilename node.rdb")
                            .close());
            assertTrue(refusal.getMessage().contains("rondo import"), "a new node does not start empty beside it");
        }
    }

    private static long keysForRedis(Path file) {
        try (ServerProcess redis = RedisServers.plain(
                "--dir",
                file.getParent().toString(),
                "--dbfilename",
                file.getFileName().toString())) {
            return redis.ask("DBSIZE").asLong();
        }
    }

    @Test
    void aRestoreThatCannotSucceedChangesNothing() throws Exception {
        try (LocalCluster server = plain();
                UnifiedJedis client = connect(server);
                LocalCluster small = plain("maxmemory 2mb", "maxmemory-policy allkeys-lru", "databases 1");
                UnifiedJedis target = connect(small)) {
            fill(client, 30);
            BackupTool.run("backup", folder, "--name", "large", "--from", server.address())
                    .succeeds();
            BackupTool.run("restore", folder, "--to", server.address()).failsWith("the cluster has 30 keys");
            BackupTool.run("restore", folder, "--to", small.address()).failsWith("has too little memory");
            client.set("key0", "changed");
            BackupTool.run("restore", folder, "--to", server.address(), "--replace")
                    .succeeds();
            assertEquals(100_000, client.strlen("key0"));

            client.eval("return redis.call('MOVE', 'key0', 5)");
            BackupTool.run("backup", folder, "--name", "second", "--from", server.address())
                    .succeeds();
            Path second = folder.resolve("second");
            BackupTool.run("restore", folder, "--to", small.address()).failsWith("has 2 backups");
            BackupTool.run("restore", second, "--to", small.address()).failsWith("keys in database 5");
            Files.write(second.resolve("part-1.rdb"), new byte[1], StandardOpenOption.APPEND);
            BackupTool.run("restore", second, "--to", small.address()).failsWith("part-1.rdb is damaged");
            BackupTool.run("backup", "verify", folder).failsWith("part-1.rdb is damaged");
            Files.delete(second.resolve("manifest"));
            BackupTool.run("restore", second, "--to", small.address()).failsWith("not a complete backup");
            BackupTool.run("backup", "verify", folder).failsWith("not a complete backup");
            assertEquals(0, target.dbSize());
        }
    }

    @Test
    void aRestoreThatFitsOnlyInPlaceOfThePresentKeysMustBeForced() throws Exception {
        try (LocalCluster server = plain("maxmemory 5mb");
                UnifiedJedis client = connect(server)) {
            fill(client, 30);
            BackupTool.run("backup", folder, "--from", server.address()).succeeds();
            client.del("key0");
            BackupTool.run("restore", folder, "--to", server.address(), "--replace")
                    .failsWith("add --force");
            assertEquals(29, client.dbSize());
            BackupTool.run("restore", folder, "--to", server.address(), "--replace", "--force")
                    .succeeds();
            assertEquals(30, client.dbSize());
        }
    }

    @Test
    void aReaderThatStallsLosesItsSnapshotBeforeTheHeapIsFull() {
        try (ServerProcess node = RondoNodes.plainWithHeap("128m");
                UnifiedJedis client = BusyBank.connect(node.port());
                RespConnection reader = node.connect()) {
            fill(client, 550);
            reader.command("RONDO", "SNAPSHOT", "TAKE");
            fill(client, 550);
            await().atMost(Duration.ofSeconds(60)).until(() -> node.output().contains("A snapshot is given up"));
            assertTrue(reader.command("RONDO", "SNAPSHOT", "READ").toString().contains("read too slowly"));
        }
    }

    @Tag("s3")
    @Test
    void backupsGoToS3AndComeBack() throws Exception {
        try (S3Server s3 = new S3Server("backups");
                LocalCluster server = plain();
                UnifiedJedis client = connect(server)) {
            fill(client, 60); // two parts of an upload
            ManualPage page = page("backup.md", server.address())
                    .replacing("https://s3.example.com", s3.url())
                    .replacing("KEY-ID", S3Server.KEY)
                    .replacing("SECRET-KEY", S3Server.SECRET);
            page.run("S3");
            List<String> commands = page.commands("S3");
            String variables = String.join("\n", commands.subList(0, commands.size() - 1)) + "\n";
            String wrong = String.join("\n", commands).replace(S3Server.SECRET, "wrong");
            String said = assertThrows(IllegalStateException.class, () -> page.runCommand(wrong))
                    .getMessage();
            assertTrue(said.contains("can't be used: The request signature"), said);

            client.flushAll();
            page.runCommand(variables + "./rondo restore s3://backups/shop --to " + server.address());
            assertEquals(60, client.dbSize());
        }
    }
}
