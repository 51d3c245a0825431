package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.aof.file.AofDirectory;
import dev.rondo.server.persistence.aof.file.AofReader;
import dev.rondo.server.persistence.aof.file.AofWriter;
import dev.rondo.server.persistence.aof.file.FsyncPolicy;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rondo and redis-server read the append-only files of each other. */
class AppendOnlyFilesIT {
    private static final String FOLDER = "appendonlydir";
    private static final String NAME = "appendonly.aof";
    private static final long MAX_UNWRITTEN = 1 << 20;

    @TempDir
    Path data;

    private ServerProcess redis() {
        return RedisServers.plain("--appendonly", "yes", "--appendfsync", "always", "--dir", data.toString());
    }

    private AofDirectory open() throws IOException {
        return AofDirectory.open(data, FOLDER, NAME);
    }

    private static long append(AofWriter writer, int database, String... commands) {
        return writer.append(
                database,
                commands.length,
                i -> Arrays.stream(commands[i].split(" ")).map(Ascii::bytes).toArray(byte[][]::new));
    }

    private static String text(List<AofCommand> unit) {
        return unit.stream()
                .map(each -> each.database() + ":"
                        + Arrays.stream(each.arguments()).map(Ascii::string).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("|"));
    }

    private static List<String> units(AofDirectory directory) throws IOException {
        List<String> units = new ArrayList<>();
        assertEquals(List.of(), directory.readIncrements(unit -> units.add(text(unit))));
        return units;
    }

    private void assertRedisAcceptsTheFiles() throws IOException, InterruptedException {
        Path output = data.resolve("check.log");
        Path manifest = data.resolve(FOLDER).resolve(NAME + ".manifest");
        Process check = new ChildProcessBuilder("redis-check-aof", manifest.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(check.waitFor(30, TimeUnit.SECONDS));
        assertEquals(0, check.exitValue(), Files.readString(output));
        assertTrue(Files.readString(output).contains("All AOF files and manifest are valid"), Files.readString(output));
    }

    @Test
    void redisServerStartsWithTheFilesOfRondoAndContinuesThem() throws Exception {
        AofDirectory directory = open();
        try (AofWriter writer = AofWriter.start(
                NodeRuntime.system(), directory.continueIncrement(), FsyncPolicy.EVERYSEC, MAX_UNWRITTEN, () -> {})) {
            append(writer, 0, "SET a 1");
            assertTrue(writer.flush(Duration.ofSeconds(20)));
            append(writer, 0, "INCR a", "SET b 2");
            writer.rotate(directory.addIncrement());
            append(writer, 3, "RPUSH list x y z");
            append(writer, 0, "INCR a");
        }
        List<String> written =
                new ArrayList<>(List.of("0:SET a 1", "0:INCR a|0:SET b 2", "3:RPUSH list x y z", "0:INCR a"));
        assertEquals(written, units(directory));
        assertRedisAcceptsTheFiles();
        try (ServerProcess redis = redis();
                RespConnection connection = redis.connect()) {
            assertEquals(Reply.bulk("3"), connection.command("GET", "a"));
            assertEquals(Reply.bulk("2"), connection.command("GET", "b"));
            connection.command("SET", "c", "3");
            connection.command("SELECT", "3");
            assertEquals(Reply.integer(3), connection.command("LLEN", "list"));
            redis.kill();
        }
        written.add("0:SET c 3");
        assertEquals(written, units(open()));
    }

    @Test
    void theFilesOfRedisServerAreRead() throws Exception {
        try (ServerProcess redis = redis();
                RespConnection connection = redis.connect()) {
            connection.command("SET", "old", "1");
            connection.command("BGREWRITEAOF");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() ->
                            connection.command("INFO", "persistence").asText().contains("aof_rewrite_in_progress:0")
                                    && connection
                                            .command("INFO", "persistence")
                                            .asText()
                                            .contains("aof_rewrite_scheduled:0"));
            connection.command("CONFIG", "SET", "aof-timestamp-enabled", "yes");
            connection.command("SELECT", "2");
            connection.command("SET", "a", "1");
            connection.command("MULTI");
            connection.command("INCR", "a");
            connection.command("SELECT", "5");
            connection.command("SET", "b", "2");
            connection.command("EXEC");
            redis.kill();
        }
        AofDirectory directory = open();
        Path base = directory.base();
        assertNotNull(base);
        assertTrue(AofReader.beginsWithSnapshot(base));
        List<String> keys = new ArrayList<>();
        try (InputStream in = Files.newInputStream(base)) {
            RdbFileReader.read(in, Files.size(base), AllTypes.TYPES, new RdbFileReader.Visitor() {
                @Override
                public void key(byte[] key, Object value, long expireAtMs) {
                    keys.add(Ascii.string(key));
                }
            });
        }
        assertEquals(List.of("old"), keys);
        assertEquals(List.of("2:SET a 1", "2:INCR a|5:SET b 2"), units(directory));
        assertEquals(1, directory.manifest().increments().size());
    }
}
