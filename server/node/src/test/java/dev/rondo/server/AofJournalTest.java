package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster node keeps on disk, and what a server without a cluster finds there. */
@Tag("slow")
class AofJournalTest {
    @TempDir
    Path folder;

    private static RondoServer start(Path in, String... directives) throws Exception {
        String[] all = Stream.concat(Stream.of("appendonly", "yes", "appendfsync", "always"), Stream.of(directives))
                .toArray(String[]::new);
        return PlainNode.on(in, PlainNode.clusterOfOne(all));
    }

    /** Copies the folder of a running node, as it is on disk at a crash. */
    private Path crashed() throws IOException, InterruptedException {
        assertTrue(Files.exists(folder.resolve("node").resolve("slot-table")), "a node serves only with a kept table");
        while (true) {
            Path copy = Files.createTempDirectory(folder, "crash");
            try (Stream<Path> files = Files.walk(folder.resolve("node"))) {
                for (Path file : files.skip(1).toList()) {
                    Files.copy(file, copy.resolve(folder.resolve("node").relativize(file)));
                }
                return copy;
            } catch (NoSuchFileException e) {
                Thread.sleep(10); // the node has replaced a file
            } catch (UncheckedIOException e) {
                assertInstanceOf(NoSuchFileException.class, e.getCause()); // the same, during the walk
            }
        }
    }

    private static void write(WireClient client) {
        for (String key : List.of("a", "b", "c", "d")) {
            client.call("SET", key, "before");
        }
        client.call("FLUSHALL");
        client.call("SET", "string", "value", "EX", "1000");
        client.call("MULTI");
        client.call("RPUSH", "{t}list", "a", "b");
        client.call("HSET", "{t}hash", "field", "value");
        client.call("DEL", "{t}nothing");
        assertInstanceOf(List.class, client.call("EXEC"));
        client.call("SADD", "{t}set", "1", "2", "3");
        client.call("SPOP", "{t}set");
        client.call("XADD", "stream", "*", "field", "value");
        client.call("SET", "gone", "1");
        client.call("DEL", "gone");
        client.call("SET", "short", "1", "PX", "1");
        client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)");
        client.call("FUNCTION", "LOAD", "#!lua name=gone\nredis.register_function('g', function() return 7 end)");
        client.call("FUNCTION", "DELETE", "gone");
    }

    private static void assertSame(Object digest, RondoServer server) {
        try (WireClient client = WireClient.to(server.port())) {
            assertEquals(digest, client.call("DEBUG", "DIGEST"));
            assertEquals(5L, client.call("DBSIZE"));
            assertEquals(7L, client.call("FCALL", "f", "0"));
            assertInstanceOf(WireClient.Err.class, client.call("FCALL", "g", "0"));
        }
    }

    @Test
    void everythingIsThereAfterACrash() throws Exception {
        try (RondoServer server = start(folder.resolve("node"));
                WireClient client = WireClient.to(server.port())) {
            write(client);
            while (client.call("EXISTS", "short").equals(1L)) {
                Thread.sleep(1);
            }
            client.call("HSET", "{t}hash", "field", "value");
            assertEquals(List.of(1L, 0L), client.call("WAITAOF", "1", "0", "5000")); // and so is all before it
            Object digest = client.call("DEBUG", "DIGEST");
            try (RondoServer again = start(crashed())) {
                assertSame(digest, again);
            }
            assertEquals("Background append only file rewriting started", client.call("BGREWRITEAOF"));
            awaitRewrite(client);
            Path copy = crashed();
            try (RondoServer again = start(copy)) {
                assertSame(digest, again);
            }
            try (RondoServer plain = PlainNode.on(copy, "appendonly", "yes")) {
                assertSame(digest, plain);
            }
        }
    }

    @Test
    void keysThatWereCopiedFromAnotherNodeAreInTheLog() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, "appendonly yes", "enable-debug-command yes");
                WireClient client = WireClient.to(cluster.nodes().get(0).port())) {
            client.call("SET", "{a}number", "12");
            client.call("SET", "{a}expiring", "x".repeat(100_000), "PXAT", "99999999999999");
            client.call("SET", "{a}chunks", "0123456789a".repeat(40_000), "PXAT", "99999999999999");
            client.call("SETRANGE", "{a}grown", "3", "text");
            client.call("RPUSH", "{a}list", "x".repeat(100), "y");
            client.call("PEXPIREAT", "{a}list", "88888888888888");
            Object digest = client.call("DEBUG", "DIGEST");
            try (WireClient joined = WireClient.to(cluster.add().port())) {
                Path log = Path.of(
                        ((List<?>) joined.call("CONFIG", "GET", "dir")).get(1).toString(), "appendonlydir");
                await().until(() -> digest.equals(loaded(log, "DEBUG", "DIGEST")));
                assertEquals(99999999999999L, loaded(log, "PEXPIRETIME", "{a}expiring"));
                assertEquals(88888888888888L, loaded(log, "PEXPIRETIME", "{a}list"));
            }
        }
    }

    /** The reply of a server without a cluster that has started on a copy of the log. */
    private Object loaded(Path log, String... command) throws Exception {
        Path copy = Files.createTempDirectory(folder, "copy");
        Path target = Files.createDirectory(copy.resolve(log.getFileName()));
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
        try (RondoServer plain = PlainNode.on(copy, "appendonly", "yes");
                WireClient client = WireClient.to(plain.port())) {
            return client.call(command);
        }
    }

    /** Begins a rewrite when a script has deleted a key. The script then counts to a million. */
    private static void rewriteDuringScript(WireClient client, WireClient other) throws InterruptedException {
        client.send(
                "EVAL",
                "redis.call('del', KEYS[2]) for i = 1, 1000000 do redis.call('incr', KEYS[1]) end",
                "2",
                "{a}counter",
                "{a}gone");
        Thread.sleep(100); // the script has begun
        other.call("BGREWRITEAOF");
    }

    private static void awaitRewrite(WireClient client) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> client.call("INFO", "persistence").toString().contains("aof_rewrite_in_progress:0"));
        String info = client.call("INFO", "persistence").toString();
        assertTrue(info.contains("aof_rewrites:1\r\n") && info.contains("aof_last_bgrewrite_status:ok"), info);
    }

    @Test
    void aRewriteDuringAScriptHasAllOrNothingOfIt() throws Exception {
        try (RondoServer server = start(folder.resolve("node"), "auto-aof-rewrite-percentage", "0");
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            client.call("SET", "{a}gone", "1");
            client.call("SET", "{a}stays", "1");
            rewriteDuringScript(client, other);
            awaitRewrite(other);
            assertNull(client.readPatiently());
            assertEquals("1000000", client.call("GET", "{a}counter"));
            Object digest = client.call("DEBUG", "DIGEST");
            try (RondoServer again = start(crashed());
                    WireClient reader = WireClient.to(again.port())) {
                assertEquals(digest, reader.call("DEBUG", "DIGEST"));
            }
        }
    }

    /** Until the rewrite is complete, a restart loads the older file, which has the deleted key. */
    @Test
    void whatAScriptHasDeletedStaysDeletedWhileARewriteGoesOn() throws Exception {
        try (RondoServer server = start(folder.resolve("node"), "auto-aof-rewrite-percentage", "0");
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            client.call("SET", "{a}gone", "1");
            for (int i = 0; i < 1000; i++) {
                client.call("SET", "key" + i, "1");
            }
            client.call("CONFIG", "SET", "rdb-key-save-delay", "100000"); // the rewrite takes 100 s
            rewriteDuringScript(client, other);
            assertNull(client.readPatiently());
            try (RondoServer again = start(crashed());
                    WireClient reader = WireClient.to(again.port())) {
                assertNull(reader.call("GET", "{a}gone"));
                assertEquals("1000000", reader.call("GET", "{a}counter"));
            }
        }
    }

    @Test
    void aScriptThatNeverEndsLeavesNothingInARewrittenLog() throws Exception {
        Path node = folder.resolve("node");
        Path crash;
        try (RondoServer server = start(node, "busy-reply-threshold", "100");
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            client.call("SET", "a", "before");
            client.send("EVAL", "redis.call('set', KEYS[1], 'half') while true do end", "1", "a");
            await().until(() -> other.call("GET", "a").toString().contains("BUSY"));
            other.call("BGREWRITEAOF");
            await().during(Duration.ofMillis(500))
                    .until(() -> other.call("INFO").toString().contains("aof_rewrite_in_progress:1"));
            crash = crashed();
        }
        for (Path each : List.of(crash, node)) {
            try (RondoServer again = start(each);
                    WireClient reader = WireClient.to(again.port())) {
                assertEquals("before", reader.call("GET", "a"));
            }
        }
    }

    @Test
    void slotsWithoutKeysAreServedToo() throws Exception {
        try (RondoServer server = start(folder.resolve("node"));
                RondoServer again = start(crashed());
                WireClient client = WireClient.to(again.port())) {
            assertNotEquals(server.port(), again.port());
            await().until(() -> client.call("CLUSTER", "INFO").toString().contains("cluster_slots_assigned:16384"));
            assertEquals("OK", client.call("SET", "a", "1"));
        }
    }

    @Test
    void theFolderOfAServerWithoutAClusterIsRefused() throws Exception {
        try (RondoServer server = PlainNode.on(folder, "appendonly", "yes");
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
        }
        String message = assertThrows(StartException.class, () -> start(folder)).getMessage();
        assertTrue(message.contains("the keys of a server without a cluster"), message);
        try (RondoServer server = PlainNode.on(folder, "appendonly", "yes");
                WireClient client = WireClient.to(server.port())) {
            assertEquals("1", client.call("GET", "a"));
        }
    }
}
