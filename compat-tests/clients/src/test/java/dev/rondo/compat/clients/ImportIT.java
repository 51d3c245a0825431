package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.SampleValues;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.cli.Rondo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a redis-server has saved moves to Rondo with one command. */
class ImportIT {
    private static final long FAR_MS = 4_000_000_000_000L;
    private static final String LIBRARY = "#!lua name=mylib\nredis.register_function{function_name='answer',"
            + " callback=function() return 42 end, flags={'no-writes'}}";

    private static final Map<SampleValues, List<String>> CONTENT = new EnumMap<>(SampleValues.class);
    private static ServerProcess redis;

    @BeforeAll
    static void fill() {
        redis = RedisServers.plain();
        try (RespConnection connection = redis.connect()) {
            for (SampleValues value : SampleValues.values()) {
                value.write(connection, value.name());
                CONTENT.put(value, SampleValues.read(connection, value.name()));
            }
            connection.command("SET", "leaves", "later", "PXAT", Long.toString(FAR_MS));
            connection.command("FUNCTION", "LOAD", LIBRARY);
            assertEquals(Reply.status("OK"), connection.command("SAVE"));
        }
    }

    @AfterAll
    static void close() {
        redis.close();
    }

    /** Imports what the source has saved, and returns what the program prints. */
    private static String run(ServerProcess source, ServerProcess target, String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("import", source.folder().resolve("dump.rdb").toString()));
        arguments.addAll(List.of("--to", "127.0.0.1:" + target.port()));
        arguments.addAll(List.of(options));
        return String.join("\n", JavaProgram.run(Rondo.class, arguments.toArray(String[]::new)));
    }

    @Test
    void aClusterGetsEveryKeyOfADumpAndItsFunctions() {
        try (RondoCluster cluster = RondoCluster.shared()) {
            String said = run(redis, cluster.anyNode());
            assertTrue(said.contains(CONTENT.size() + 1 + " keys and 1 function libraries were copied"), said);

            CONTENT.forEach((value, content) -> {
                try (RespConnection connection = cluster.primaryOf(value.name()).connect()) {
                    assertEquals(content, SampleValues.read(connection, value.name()), value.name());
                }
            });
            try (RespConnection connection = cluster.primaryOf("leaves").connect()) {
                assertEquals(Reply.integer(FAR_MS), connection.command("PEXPIRETIME", "leaves"));
            }
            for (ServerProcess node : cluster.nodes()) {
                assertEquals(Reply.integer(42), node.ask("FCALL_RO", "answer", "0"));
            }
        }
    }

    @Test
    void anAppendOnlyLogIsImportedToo() throws IOException {
        try (ServerProcess source = RondoNodes.plain("--appendonly", "yes");
                ServerProcess target = RondoNodes.plain()) {
            source.ask("SET", "a", "1");
            source.ask("APPEND", "a", "2");
            source.stop();
            Path log = source.folder().resolve("data").resolve("appendonlydir");
            Files.writeString(log.resolve("temp-appendonly.aof.manifest"), "file appendon"); // left by a crash
            List<String> said =
                    JavaProgram.run(Rondo.class, "import", log.toString(), "--to", "127.0.0.1:" + target.port());
            assertTrue(said.getLast().startsWith("1 keys"), said::toString);
            assertEquals(Reply.bulk("12"), target.ask("GET", "a"));
        }
    }

    @Test
    void keysThatAreThereAreKeptUnlessTheyAreToBeReplaced() {
        try (ServerProcess plain = RondoNodes.plain();
                RespConnection connection = plain.connect()) {
            connection.command("SET", "leaves", "mine");
            String said = run(redis, plain);
            assertTrue(said.contains("\n1 keys or libraries were there already and are kept"), said);
            assertEquals(Reply.bulk("mine"), connection.command("GET", "leaves"));

            run(redis, plain, "--replace");
            assertEquals(Reply.bulk("later"), connection.command("GET", "leaves"));
            assertEquals(Reply.integer(CONTENT.size() + 1L), connection.command("DBSIZE"));
        }
    }

    @Test
    void databasesStayApartAndAMissingOneIsRefused() {
        try (ServerProcess source = RedisServers.plain();
                RespConnection connection = source.connect();
                ServerProcess plain = RondoNodes.plain();
                RespConnection target = plain.connect();
                ServerProcess node = RondoNodes.clusterOfOne("--databases", "4");
                RespConnection cluster = node.connect()) {
            connection.command("SELECT", "3");
            connection.command("SET", "third", "yes");
            connection.command("SAVE");
            run(source, plain);
            assertTrue(target.command("GET", "third").isNil());
            target.command("SELECT", "3");
            assertEquals(Reply.bulk("yes"), target.command("GET", "third"));

            run(source, node);
            cluster.command("SELECT", "3");
            assertEquals(Reply.bulk("yes"), cluster.command("GET", "third"));

            connection.command("COPY", "third", "first", "DB", "0");
            connection.command("MOVE", "third", "4");
            connection.command("SAVE");
            String refusal = String.valueOf(assertThrows(IllegalStateException.class, () -> run(source, node))
                    .getMessage());
            assertTrue(
                    refusal.contains("keys in database 4, and the target says: ERR DB index is out of range"), refusal);
            assertEquals(Reply.integer(0), node.ask("DBSIZE"));
        }
    }
}
