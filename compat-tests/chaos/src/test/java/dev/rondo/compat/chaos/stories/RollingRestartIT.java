package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.Loopback;
import dev.rondo.compat.chaos.load.JedisLoad;
import dev.rondo.compat.chaos.load.Stock;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restart under load loses nothing, shows clients no error, and copies less than 5 % of the node's data. */
class RollingRestartIT {
    private static final int NODES = 3;
    private static final int THREADS = 4;
    private static final int OPS_PER_SECOND = 1000;
    private static final int HOT_KEYS = 1000;
    private static final long NODE_BYTES = 300_000_000;
    private static final int VALUE_BYTES = 4000;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    @Tag("soak")
    @Timeout(1800)
    @ParameterizedTest
    @CsvSource({"async, 1", "replica, 2", "raft, 2"})
    void threeNodesWith300MegabytesEachRestartOneAfterTheOther(String mode, int replicas) {
        try (ChaosCluster cluster = newCluster(mode, replicas)) {
            restartUnderLoad(cluster, replicas);
        }
    }

    private ChaosCluster newCluster(String mode, int replicas) {
        String directives = "--commit-mode " + mode + " --replicas " + replicas
                + " --commit-timeout 30000 --maxmemory 400mb --maxmemory-policy allkeys-lru"
                + (mode.equals("raft") ? "" : " --appendonly yes");
        return new ChaosCluster(
                new Loopback(NODES),
                NODES,
                folder.resolve("nodes"),
                place -> RondoNodes.commandLineAsUsersDo("1500m"),
                List.of(directives.split(" ")));
    }

    private static void restartUnderLoad(ChaosCluster cluster, int replicas) {
        IntStream.range(0, NODES).forEach(cluster::launchNew);
        IntStream.range(0, NODES).forEach(cluster::awaitPong);
        awaitWhole(cluster);
        Stock stock = stock(NODE_BYTES * NODES / (replicas + 1), ChaosCluster.SLOTS);
        stock.lay(cluster);

        try (JedisLoad load = new JedisLoad(cluster, THREADS, OPS_PER_SECOND, "hot:", HOT_KEYS / THREADS, 100)) {
            load.start();
            for (int place = 0; place < NODES; place++) {
                long copied = restart(cluster, place);
                System.out.printf("node %d: %d bytes copied, of %d%n", place, copied, NODE_BYTES);
                assertTrue(copied < NODE_BYTES / 20, () -> copied + " bytes copied; see " + cluster.keepLogs());
            }
            load.stop();
            assertEquals(List.of(), load.errors(), () -> "see " + cluster.keepLogs());
            assertEquals("", load.flaw());
        }
        assertEquals("", stock.flaw(cluster));
    }

    /** Keys with so many hash tags. The first tags are the hot keys. The values can't be compressed. */
    private static Stock stock(long bytes, int tags) {
        return new Stock(
                (int) (bytes / VALUE_BYTES),
                number -> "{hot:" + number % tags % THREADS + ":" + number % tags / THREADS + "}" + number,
                number -> {
                    byte[] random = new byte[VALUE_BYTES * 3 / 4];
                    new SplittableRandom(number).nextBytes(random);
                    return Base64.getEncoder().encodeToString(random);
                });
    }

    /** Keeps a node away until nearly all hot keys have changed. Returns the bytes that were copied. */
    private static long restart(ChaosCluster cluster, int place) {
        List<Integer> others =
                cluster.members().stream().filter(each -> each != place).toList();
        long copied = sum(cluster, others, "cluster_bytes_synced");
        // In mode raft, "incomplete" counts the slots that lack the stopped node, and not replicas that arrive.
        String ownSlots = "cluster_slots_(?:primary|replica" + (cluster.isRaft() ? ")" : "|incomplete)");
        long held = sum(cluster, others, ownSlots);

        cluster.stop(place);
        long writes = sum(cluster, others, "cmdstat_set:calls");
        await().atMost(PATIENCE).until(() -> sum(cluster, others, "cmdstat_set:calls") > writes + 8L * HOT_KEYS);
        assertEquals(held, sum(cluster, others, ownSlots), () -> "slots of the others; see " + cluster.keepLogs());

        cluster.restart(place);
        awaitWhole(cluster);
        return sum(cluster, cluster.members(), "cluster_bytes_synced") - copied;
    }

    /** Also waits until Raft leaders have stopped moving: each node leads at least 21 of the 64 groups. */
    private static void awaitWhole(ChaosCluster cluster) {
        await().atMost(PATIENCE)
                .until(() -> cluster.members().stream()
                        .allMatch(place -> sum(cluster, List.of(place), "cluster_slots_primary") >= 21 * 256));
        assertNull(cluster.awaitWhole(PATIENCE, Duration.ofMillis(500)));
    }

    private static long sum(ChaosCluster cluster, List<Integer> places, String fields) {
        Pattern field = Pattern.compile(fields + "[:=](\\d+)");
        long sum = 0;
        for (int place : places) {
            try (RespConnection node = cluster.connect(place, (int) PATIENCE.toMillis())) {
                sum += field.matcher(
                                node.command("INFO", "cluster", "commandstats").asText())
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum();
            }
        }
        return sum;
    }
}
