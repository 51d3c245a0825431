package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.placement.table.SlotTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes with little spare memory stop, die and return. */
@Tag("slow")
class FullNodesTest {
    private static final long LIMIT_BYTES = 4 << 20;
    private static final String VALUE = "x".repeat(1000);
    private static final int BATCH = 200;

    @TempDir
    Path folder;

    private RestartingNodes nodes;
    private long written;

    private void start(String... directives) {
        List<String> all = new ArrayList<>(List.of(directives));
        all.add("maxmemory " + LIMIT_BYTES);
        nodes = new RestartingNodes(folder, all.toArray(String[]::new));
        nodes.gatewayPort = PlainNode.freePort();
        nodes.start(0, 1, 2);
        nodes.awaitWhole(0, 1, 2);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void write(int batches) {
        try (WireClient client = WireClient.to(nodes.gatewayPort)) {
            for (int batch = 0; batch < batches; batch++) {
                IntStream.range(0, BATCH).forEach(i -> client.send("SET", "key" + written++, VALUE));
                IntStream.range(0, BATCH).forEach(i -> assertEquals("OK", client.readPatiently()));
            }
        }
    }

    private LongStream info(String field, int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> nodes.ask(number, "INFO", "everything").toString())
                .mapToLong(
                        text -> Long.parseLong(text.split("\n" + field + ":")[1].split("\r")[0]));
    }

    private long keys(int... numbers) {
        return IntStream.of(numbers)
                .mapToLong(number -> (Long) nodes.route(number, "DBSIZE"))
                .sum();
    }

    private void awaitFullest(int leastPercent, int mostPercent, int... numbers) {
        await().atMost(Duration.ofSeconds(90))
                .until(
                        () -> 100.0 * info("stored_memory", numbers).max().orElseThrow() / LIMIT_BYTES,
                        percent -> percent >= leastPercent && percent <= mostPercent);
    }

    private void awaitReplicated(int replicas) {
        long keyBytes = (Long) nodes.route(0, "MEMORY", "USAGE", "key0");
        eventually(() -> info("stored_memory", 0, 1, 2).sum() >= (replicas + 1) * written * keyBytes);
    }

    private void awaitServedWithoutNodeTwo() {
        eventually(() -> info("cluster_slots_primary", 0, 1).sum() == SlotTable.SLOTS);
    }

    @Test
    void theSurvivorsTakeOnlyTheReplicasThatFitAndGoOnTakingWrites() {
        start("away-timeout 0");
        write(22);
        awaitReplicated(1); // writes that are still under way may pass the watermark
        nodes.node(2).close();
        awaitServedWithoutNodeTwo();
        awaitFullest(85, 90, 0, 1);
        write(1);
        assertEquals(written, keys(0, 1));

        IntStream.of(0, 1).forEach(number -> nodes.ask(number, "CONFIG", "SET", "maxmemory", "8mb"));
        eventually(() -> info("cluster_slots_replica", 0, 1).sum() == SlotTable.SLOTS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void aRestartEvictsNothingAndAFullCacheGetsItsNodeBack(String mode) {
        int replicas = mode.equals("raft") ? 2 : 1;
        start("commit-mode " + mode, "maxmemory-policy allkeys-lru");
        write(52 / (replicas + 1));
        awaitFullest(85, 100, 0, 1, 2);
        nodes.node(2).close();
        awaitServedWithoutNodeTwo();
        nodes.start(2);
        nodes.awaitWhole(0, 1, 2);
        eventually(() -> keys(0, 1, 2) == written);
        assertEquals(0, info("evicted_keys", 0, 1, 2).sum());

        nodes.node(2).close();
        awaitServedWithoutNodeTwo();
        write(20);
        awaitFullest(80, 100, 0, 1);
        nodes.start(2);
        eventually(() -> {
            write(1);
            return info("cluster_slots_replica", 0, 1, 2).sum() == (long) replicas * SlotTable.SLOTS;
        });
        awaitFullest(80, 100, 0, 1, 2);

        IntStream.of(0, 1, 2).forEach(number -> nodes.ask(number, "CONFIG", "SET", "maxmemory", "" + LIMIT_BYTES / 2));
        write(2);
        awaitFullest(35, 50, 0, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void aNodeThatReturnsEmptyIsRefilledBeyondItsWatermark(String mode) throws IOException {
        int replicas = mode.equals("raft") ? 2 : 1;
        start("commit-mode " + mode);
        write(10);
        awaitReplicated(replicas);
        long limitBytes = info("stored_memory", 0, 1, 2).max().orElseThrow() * 100 / 98;
        IntStream.of(0, 1).forEach(number -> nodes.ask(number, "CONFIG", "SET", "maxmemory", "" + limitBytes));

        nodes.node(2).close();
        awaitServedWithoutNodeTwo();
        Files.move(folder.resolve("node2"), folder.resolve("lost"));
        nodes.configure("maxmemory " + limitBytes);
        nodes.start(2);

        eventually(() -> info("cluster_slots_replica", 0, 1, 2).sum() == (long) replicas * SlotTable.SLOTS);
    }

    @Test
    void aFullCacheEvictsForTheReplicasOfANodeThatIsGone() {
        start("commit-mode replica", "maxmemory-policy allkeys-lru", "away-timeout 0");
        write(35);
        awaitFullest(80, 100, 0, 1, 2);
        nodes.node(2).crash(0);
        awaitServedWithoutNodeTwo();
        eventually(() -> info("cluster_slots_replica", 0, 1).sum() == SlotTable.SLOTS);
        awaitFullest(80, 100, 0, 1);
        write(1);
    }
}
