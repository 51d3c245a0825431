package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.JavaProgram;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.SampleValues;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.cli.Rondo;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A running redis-server moves into a cluster while its clients write. */
class LiveImportIT {
    private static final int KEYS = 300;
    private static final int WRITES_PER_PHASE = 3000;
    private static final long PAUSE_NS = 500_000;

    /**
     * Writes to random keys before and during the first copy, also by commands over several keys. The import repeats
     * these more slowly than Redis runs them. So the number of writes in its stream has a limit.
     */
    private static final class Writer implements AutoCloseable {
        private final AtomicBoolean stopped = new AtomicBoolean();
        private final Thread thread;

        Writer(ServerProcess redis) {
            thread = new Thread(() -> {
                Random random = new Random(1);
                try (RespConnection connection = redis.connect()) {
                    int streamed = 0;
                    while (!stopped.get() && streamed < WRITES_PER_PHASE) {
                        write(connection, random);
                        if (streamed > 0 || hasReplica(connection)) {
                            streamed++;
                        }
                        LockSupport.parkNanos(PAUSE_NS);
                    }
                }
            });
            thread.start();
        }

        private static boolean hasReplica(RespConnection connection) {
            return connection.command("INFO", "replication").asText().contains("connected_slaves:1");
        }

        static void write(RespConnection connection, Random random) {
            String one = "key " + random.nextInt(KEYS);
            String other = "key " + random.nextInt(KEYS);
            switch (random.nextInt(8)) {
                case 0 -> connection.command("MSET", one, "1", other, "2");
                case 1 -> connection.command("DEL", one, other);
                case 2 -> connection.command("RENAME", one, other);
                case 3 ->
                    connection.command("SET", one, "with expiry", "PX", Integer.toString(1 + random.nextInt(500)));
                case 4 -> connection.command("EVAL", "redis.call('SET', KEYS[1], ARGV[1])", "1", one, other);
                case 5 -> connection.command("COPY", one, other, "REPLACE");
                default -> connection.command("SET", one, "value " + random.nextInt());
            }
        }

        @Override
        public void close() {
            end();
        }

        void end() {
            stopped.set(true);
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Test
    void aClusterFollowsARunningRedisServer() {
        try (ServerProcess redis = RedisServers.plain("--repl-diskless-sync", "no");
                RespConnection source = redis.connect();
                RondoCluster cluster = RondoCluster.shared()) {
            for (SampleValues value : SampleValues.values()) {
                value.write(source, value.name());
            }
            try (Writer writer = new Writer(redis);
                    JavaProgram program = JavaProgram.start(
                            Rondo.class,
                            "import",
                            "--from",
                            "127.0.0.1:" + redis.port(),
                            "--to",
                            "127.0.0.1:" + cluster.anyNode().port(),
                            "--follow")) {
                program.awaitLine("The target has what the source has, and follows it.");
                source.command(
                        "FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 5 end)");
                Random random = new Random(2);
                for (int i = 0; i < WRITES_PER_PHASE; i++) {
                    Writer.write(source, random);
                }
                writer.end();
                source.command("SET", "last", "write");
                program.await(
                        "the last write",
                        () -> cluster.primaryOf("last").ask("GET", "last").equals(Reply.bulk("write")));
                assertEquals(Reply.integer(5), cluster.anyNode().ask("FCALL", "f", "0"));
                for (SampleValues value : SampleValues.values()) {
                    assertSame(source, cluster, value.name());
                }
                for (int i = 0; i < KEYS; i++) {
                    assertSame(source, cluster, "key " + i);
                }
            }
        }
    }

    /** A key can expire between two readings. Also, the import copies the keys of one batch in any order. */
    private static void assertSame(RespConnection source, RondoCluster cluster, String key) {
        try (RespConnection target = cluster.primaryOf(key).connect()) {
            Awaitility.await()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .ignoreException(IllegalStateException.class) // it has expired between TYPE and GET
                    .untilAsserted(
                            () -> assertEquals(SampleValues.read(source, key), SampleValues.read(target, key), key));
        }
    }

    private static JavaProgram follow(ServerProcess source, ServerProcess target) {
        return JavaProgram.start(
                Rondo.class,
                "import",
                "--from",
                "127.0.0.1:" + source.port(),
                "--to",
                "127.0.0.1:" + target.port(),
                "--follow");
    }

    @Test
    @Tag("soak")
    void theImportOutlivesANodeOfTheTargetThatDiesDuringAWrite() {
        try (ServerProcess redis = RedisServers.plain("--repl-diskless-sync", "no");
                RondoCluster cluster = RondoCluster.start(3, "--commit-mode", "replica")) {
            redis.ask("SET", "n", "41", "PXAT", "9000000000000");
            ServerProcess victim = cluster.primaryOf("n");
            try (JavaProgram program = follow(redis, victim)) {
                program.awaitLine("The target has what the source has");
                victim.ask("CLIENT", "PAUSE", "60000", "WRITE");
                redis.ask("INCR", "n");
                program.await(
                        "a transaction",
                        () -> victim.ask("INFO", "commandstats").asText().contains("cmdstat_multi"));
                cluster.kill(victim);
                cluster.awaitServed();
                program.interrupt();
                program.awaitEnd();
            }
            ServerProcess heir = cluster.primaryOf("n");
            assertEquals(Reply.bulk("42"), heir.ask("GET", "n"));
            assertEquals(Reply.integer(9_000_000_000_000L), heir.ask("PEXPIRETIME", "n"));
            assertEquals(List.of(Reply.bulk("n")), heir.ask("KEYS", "*").asList());
        }
    }

    @Test
    void aSignalDuringTheFirstCopyRestoresTheExpiries() {
        try (ServerProcess redis = RedisServers.plain("--repl-diskless-sync", "no");
                ServerProcess target = RedisServers.plain()) {
            redis.ask("SET", "n", "41", "PXAT", "9000000000000");
            target.ask("CLIENT", "PAUSE", "60000", "WRITE");
            try (JavaProgram program = follow(redis, target)) {
                program.await(
                        "a write", () -> target.ask("INFO", "clients").asText().contains("blocked_clients:1"));
                redis.ask("INCR", "n");
                program.interrupt();
                program.await(
                        "disconnecting",
                        () -> redis.ask("INFO", "replication").asText().contains("connected_slaves:0"));
                target.ask("CLIENT", "UNPAUSE");
                String said = assertThrows(IllegalStateException.class, program::awaitEnd)
                        .getMessage();
                assertTrue(said.contains("stopped before the copy was complete"), said);
            }
            assertEquals(Reply.integer(9_000_000_000_000L), target.ask("PEXPIRETIME", "n"));
        }
    }

    @Test
    void withoutFollowItEndsWhenEverythingIsCopied() {
        try (ServerProcess redis = RedisServers.plain("--repl-diskless-sync", "no");
                RespConnection source = redis.connect();
                RondoCluster cluster = RondoCluster.shared()) {
            source.command("SET", "a", "1");
            source.command("SET", "b", "2");
            List<String> said = JavaProgram.run(
                    Rondo.class,
                    "import",
                    "--from",
                    "127.0.0.1:" + redis.port(),
                    "--to",
                    "127.0.0.1:" + cluster.anyNode().port());
            assertTrue(said.getLast().startsWith("2 keys and 0 function libraries were copied"), said.toString());
            assertEquals(Reply.bulk("2"), cluster.primaryOf("b").ask("GET", "b"));
        }
    }
}
