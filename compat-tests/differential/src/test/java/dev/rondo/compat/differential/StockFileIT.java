package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcesses;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.config.Config;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node starts with the redis.conf that a machine has, and does what the file says of its process. */
class StockFileIT {
    private static final Path INSTALLED = Path.of("/etc/redis/redis.conf");

    /** What distributions set in theirs. */
    private static final List<String> USUAL = List.of(
            "bind 127.0.0.1 -::1",
            "protected-mode yes",
            "port 6379",
            "tcp-backlog 511",
            "timeout 0",
            "tcp-keepalive 300",
            "daemonize yes",
            "loglevel notice",
            "logfile /nowhere/redis-server.log",
            "databases 16",
            "always-show-logo no",
            "stop-writes-on-bgsave-error yes",
            "rdbcompression yes",
            "dbfilename dump.rdb",
            "dir /nowhere",
            "slave-serve-stale-data yes",
            "replica-read-only yes",
            "repl-diskless-sync yes",
            "lazyfree-lazy-eviction no",
            "oom-score-adj-values 0 200 800",
            "appendonly no",
            "appendfilename \"appendonly.aof\"",
            "lua-time-limit 5000",
            "notify-keyspace-events \"\"",
            "hash-max-ziplist-entries 512",
            "client-output-buffer-limit normal 0 0 0",
            "client-output-buffer-limit replica 256mb 64mb 60",
            "client-output-buffer-limit pubsub 32mb 8mb 60",
            "jemalloc-bg-thread yes");

    @TempDir
    private static Path folder;

    static Stream<Path> files() throws IOException {
        Path usual = Files.write(folder.resolve("redis.conf"), USUAL);
        return Files.isReadable(INSTALLED) ? Stream.of(usual, INSTALLED) : Stream.of(usual);
    }

    @ParameterizedTest
    @MethodSource("files")
    void aNodeStartsInTheBackground(Path file) throws IOException {
        int port = RondoNodes.freePort();
        Path data = folder.resolve("data" + port);
        Path pidFile = data.resolve("pid");
        try (ServerProcess first = RondoNodes.launchWith(
                port,
                RondoNodes.newFolder(),
                file.toString(),
                "--port",
                Integer.toString(port),
                "--dir",
                data.toString(),
                "--logfile",
                "log",
                "--pidfile",
                "pid")) {
            assertEquals(0, first.awaitExit(Duration.ofSeconds(90)), first::output);
            ProcessHandle node = ProcessHandle.of(
                            Long.parseLong(Files.readString(pidFile).strip()))
                    .orElseThrow();
            ChildProcesses.adopt(node);
            try (RespConnection client =
                    RespConnection.to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10_000)) {
                assertEquals(Reply.status("OK"), client.command("SET", "key", "value"));
                assertEquals(Reply.bulk("value"), client.command("GET", "key"));
                String log = Files.readString(data.resolve("log"));
                assertEquals(
                        1,
                        log.lines()
                                .filter(line -> line.contains("have no effect here"))
                                .count(),
                        log);
                assertTrue(log.contains("Ready to serve on port " + port), log);
            } finally {
                node.destroy();
                Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !node.isAlive());
            }
            assertFalse(Files.exists(pidFile));
        }
    }

    @Test
    void whatGoesWrongInTheBackgroundIsTold() {
        int port = RondoNodes.freePort();
        try (ServerProcess taken = RondoNodes.plain();
                ServerProcess node = RondoNodes.launchWith(
                        port,
                        RondoNodes.newFolder(),
                        "--daemonize",
                        "yes",
                        "--port",
                        Integer.toString(taken.port()),
                        "--dir",
                        folder.resolve("other").toString())) {
            assertEquals(1, node.awaitExit(Duration.ofSeconds(60)));
            assertTrue(node.output().contains("rondo: cannot listen on 127.0.0.1:" + taken.port()), node::output);
        }
    }

    @Test
    void aFileThatRedisHasRewrittenIsUnderstood() throws Exception {
        readRewritten(RedisServers.program());
    }

    @Test
    @Tag("valkey")
    void aFileThatValkeyHasRewrittenIsUnderstood() throws Exception {
        readRewritten(Reference.VALKEY.program());
    }

    /** CONFIG REWRITE writes a default value only in place of a line. So the file gets a line for each directive. */
    private static void readRewritten(Path program) throws Exception {
        Path file = Files.write(
                folder.resolve("rewritten.conf"),
                List.of("replicaof 127.0.0.1 1", "rename-command KEYS list", "unixsocket s"));
        try (ServerProcess server = RedisServers.withFile(program, file)) {
            List<Reply> all = server.ask("CONFIG", "GET", "*").items();
            List<String> names = IntStream.range(0, all.size() / 2)
                    .mapToObj(i -> all.get(2 * i).asText())
                    .toList();
            assertEquals(
                    List.of(),
                    names.stream().filter(name -> Config.find(name) == null).toList());
            Files.write(file, names.stream().map(name -> name + " \"\"").toList(), StandardOpenOption.APPEND);
            assertEquals(Reply.status("OK"), server.ask("CONFIG", "REWRITE"));
        }
        assertEquals("127.0.0.1 1", new Config().read(file).get(Config.REPLICA_OF));
    }
}
