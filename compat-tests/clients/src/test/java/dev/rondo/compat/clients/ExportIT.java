package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A redis-server starts with what Rondo has. */
class ExportIT {
    private static final long FAR_MS = 4_000_000_000_000L;
    private static final String LIBRARY =
            "#!lua name=mylib\nredis.register_function('answer', function() return 42 end)";

    @TempDir
    Path folder;

    private String export(ServerProcess source) {
        return String.join(
                "\n",
                JavaProgram.run(
                        Rondo.class,
                        "export",
                        folder.resolve("rondo.rdb").toString(),
                        "--from",
                        "127.0.0.1:" + source.port()));
    }

    private ServerProcess redis() {
        return RedisServers.plain("--dir", folder.toString(), "--dbfilename", "rondo.rdb");
    }

    @Test
    void redisServerStartsWithEveryKeyAndFunctionOfACluster() {
        try (RondoCluster cluster = RondoCluster.shared()) {
            for (SampleValues value : SampleValues.values()) {
                try (RespConnection connection = cluster.primaryOf(value.name()).connect()) {
                    value.write(connection, value.name());
                }
            }
            cluster.primaryOf("leaves").ask("SET", "leaves", "later", "PXAT", Long.toString(FAR_MS));
            cluster.anyNode().ask("FUNCTION", "LOAD", LIBRARY);

            String said = export(cluster.anyNode());
            int keys = SampleValues.values().length + 1;
            assertTrue(said.contains(keys + " keys and 1 function libraries are in "), said);

            try (ServerProcess redis = redis();
                    RespConnection copy = redis.connect()) {
                assertEquals(Reply.integer(keys), copy.command("DBSIZE"));
                for (SampleValues value : SampleValues.values()) {
                    try (RespConnection original =
                            cluster.primaryOf(value.name()).connect()) {
                        List<String> content = SampleValues.read(original, value.name());
                        assertEquals(content, SampleValues.read(copy, value.name()), value.name());
                    }
                }
                assertEquals(Reply.integer(FAR_MS), copy.command("PEXPIRETIME", "leaves"));
                assertEquals(Reply.integer(42), copy.command("FCALL", "answer", "0"));
            }
        }
    }

    @Test
    void databasesOfAPlainServerStayApart() {
        try (ServerProcess plain = RondoNodes.plain();
                RespConnection source = plain.connect()) {
            for (int i = 0; i < 2000; i++) {
                source.queue(List.of("SET", "key " + i, "value " + i));
            }
            source.flush();
            for (int i = 0; i < 2000; i++) {
                source.read();
            }
            source.command("SELECT", "5");
            source.command("SET", "fifth", "yes");
            export(plain);

            try (ServerProcess redis = redis();
                    RespConnection copy = redis.connect()) {
                assertEquals(Reply.integer(2000), copy.command("DBSIZE"));
                assertEquals(Reply.bulk("value 1234"), copy.command("GET", "key 1234"));
                copy.command("SELECT", "5");
                assertEquals(Reply.bulk("yes"), copy.command("GET", "fifth"));
            }
        }
    }

    /** The header names the version that the file needs. */
    @Test
    void hashesWithExpiringFieldsSurviveARoundTrip() {
        try (ServerProcess plain = RondoNodes.plain();
                RespConnection source = plain.connect();
                ServerProcess second = RondoNodes.plain();
                RespConnection copy = second.connect()) {
            source.command("SET", "first", "x".repeat(100_000));
            source.command("HSET", "hash", "f", "v", "g", "w");
            String far = Long.toString(FAR_MS);
            source.command("HPEXPIREAT", "hash", far, "FIELDS", "1", "f");
            export(plain);

            JavaProgram.run(
                    Rondo.class,
                    "import",
                    folder.resolve("rondo.rdb").toString(),
                    "--to",
                    "127.0.0.1:" + second.port());
            assertEquals(
                    List.of(far, "-1"),
                    copy.command("HPEXPIRETIME", "hash", "FIELDS", "2", "f", "g").asList().stream()
                            .map(reply -> Long.toString(reply.asLong()))
                            .toList());
        }
    }
}
