package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.jvm.Sizing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with real heaps: the formula of the manual holds, and nodes with less memory survive the loss of one. */
class SizingIT {
    private static final int BATCH = 200;
    private static final int TIMEOUT_MS = 60_000;

    private static RondoCluster start(String heap, String directives) {
        return RondoCluster.startWithHeaps(Collections.nCopies(3, heap), directives.split(" "));
    }

    /** Writes keys that have this size together with their values. */
    private static void write(RondoCluster cluster, int first, int count, int bytes) {
        String value = "x".repeat(bytes - 10);
        try (RespConnection client = RespConnection.to(RondoCluster.gatewayOf(cluster.node(0)), TIMEOUT_MS)) {
            for (int from = first; from < first + count; from += BATCH) {
                IntStream.range(from, from + BATCH)
                        .forEach(i -> client.queue(List.of("SET", "%010d".formatted(i), value)));
                client.flush();
                IntStream.range(0, BATCH).forEach(i -> assertEquals(Reply.status("OK"), client.read()));
            }
        }
    }

    private static void awaitKeys(RondoCluster cluster, long keys) {
        try (RespConnection client = RespConnection.to(RondoCluster.gatewayOf(cluster.node(0)), TIMEOUT_MS)) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertEquals(Reply.integer(keys), client.command("DBSIZE")));
        }
    }

    static long numberAfter(String label, String text) {
        return Long.parseLong(text.split(label)[1].split("\\D")[0]);
    }

    @Test
    void aClusterThatIsSizedByTheManualKeepsAllReplicasWithoutOneNode(@TempDir Path folder) throws IOException {
        ManualPage page = new ManualPage("operating/sizing.md", folder);
        assertEquals("maxmemory 12342mb, memory 19952 MB", page.run("Calculate").strip());
        assertEquals(19952, Sizing.memoryFor(12342L << 20) >> 20);
        String sizes = page.replacing("10000000", 16_000).run("Calculate");
        long maxBytes = numberAfter("maxmemory ", sizes) << 20;
        try (RondoCluster cluster = start(
                (Sizing.heapIn(Math.max(Sizing.MIN_MEMORY_BYTES, numberAfter(", memory ", sizes) << 20)) >> 20) + "m",
                "--commit-mode replica --away-timeout 0 --maxmemory " + maxBytes)) {
            write(cluster, 0, 16_000, 1000);
            cluster.kill(cluster.node(2));
            cluster.awaitOk();
            awaitKeys(cluster, 16_000);
            String info = page.replacing("7001", cluster.node(0).port()).run("Check");
            assertEquals(maxBytes, numberAfter("memory_limit:", info));
            assertEquals(0.82, (double) numberAfter("stored_memory:", info) / maxBytes, 0.03);
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void nodesAtSixtyPercentOfTheirHeapsTakeWritesAfterOneHasStopped(int awayTimeout) {
        try (RondoCluster cluster = start("1g", "--commit-mode async --away-timeout " + awayTimeout)) {
            write(cluster, 0, BATCH, 3850);
            String first = "0".repeat(10);
            long keyBytes =
                    cluster.primaryOf(first).ask("MEMORY", "USAGE", first).asLong();
            int keys = (int) (0.6 * (3L << 30) / 2 / keyBytes) / BATCH * BATCH; // three heaps, and each key twice
            write(cluster, 0, keys, 3850);
            cluster.node(2).terminate();
            assertEquals(0, cluster.node(2).awaitExit(Duration.ofMinutes(2)));
            await().atMost(Duration.ofMinutes(2))
                    .during(Duration.ofSeconds(5))
                    .until(() -> numberAfter(
                                    "cluster_slots_moving:",
                                    cluster.node(0).ask("INFO", "cluster").asText())
                            == 0);
            write(cluster, keys, BATCH, 3850);
            awaitKeys(cluster, keys + BATCH);
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"async", "replica"})
    void aCacheThatIsNearlyFullKeepsAllKeysThroughARestart(String mode) {
        try (RondoCluster cluster =
                start("384m", "--maxmemory 80mb --maxmemory-policy allkeys-lru --commit-mode " + mode)) {
            write(cluster, 0, 180_000, 500);
            ServerProcess node = cluster.node(2);
            assertEquals(0, node.stop());
            cluster.restart(node);
            cluster.awaitOk();
            awaitKeys(cluster, 180_000);
        }
    }
}
