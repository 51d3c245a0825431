package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.StartException;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import dev.rondo.server.persistence.aof.file.AofWriter;
import dev.rondo.server.persistence.aof.file.FsyncPolicy;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The AOF of a server without a cluster, from the start to the restart. */
class AofTest {
    @TempDir
    Path folder;

    private RondoServer start(String... directives) throws Exception {
        String[] all = Stream.concat(Stream.of("appendonly", "yes", "appendfsync", "always"), Stream.of(directives))
                .toArray(String[]::new);
        return PlainNode.on(folder, all);
    }

    private Path file(String ending) {
        try (Stream<Path> files = Files.list(folder.resolve("appendonlydir"))) {
            List<Path> found =
                    files.filter(file -> file.toString().endsWith(ending)).toList();
            assertEquals(1, found.size(), found::toString); // the order of several depends on the file system
            return found.get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String info(WireClient client, String field) {
        return client.call("INFO", "persistence")
                .toString()
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .findAny()
                .orElseThrow()
                .substring(field.length() + 1);
    }

    private static void writeAllKinds(WireClient client) {
        client.call("SET", "string", "value", "EX", "1000");
        client.call("MULTI");
        client.call("SELECT", "3");
        client.call("RPUSH", "list", "a", "b");
        client.call("SELECT", "0");
        client.call("HSET", "hash", "field", "value");
        assertInstanceOf(List.class, client.call("EXEC"));
        client.call("EVAL", "redis.call('incr', 'a') redis.call('select', 4) redis.call('incr', 'b')", "0");
        client.call("XADD", "stream", "*", "field", "value");
        client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)");
        client.call("FUNCTION", "LOAD", "#!lua name=gone\nredis.register_function('g', function() return 7 end)");
        client.call("FUNCTION", "DELETE", "gone");
        client.call("SELECT", "5");
        client.call("SET", "moves", "1");
        client.call("MOVE", "moves", "6");
        client.call("SET", "swapped", "1");
        client.call("SWAPDB", "5", "7");
        client.call("SET", "flushed", "1");
        client.call("FLUSHDB");
        client.call("SELECT", "0");
    }

    private static void awaitRewrite(WireClient client) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> info(client, "aof_rewrite_in_progress").equals("0"));
        assertEquals("ok", info(client, "aof_last_bgrewrite_status"));
    }

    /** A visit of all slots for each of these commands would take minutes. */
    @Test
    @Timeout(60)
    void flushesAndSwapsOfFewKeysAreReplayedQuickly() throws Exception {
        String flush = "*1\r\n$8\r\nFLUSHALL\r\n";
        String increment = "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n";
        String swap = "*3\r\n$6\r\nSWAPDB\r\n$1\r\n0\r\n$1\r\n1\r\n";
        Files.writeString(folder.resolve("appendonly.aof"), (flush + increment + swap).repeat(30_000));
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(0L, client.call("DBSIZE"));
            client.call("SELECT", "1");
            assertEquals("1", client.call("GET", "a"));
        }
    }

    @Test
    void replayedFlushSparesADatabaseThatWasFirstUsedMeanwhile() throws Exception {
        String untilSubscribed = "redis.call('FLUSHALL') while redis.call('PUBSUB', 'NUMSUB', 'end')[2] == 0 do end";
        try (RondoServer server = start();
                WireClient flushing = WireClient.to(server.port());
                WireClient writing = WireClient.to(server.port())) {
            writing.call("CONFIG", "SET", "busy-reply-threshold", "1");
            flushing.send("EVAL", untilSubscribed, "0");
            await().until(() -> String.valueOf(writing.call("GET", "a")).contains("BUSY"));
            writing.call("SELECT", "5");
            assertEquals("OK", writing.call("SET", "a", "kept"));
            writing.call("SUBSCRIBE", "end");
            assertNull(flushing.read());
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SELECT", "5");
            assertEquals("kept", client.call("GET", "a"));
        }
    }

    @Test
    void commandsThatOnlyOtherServersLogAreUnderstood() throws Exception {
        String log = Stream.of(
                        "SCRIPT LOAD return",
                        "MSET a 1 b 1 c 1",
                        "TRIMSLOTS RANGES 2 0 1 3000 3300",
                        "CLUSTER FLUSHSLOT 7365")
                .map(line -> Ascii.string(WireClient.request(line.split(" "))))
                .collect(Collectors.joining());
        Files.writeString(folder.resolve("appendonly.aof"), log);
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(List.of("a"), client.call("KEYS", "*"));
        }
    }

    @Test
    void everythingIsThereAfterARestart() throws Exception {
        Object digest;
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            writeAllKinds(client);
            digest = client.call("DEBUG", "DIGEST");
        }
        for (int i = 0; i < 2; i++) { // the second time after a rewrite
            try (RondoServer server = start();
                    WireClient client = WireClient.to(server.port())) {
                assertEquals(digest, client.call("DEBUG", "DIGEST"));
                assertEquals(7L, client.call("FCALL", "f", "0"));
                assertInstanceOf(WireClient.Err.class, client.call("FCALL", "g", "0"));
                assertEquals("Background append only file rewriting started", client.call("BGREWRITEAOF"));
                awaitRewrite(client);
            }
        }
        assertEquals(0, Files.size(file("incr.aof")), "all is in the base file");
    }

    @Test
    void aKeyWithALaterExpiryThanInTheBaseFileStays() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1", "PX", "1000000");
            client.call("BGREWRITEAOF");
            awaitRewrite(client);
            assertEquals(1L, client.call("PERSIST", "a"));
        }
        TestHooks later = TestHooks.NONE.withClock(() -> System.currentTimeMillis() + 2_000_000);
        try (PlainNode server = PlainNode.with(later, "dir", folder.toString(), "appendonly", "yes");
                WireClient client = WireClient.to(server.port())) {
            assertEquals("1", client.call("GET", "a"));
        }
    }

    /** Before Redis 7, a rewritten log was one file: a snapshot, and commands after it. */
    @Test
    void theLogOfAnOlderRedisIsLoaded() throws Exception {
        try (RondoServer server = PlainNode.on(folder);
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("SAVE");
        }
        Path old = folder.resolve("appendonly.aof");
        Files.move(folder.resolve("dump.rdb"), old);
        Files.write(old, Ascii.bytes("*2\r\n$4\r\nINCR\r\n$1\r\na\r\n"), StandardOpenOption.APPEND);
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals("2", client.call("GET", "a"));
        }
    }

    @Test
    void waitaofWaitsForTheDisk() throws Exception {
        try (RondoServer server = start("appendfsync", "everysec");
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            assertEquals(List.of(1L, 0L), client.call("WAITAOF", "1", "0", "0"));
            assertEquals(List.of(1L, 0L), client.call("WAITAOF", "0", "1", "1"));
        }
    }

    @Test
    void theLogBeginsWithTheSnapshotThatIsThere() throws Exception {
        try (RondoServer server = PlainNode.on(folder);
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("SAVE");
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals("1", client.call("GET", "a"));
        }
        Files.delete(folder.resolve("dump.rdb"));
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals("1", client.call("GET", "a"));
        }
    }

    @Test
    void theLogCanBeSwitchedOnAndOff() throws Exception {
        try (RondoServer server = start("appendonly", "no");
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "before", "1");
            for (String wish : List.of("yes", "no", "yes")) {
                assertEquals("OK", client.call("CONFIG", "SET", "appendonly", wish));
                while (!info(client, "aof_enabled").equals(wish.equals("yes") ? "1" : "0")
                        || info(client, "aof_rewrite_in_progress").equals("1")) {
                    Thread.sleep(10);
                }
                client.call("INCR", "counter");
            }
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(List.of("1", "3"), client.call("MGET", "before", "counter"));
        }
    }

    @Test
    void anUnfinishedEndIsSetAside() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("SET", "b", "2");
        }
        Path log = file("incr.aof");
        byte[] all = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(all, Ascii.string(all).lastIndexOf("SET")));
        StartException refused = assertThrows(StartException.class, () -> start("aof-load-truncated", "no"));
        assertTrue(refused.getMessage().contains("is incomplete after offset"), refused.getMessage());
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals("1", client.call("GET", "a"));
            assertEquals(0L, client.call("EXISTS", "b"));
            client.call("SET", "c", "3");
        }
        try (Stream<Path> files = Files.list(log.getParent())) {
            assertEquals(
                    1, files.filter(each -> each.toString().contains(".torn-")).count());
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals("3", client.call("GET", "c"));
        }
    }

    @Test
    void theFileOfAnOlderRedisMayHaveAnUnfinishedEnd() throws Exception {
        String complete = "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n";
        Files.writeString(folder.resolve("appendonly.aof"), complete + "*3\r\n$3\r\nSET");
        for (int start = 0; start < 2; start++) {
            try (RondoServer server = start();
                    WireClient client = WireClient.to(server.port())) {
                assertEquals("1", client.call("GET", "a"));
            }
        }
        assertEquals(complete, Files.readString(folder.resolve("appendonlydir").resolve("appendonly.aof")));
    }

    @Test
    void aDamagedLogIsRefused() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            for (int i = 0; i < 20; i++) {
                client.call("SET", "key" + i, "value");
            }
        }
        Path log = file("incr.aof");
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);
        StartException refused = assertThrows(StartException.class, this::start);
        assertTrue(refused.getMessage().contains(log.getFileName().toString()), refused.getMessage());
    }

    @Test
    void aLogThatHadAFailureIsLoadedUpToItAndWrittenAnew() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
        }
        Path failed = file("incr.aof");
        AofDirectory directory = AofDirectory.open(folder, "appendonlydir", "appendonly.aof");
        try (AofWriter writer =
                AofWriter.start(NodeRuntime.system(), directory.continueIncrement(), FsyncPolicy.NO, 1000, () -> {})) {
            writer.append(0, 1, i -> {
                throw new OutOfMemoryError("test");
            });
            writer.rotate(directory.addIncrement());
            writer.append(0, 1, i -> new byte[][] {Ascii.bytes("DEL"), Ascii.bytes("a")});
        }
        for (long expected = 2; expected <= 3; expected++) {
            try (RondoServer server = start();
                    WireClient client = WireClient.to(server.port())) {
                assertEquals(expected, client.call("INCR", "a"));
                assertFalse(Files.exists(failed));
            }
        }
        assertTrue(Files.readString(file(".torn-0")).contains("DEL"));
    }

    @Test
    void aStopCompletesALogThatHasJustBeenSwitchedOn() throws Exception {
        try (RondoServer server = start("appendonly", "no", "rdb-key-save-delay", "100000000");
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("CONFIG", "SET", "appendonly", "yes");
            await().until(() -> info(client, "current_save_keys_processed").equals("1"));
            client.call("SET", "b", "2");
            assertEquals(List.of(0L, 0L), client.call("WAITAOF", "1", "0", "50"));
            assertEquals(0L, client.call("WAIT", "0", "0"), "it does not wait for the disk");
            client.call("CONFIG", "SET", "rdb-key-save-delay", "0");
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(List.of("1", "2"), client.call("MGET", "a", "b"));
        }
    }

    @Test
    void writesAreRefusedWhileTheLogCannotBeStarted() throws Exception {
        Files.createFile(folder.resolve("appendonlydir"));
        try (RondoServer server = start("appendonly", "no");
                WireClient client = WireClient.to(server.port())) {
            client.call("CONFIG", "SET", "appendonly", "yes");
            await().until(() -> client.call("SET", "a", "1").toString().contains("MISCONF"));
            client.call("CONFIG", "SET", "appendonly", "no");
            assertEquals("OK", client.call("SET", "a", "1"));
        }
    }

    @Test
    void aFirstRewriteThatHasFailedIsScheduledAgain() throws Exception {
        Path obstacle = Files.createFile(folder.resolve("appendonlydir"));
        try (RondoServer server = start("appendonly", "no");
                WireClient client = WireClient.to(server.port())) {
            client.call("CONFIG", "SET", "appendonly", "yes");
            await().until(() -> info(client, "aof_last_bgrewrite_status").equals("err")
                    && info(client, "aof_rewrite_scheduled").equals("1"));
            client.call("CONFIG", "SET", "appendonly", "no");
            assertEquals("0", info(client, "aof_rewrite_scheduled"));
            Files.delete(obstacle);
            client.call("CONFIG", "SET", "appendonly", "yes");
            await().until(() -> info(client, "aof_last_bgrewrite_status").equals("ok"));
            assertEquals("0", info(client, "aof_rewrite_scheduled"));
        }
    }
}
