package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Full caches that know only the memory limit of their container. They evict or refuse, and are never killed. */
@Tag("soak")
@Timeout(3600)
class LimitedMemoryIT {
    private static final int MB = 1 << 20;
    private static final long LIMIT_BYTES = Long.getLong("limit.megabytes", 1024) * MB;
    private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("limit.seconds", 1200));

    private static final int[] VALUE_BYTES = {100, 1000, 10_000, 100_000, 1_000_000, 30_000, 3000, 300};
    private static final String[] CACHE = {"--maxmemory-policy", "allkeys-lru"};
    private static final Reply OK = Reply.status("OK");
    private static final int TIMEOUT_MS = 60_000;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private long requests;

    @Test
    void threeNodesTakeEveryWriteThroughShiftingSizesABackupAndARestart(@TempDir Path folder) throws IOException {
        try (MemoryLimit first = new MemoryLimit(LIMIT_BYTES);
                MemoryLimit second = new MemoryLimit(LIMIT_BYTES);
                MemoryLimit third = new MemoryLimit(LIMIT_BYTES);
                RondoCluster cluster = RondoCluster.startWithGatewaysOf(
                        List.of(first.commandLine(), second.commandLine(), third.commandLine()), CACHE);
                RespConnection client = RespConnection.to(RondoCluster.gatewayOf(cluster.node(0)), TIMEOUT_MS)) {
            try {
                set(client, 10_000, () -> info(cluster.node(0), "evicted_keys") > 0);
                shiftSizes(client);

                List<String> backup = new ArrayList<>(RondoNodes.program());
                backup.addAll(List.of(
                        "backup",
                        folder.toString(),
                        "--from",
                        "127.0.0.1:" + cluster.node(1).port()));
                setDuring(client, () -> Program.output(backup, 600));
                shiftSizes(client);

                third.assertHolds(cluster.node(2));
                setDuring(
                        client,
                        () -> { // it returns empty, so it needs a full sync
                            assertEquals(0, cluster.node(2).stop());
                            cluster.restart(cluster.node(2));
                            cluster.awaitOk();
                        });
                shiftSizes(client);

                first.assertHolds(cluster.node(0));
                second.assertHolds(cluster.node(1));
                third.assertHolds(cluster.node(2));
            } finally {
                cluster.nodes().forEach(node -> System.out.println(node + node.tail()));
            }
        }
    }

    @Test
    void valuesOfEverySizeAreStoredOrRefused() throws IOException {
        withFullCache((node, client) -> {
            for (int bytes = 1; bytes <= 512 * MB; bytes *= 2) {
                Reply grown = client.command("SETRANGE", "grown" + bytes, Integer.toString(bytes - 1), "x");
                assertTrue(grown.equals(Reply.integer(bytes)) || isFairRefusal(grown, bytes), bytes + ": " + grown);

                client.sendRaw("*3\r\n$3\r\nSET\r\n$4\r\nsent\r\n$" + bytes + "\r\n");
                byte[] piece = new byte[Math.min(bytes, MB)];
                for (int sent = 0; sent < bytes; sent += piece.length) {
                    client.sendRaw(piece);
                }
                client.sendRaw("\r\n");
                Reply stored = client.read();
                assertTrue(stored.equals(OK) || isFairRefusal(stored, bytes), bytes + ": " + stored);
            }
        });
    }

    private static boolean isFairRefusal(Reply reply, int bytes) {
        return reply.equals(HeapBudgetIT.OOM) && bytes > LIMIT_BYTES / 64;
    }

    @Test
    void aFloodOfExpiriesEmptiesTheCache() throws IOException {
        withFullCache((node, client) -> {
            assertEquals(OK, client.command("FLUSHALL"));
            assertEquals(OK, client.command("DEBUG", "SET-ACTIVE-EXPIRE", "0"));
            String value = "x".repeat(200);
            long watermark = info(node, "memory_watermark");
            send(
                    client,
                    1000,
                    i -> List.of("SET", "key" + i, value, "EX", "1"),
                    () -> info(node, "stored_memory") > watermark);
            assertEquals(OK, client.command("DEBUG", "SET-ACTIVE-EXPIRE", "1"));
            await().atMost(PATIENCE).until(() -> client.command("DBSIZE").asLong() == 0);
            setBytes(client, 5000, LIMIT_BYTES);
        });
    }

    @Test
    void aSnapshotEndsWhileAllKeysAreReplaced() throws IOException {
        withFullCache((node, client) -> {
            assertFalse(client.command("BGSAVE").isError());
            set(client, 50_000, () -> info(node, "rdb_bgsave_in_progress") == 0);
            assertTrue(node.ask("INFO", "persistence").asText().contains("rdb_last_bgsave_status:ok"), node::tail);
        });
    }

    @Test
    void theProcessFollowsALimitThatIsLoweredAndRaised() throws IOException {
        withFullCache((node, client) -> {
            long mostBytes = info(node, "memory_limit");
            long lowBytes = mostBytes / 4;
            assertEquals(OK, client.command("CONFIG", "SET", "maxmemory", Long.toString(lowBytes)));
            setBytes(client, 1000, lowBytes);
            await().atMost(PATIENCE).until(() -> node.residentBytes() < lowBytes * 5 / 4 + 200 * MB);

            assertTrue(client.command("CONFIG", "SET", "maxmemory", Long.toString(LIMIT_BYTES))
                    .isError());
            assertEquals(OK, client.command("CONFIG", "SET", "maxmemory", Long.toString(mostBytes)));
            setBytes(client, 5000, LIMIT_BYTES);
            assertEquals(1, (double) info(node, "stored_memory") / mostBytes, 0.05);
        });
    }

    @Test
    void largeCollectionsTakeThePlaceOfStringsAndGiveItBack() throws IOException {
        withFullCache((node, client) -> {
            String padding = "x".repeat(100);
            long last = requests + LIMIT_BYTES / 200;
            send(
                    client,
                    1000,
                    i -> i % 2 == 0
                            ? List.of("ZADD", "board" + i / 10_000, Long.toString(i % 997), i + padding)
                            : List.of("RPUSH", "queue" + i / 10_000, padding),
                    () -> requests > last);
            setBytes(client, 5000, LIMIT_BYTES);
        });
    }

    private interface Story {
        void run(ServerProcess node, RespConnection client);
    }

    private void withFullCache(Story story) throws IOException {
        try (MemoryLimit limit = new MemoryLimit(LIMIT_BYTES);
                ServerProcess node = RondoNodes.plainOf(
                        limit.commandLine(), "--maxmemory-policy", "allkeys-lru", "--enable-debug-command", "yes");
                RespConnection client = node.connect(TIMEOUT_MS)) {
            set(client, 2000, () -> info(node, "evicted_keys") > 0);
            story.run(node, client);
            assertEquals(OK, client.command("SET", "after", "x"));
            limit.assertHolds(node);
        }
    }

    /** Goes from small values to large ones and back, in a third of the test's time. */
    private void shiftSizes(RespConnection client) {
        for (int valueBytes : VALUE_BYTES) {
            long endNs = System.nanoTime() + LENGTH.toNanos() / 3 / VALUE_BYTES.length;
            set(client, valueBytes, () -> System.nanoTime() - endNs > 0);
        }
    }

    private void setDuring(RespConnection client, Runnable action) {
        CompletableFuture<Void> done = CompletableFuture.runAsync(action);
        try {
            set(client, 1000, done::isDone);
        } finally {
            done.exceptionally(failure -> null).join(); // it must not start a node after the test
        }
        done.join();
    }

    private void setBytes(RespConnection client, int valueBytes, long totalBytes) {
        long last = requests + totalBytes / valueBytes;
        set(client, valueBytes, () -> requests > last);
    }

    private void set(RespConnection client, int valueBytes, BooleanSupplier isDone) {
        String value = "x".repeat(valueBytes);
        send(client, Math.min(1000, 4 * MB / valueBytes), i -> List.of("SET", "key" + i, value), isDone);
    }

    /** Sends pipelines of numbered requests. None may get an error. */
    private void send(RespConnection client, int depth, LongFunction<List<String>> request, BooleanSupplier isDone) {
        do {
            for (int i = 0; i < depth; i++) {
                client.queue(request.apply(requests++));
            }
            client.flush();
            for (int i = 0; i < depth; i++) {
                Reply reply = client.read();
                assertFalse(reply.isError(), reply::toString);
            }
        } while (!isDone.getAsBoolean());
    }

    private static long info(ServerProcess node, String field) {
        return SizingIT.numberAfter("\n" + field + ":", node.ask("INFO").asText());
    }
}
