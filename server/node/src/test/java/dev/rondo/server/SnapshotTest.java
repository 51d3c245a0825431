package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SAVE, BGSAVE, the load at the start, and what a file shows while clients go on writing. */
class SnapshotTest {
    private static final int ACCOUNTS = 200;
    private static final int PREFILLED = 3000;

    @TempDir
    Path folder;

    /** Starts a server with the save points of Redis. */
    private RondoServer start(String... directives) throws ConfigException, StartException, IOException {
        String[] all = Stream.concat(Stream.of("save", "3600 1"), Stream.of(directives))
                .toArray(String[]::new);
        return PlainNode.on(folder, all);
    }

    /** Waits until the condition is true. */
    private static void await(Callable<Boolean> condition) {
        Awaitility.await().until(condition);
    }

    @Test
    void everythingIsThereAfterARestart() throws Exception {
        Object digest;
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "string", "value", "EX", "1000");
            client.call("SET", "gone", "value", "PX", "1");
            client.call("INCR", "number");
            client.call("RPUSH", "list", "a", "b");
            client.call("SADD", "set", "1", "2", "x");
            client.call("HSET", "hash", "field", "value");
            client.call("ZADD", "zset", "1.5", "member");
            client.call("XADD", "stream", "1-1", "field", "value");
            client.call("XGROUP", "CREATE", "stream", "group", "0");
            await(() -> client.call("EXISTS", "gone").equals(0L));
            client.call("SELECT", "5");
            client.call("SET", "elsewhere", "x".repeat(100_000));
            client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)");
            digest = client.call("DEBUG", "DIGEST");
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(digest, client.call("DEBUG", "DIGEST"));
            assertEquals(7L, client.call("FCALL", "f", "0"));
            assertEquals(0L, client.call("EXISTS", "gone"));
            assertTrue((Long) client.call("TTL", "string") > 900);
            client.call("FLUSHALL");
            await(() -> Files.size(folder.resolve("dump.rdb")) < 200);
            client.send("SHUTDOWN", "NOSAVE");
            assertEquals(0, server.awaitStop());
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(0L, client.call("DBSIZE"), "FLUSHALL saves at once, as in Redis");
        }
    }

    @Test
    void flushallEndsASnapshotWithTheKeysOfBefore() throws Exception {
        try (RondoServer server = start("rdb-key-save-delay", "100000");
                WireClient client = WireClient.to(server.port())) {
            for (int i = 0; i < 1000; i++) { // takes 100 s to save
                client.call("SET", "key" + i, "value");
            }
            client.call("BGSAVE");
            await(() -> client.call("INFO", "persistence").toString().contains("current_save_keys_total:1000"));
            client.call("FLUSHALL");
            await(() -> Files.exists(folder.resolve("dump.rdb")));
            assertTrue(Files.size(folder.resolve("dump.rdb")) < 200);
        }
    }

    @Test
    void writesAreRefusedWhileNothingCanBeSaved() throws Exception {
        try (RondoServer server = start("save", "1 1");
                WireClient client = WireClient.to(server.port())) {
            Path inTheWay = Files.createDirectories(folder.resolve("dump.rdb").resolve("folder"));
            assertEquals("OK", client.call("SET", "a", "1"));
            await(() -> client.call("SET", "a", "2") instanceof WireClient.Err error
                    && error.text().startsWith("MISCONF Redis is configured to save RDB snapshots"));
            assertTrue(client.call("FLUSHDB").toString().contains("MISCONF"));
            assertTrue(client.call("EVAL", "return redis.pcall('set', 'a', '3')", "0")
                    .toString()
                    .contains("MISCONF"));
            assertTrue(client.call("SAVE") instanceof WireClient.Err);
            client.send("SHUTDOWN");
            assertEquals(new WireClient.Err("ERR Errors trying to SHUTDOWN. Check logs."), client.read());
            assertTrue(client.call("GET", "a") instanceof String, "reads go on");
            Files.delete(inTheWay);
            Files.delete(inTheWay.getParent());
            await(() -> "OK".equals(client.call("SET", "a", "4")));
        }
    }

    /** Returns when the script has increased the key "a", and has run for too long. */
    private static void beginScript(WireClient client, WireClient other, String rest) throws Exception {
        client.call("CONFIG", "SET", "busy-reply-threshold", "100");
        client.send("EVAL", "redis.call('incr', 'a') " + rest, "0");
        await(() -> other.call("GET", "a").toString().contains("BUSY"));
    }

    /** Starts a script that lets every snapshot and rewrite wait, until SCRIPT KILL. */
    private static void holdFiles(WireClient client, WireClient other) throws Exception {
        client.call("CONFIG", "SET", "busy-reply-threshold", "10");
        client.send("EVAL", "redis.call('get', 'a') while true do end", "0");
        await(() -> other.call("GET", "a") instanceof WireClient.Err);
    }

    private static boolean shows(WireClient client, String... fields) {
        String info = client.call("INFO", "persistence").toString();
        return Stream.of(fields).allMatch(field -> info.contains(field + "\r\n"));
    }

    @Test
    void aScheduledSnapshotFollowsTheRewriteEvenAfterFlushall() throws Exception {
        try (RondoServer server = start("save", "", "appendonly", "yes");
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            holdFiles(client, other);
            other.call("BGREWRITEAOF");
            assertTrue(other.call("BGSAVE").toString().contains("ERR Another child process is active (AOF?)"));
            assertEquals("Background saving scheduled", other.call("BGSAVE", "SCHEDULE"));
            assertTrue(shows(other, "rdb_bgsave_in_progress:0", "aof_rewrite_in_progress:1"));
            other.call("SCRIPT", "KILL");
            assertTrue(client.read() instanceof WireClient.Err);
            assertEquals("OK", other.call("FLUSHALL"));
            await(() -> shows(other, "rdb_saves:1", "rdb_bgsave_in_progress:0", "rdb_last_bgsave_status:ok"));
            assertTrue(Files.exists(folder.resolve("dump.rdb")), "the snapshot was cancelled");
        }
    }

    @Test
    void saveWaitsForARewrite() throws Exception {
        try (RondoServer server = start("save", "", "appendonly", "yes", "rdb-key-save-delay", "200000");
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("BGREWRITEAOF");
            assertEquals("OK", client.call("SAVE"));
        }
    }

    @Test
    void aTransactionOnlySchedulesFiles() throws Exception {
        try (RondoServer server = start("save", "", "appendonly", "yes");
                WireClient client = WireClient.to(server.port())) {
            client.call("MULTI");
            client.call("BGSAVE");
            client.call("BGREWRITEAOF");
            assertEquals(
                    List.of("Background saving scheduled", "Background append only file rewriting scheduled"),
                    client.call("EXEC"));
            await(() -> shows(client, "rdb_saves:1", "aof_rewrites:1"));
        }
    }

    @Test
    void infoCountsTheFilesThatWereBegunAfterTheStart() throws Exception {
        try (RondoServer server = start("save", "", "appendonly", "yes");
                WireClient client = WireClient.to(server.port());
                WireClient saver = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            assertTrue(shows(other, "rdb_saves:0", "aof_rewrites:0"));
            assertEquals("OK", client.call("SAVE"));
            holdFiles(client, other);
            other.call("BGREWRITEAOF");
            other.call("BGSAVE"); // is refused
            assertTrue(shows(other, "rdb_saves:1", "aof_rewrites:1", "aof_rewrite_in_progress:1"));
            other.call("SCRIPT", "KILL");
            assertTrue(client.read() instanceof WireClient.Err);
            await(() -> shows(other, "aof_rewrite_in_progress:0"));

            holdFiles(client, other);
            saver.send("BGSAVE");
            await(() -> shows(other, "rdb_saves:2", "rdb_bgsave_in_progress:1"));
            other.call("CONFIG", "RESETSTAT");
            assertTrue(shows(other, "rdb_saves:0", "aof_rewrites:0"));
            other.call("SCRIPT", "KILL");
        }
    }

    @Test
    void aLogThatIsSwitchedOnDuringASnapshotIsScheduledUntilItIsSwitchedOff() throws Exception {
        try (RondoServer server = start("save", "");
                WireClient client = WireClient.to(server.port());
                WireClient saver = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            holdFiles(client, other);
            saver.send("BGSAVE");
            await(() -> shows(other, "rdb_bgsave_in_progress:1"));
            assertEquals(
                    new WireClient.Err("ERR Background save already in progress"), other.call("BGSAVE", "SCHEDULE"));
            other.call("CONFIG", "SET", "appendonly", "yes");
            assertTrue(shows(other, "aof_enabled:1", "aof_rewrite_scheduled:1", "aof_current_size:0"));
            assertEquals("Background append only file rewriting scheduled", other.call("BGREWRITEAOF"));
            other.call("CONFIG", "SET", "appendonly", "no");
            assertTrue(shows(other, "aof_enabled:0", "aof_rewrite_scheduled:0"));
            other.call("SCRIPT", "KILL");
            assertEquals("Background saving started", saver.read());
        }
    }

    private Object savedValue() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            return client.call("GET", "a");
        }
    }

    @Test
    void theLastSnapshotWaitsForAScriptThatHasWritten() throws Exception {
        try (RondoServer server = start("shutdown-timeout", "100");
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port());
                WireClient holder = WireClient.to(server.port())) {
            client.call("SET", "a", "0");
            holder.call("SUBSCRIBE", "hold"); // until just before the server stops
            String waits = "while redis.call('pubsub', 'numsub', 'hold')[2] == 1 do end ";
            beginScript(client, other, waits + "for i = 1, 4e7 do end redis.call('incr', 'a')");
        }
        assertEquals("2", savedValue());
    }

    @Test
    void noSnapshotHasAPartOfAScriptThatNeverEnds() throws Exception {
        RondoServer server = start("shutdown-timeout", "0");
        try (server;
                WireClient client = WireClient.to(server.port());
                WireClient other = WireClient.to(server.port())) {
            client.call("SET", "a", "0");
            client.call("SAVE");
            beginScript(client, other, "while true do end");
            assertTrue(other.call("SHUTDOWN").toString().contains("BUSY"));
            other.send("BGSAVE"); // waits for the script
        }
        assertEquals(1, server.awaitStop());
        assertEquals("0", savedValue());
    }

    @Test
    void theLastSnapshotIsSavedIfOnlyAFunctionIsNewOrTheFileIsGone() throws Exception {
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            client.call("SET", "a", "1");
            client.call("SAVE");
            client.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 7 end)");
        }
        try (RondoServer server = start();
                WireClient client = WireClient.to(server.port())) {
            assertEquals(7L, client.call("FCALL", "f", "0"));
            client.call("SAVE");
            Files.delete(folder.resolve("dump.rdb"));
        }
        assertEquals("1", savedValue());
    }

    @Test
    void aDamagedFileIsNotLoadedAndNotReplaced() throws Exception {
        byte[] damaged = Ascii.bytes("REDIS0010 this is no file");
        Files.write(folder.resolve("dump.rdb"), damaged);
        StartException refused = assertThrows(StartException.class, this::start);
        assertTrue(refused.getMessage().contains("dump.rdb can't be loaded: "), refused.getMessage());
        assertArrayEquals(damaged, Files.readAllBytes(folder.resolve("dump.rdb")));
    }

    /**
     * Clients move money between accounts, in transactions and scripts, and count in pairs of keys. All files must show
     * the same sum, and no second key ahead of the first.
     */
    @Test
    @Tag("slow")
    void aFileShowsOneMoment() throws Exception {
        try (RondoServer server = start("save", "", "rdb-key-save-delay", "5");
                WireClient client = WireClient.to(server.port())) {
            for (int i = 0; i < ACCOUNTS; i++) {
                client.call("SET", "account:" + i, "1000");
            }
            for (int i = 0; i < PREFILLED; i++) { // one slot that needs several parts
                client.call("SET", "{large}" + i, "0");
            }
            client.call("SET", "{large}sum", "0");
            AtomicBoolean over = new AtomicBoolean();
            List<Thread> writers = new ArrayList<>();
            List<Throwable> faults = new ArrayList<>();
            List<Consumer<WireClient>> work = List.of(
                    SnapshotTest::transfer,
                    SnapshotTest::transferInScript,
                    SnapshotTest::countInPairs,
                    SnapshotTest::moveInLarge);
            for (Consumer<WireClient> each : work) {
                Thread writer = new Thread(() -> {
                    try (WireClient own = WireClient.to(server.port())) {
                        while (!over.get()) {
                            each.accept(own);
                        }
                    } catch (RuntimeException | Error e) {
                        synchronized (faults) {
                            faults.add(e);
                        }
                    }
                });
                writers.add(writer);
                writer.start();
            }
            for (int i = 0; i < 20; i++) {
                assertEquals("OK", client.call("SAVE"));
                check(folder.resolve("dump.rdb"));
            }
            over.set(true);
            for (Thread writer : writers) {
                writer.join();
            }
            assertEquals(List.of(), faults);
        }
    }

    private static String account() {
        return "account:" + (int) (Math.random() * ACCOUNTS);
    }

    private static void transfer(WireClient client) {
        client.call("MULTI");
        client.call("DECR", account());
        client.call("INCR", account());
        assertTrue(client.call("EXEC") instanceof List);
    }

    private static void transferInScript(WireClient client) {
        client.call(
                "EVAL",
                "redis.call('decr', KEYS[1]) for i = 1, 2000 do end redis.call('incr', KEYS[2])",
                "2",
                account(),
                account());
    }

    private static void countInPairs(WireClient client) {
        client.call("INCR", "first");
        client.call("INCR", "second");
    }

    /** Deletes a key of the large slot and adds it again, with one more in its value and in the sum. */
    private static void moveInLarge(WireClient client) {
        String key = "{large}" + (int) (Math.random() * PREFILLED);
        client.call("MULTI");
        client.call("GETDEL", key);
        client.call("INCR", "{large}sum");
        List<?> replies = (List<?>) client.call("EXEC");
        long value = Long.parseLong((String) replies.get(0));
        assertEquals("OK", client.call("SET", key, Long.toString(value + 1)));
    }

    private static void check(Path file) throws IOException, RdbFormatException {
        Map<String, Long> values = new HashMap<>();
        byte[] bytes = Files.readAllBytes(file);
        RdbFileReader.read(new ByteArrayInputStream(bytes), bytes.length, BuiltIns.TYPES, new RdbFileReader.Visitor() {
            @Override
            public void key(byte[] key, Object value, long expireAtMs) {
                assertFalse(value instanceof Value);
                long number = value instanceof Long already
                        ? already
                        : Long.parseLong(Ascii.string(StringValue.bytes(value)));
                assertEquals(null, values.put(Ascii.string(key), number), "a key occurs twice");
            }
        });
        long accounts = 0;
        long large = 0;
        int inLarge = 0;
        for (Map.Entry<String, Long> each : values.entrySet()) {
            accounts += each.getKey().startsWith("account:") ? each.getValue() : 0;
            if (each.getKey().startsWith("{large}") && !each.getKey().endsWith("sum")) {
                large += each.getValue();
                inLarge++;
            }
        }
        assertEquals(1000L * ACCOUNTS, accounts);
        long ahead = values.getOrDefault("first", 0L) - values.getOrDefault("second", 0L);
        assertTrue(ahead == 0 || ahead == 1, "first is ahead by " + ahead);
        if (inLarge != PREFILLED - 1) { // no key is being moved
            assertEquals(PREFILLED, inLarge);
            assertEquals(values.get("{large}sum"), large);
        }
    }

    @Test
    void aCancelledSnapshotLeavesNoFileAndStopsNoWrites() throws Exception {
        try (RondoServer server = start("rdb-key-save-delay", "100000000");
                WireClient client = WireClient.to(server.port())) {
            client.call("MSET", "a", "1", "b", "2");
            client.call("BGSAVE");
            assertEquals("Background saving cancelled", client.call("BGSAVE", "CANCEL"));
            await(() -> client.call("INFO", "persistence").toString().contains("rdb_bgsave_in_progress:0"));
            assertTrue(Files.notExists(folder.resolve("dump.rdb")));
            assertEquals("OK", client.call("SET", "a", "3"));
            client.call("CONFIG", "SET", "save", "");
        }
    }
}
