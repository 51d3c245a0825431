package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes with little spare memory stop, die and return. */
class FullNodesTest {
    private static final long LIMIT_BYTES = 2 << 20;
    private static final String VALUE = "x".repeat(1000);
    private static final int BATCH = 100;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine third;
    private int replicas;
    private long written;

    private void start(Mode mode, String policy, int awayTimeout) {
        cluster = scenario.sharded(
                mode,
                3,
                "maxmemory " + LIMIT_BYTES,
                "maxmemory-policy " + policy,
                "away-timeout " + awayTimeout,
                "rebalance-slots 16384");
        third = cluster.node(2);
        replicas = mode == Mode.RAFT ? 2 : 1;
    }

    private void write(int batches) {
        try (RespConnection client = cluster.connect(cluster.node(0), Port.GATEWAY)) {
            for (int batch = 0; batch < batches; batch++) {
                IntStream.range(0, BATCH).forEach(i -> client.queue(List.of("SET", "key" + written++, VALUE)));
                client.flush();
                IntStream.range(0, BATCH).forEach(i -> assertEquals(OK, client.read()));
            }
        }
    }

    /** A figure of each node that runs. */
    private LongStream figures(String field) {
        return cluster.others().stream().mapToLong(node -> cluster.figure(node, field));
    }

    private long keys() {
        return cluster.others().stream()
                .mapToLong(node -> cluster.route(node, "DBSIZE").asLong())
                .sum();
    }

    private void limitMemory(long bytes) {
        for (Machine node : cluster.others()) {
            assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "maxmemory", Long.toString(bytes)));
        }
    }

    private void awaitFullest(int leastPercent, int mostPercent) {
        boolean isReached = cluster.simulation().await(ofSeconds(30), ofMillis(50), () -> {
            double percent = 100.0 * figures("stored_memory").max().orElseThrow() / LIMIT_BYTES;
            return percent >= leastPercent && percent <= mostPercent;
        });
        assertTrue(
                isReached,
                () -> "the nodes store " + figures("stored_memory").boxed().toList());
    }

    private void awaitReplicated() {
        long keyBytes = cluster.route("MEMORY", "USAGE", "key0").asLong();
        cluster.eventually(() -> figures("stored_memory").sum() >= (replicas + 1) * written * keyBytes);
    }

    private void stopThird() {
        cluster.stop(third);
        cluster.eventually(() -> figures("cluster_slots_primary").sum() == KeySlot.SLOTS);
    }

    private boolean hasAllReplicas() {
        return figures("cluster_slots_replica").sum() == (long) replicas * KeySlot.SLOTS;
    }

    @Test
    void theSurvivorsTakeOnlyTheReplicasThatFitAndGoOnTakingWrites() {
        start(Mode.ASYNC, "noeviction", 0);
        write(22);
        awaitReplicated(); // writes that are still under way may pass the watermark

        stopThird();
        awaitFullest(85, 90);
        write(1);
        assertEquals(written, keys());

        limitMemory(2 * LIMIT_BYTES);
        cluster.eventually(this::hasAllReplicas);
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    void aRestartEvictsNothingAndAFullCacheGetsItsNodeBack(Mode mode) {
        start(mode, "allkeys-lru", 300);
        write(52 / (replicas + 1));
        awaitFullest(85, 100);

        stopThird();
        third.start();
        cluster.awaitWhole();
        assertEquals(written, keys());
        assertEquals(0, figures("evicted_keys").sum());

        stopThird();
        write(20);
        awaitFullest(80, 100);
        restart(cluster, third);
        cluster.eventually(() -> {
            write(1);
            return hasAllReplicas();
        });
        awaitFullest(80, 100);

        cluster.awaitWhole(); // a node that still catches up asks for more evictions than it needs
        limitMemory(LIMIT_BYTES / 2);
        write(2);
        awaitFullest(35, 50);
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    void aNodeThatReturnsEmptyIsRefilledBeyondItsWatermark(Mode mode) {
        start(mode, "noeviction", 300);
        write(20);
        awaitReplicated();
        long limitBytes = figures("stored_memory").max().orElseThrow() * 100 / 98;
        limitMemory(limitBytes);

        stopThird();
        third.disk().wipe();
        restart(cluster, third.configure("maxmemory " + limitBytes));

        cluster.eventually(this::hasAllReplicas);
    }

    @Test
    void aFullCacheEvictsForTheReplicasOfANodeThatIsGone() {
        start(Mode.REPLICA, "allkeys-lru", 0);
        write(35);
        awaitFullest(80, 100);

        third.kill();

        cluster.eventually(() -> figures("cluster_slots_primary").sum() == KeySlot.SLOTS && hasAllReplicas());
        awaitFullest(80, 100);
        write(1);
    }
}
