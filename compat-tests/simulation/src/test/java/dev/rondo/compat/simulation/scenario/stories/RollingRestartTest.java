package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restart under load loses nothing, shows clients no error, and copies less than 5 % of the node's data. */
class RollingRestartTest {

    private static final int NODES = 3;
    private static final int NODE_BYTES = 3_000_000;
    private static final int VALUE_BYTES = 4000;

    /** A hundredth of the slots has keys. They are as large, and as often hot, as in a node with 300 MB. */
    private static final int TAGS = 164;

    private static final int HOT_TAGS = 10;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @CsvSource({"ASYNC, 1", "REPLICA, 2", "RAFT, 2"})
    @Tag("slow")
    void aNodeFetchesOnlyWhatItHasMissed(Mode mode, int replicas) {
        Cluster cluster = scenario.sharded(
                mode,
                NODES,
                "replicas " + replicas,
                "maxmemory 200mb",
                "maxmemory-policy allkeys-lru",
                "appendonly " + (mode == Mode.RAFT ? "no" : "yes"));
        int keysPerTag = NODE_BYTES * NODES / (replicas + 1) / VALUE_BYTES / TAGS;
        IntStream.range(0, TAGS).forEach(tag -> assertEquals(OK, cluster.route(mset(tag, keysPerTag))));
        Counters hot = Counters.start(
                cluster,
                List.of(IntStream.range(0, HOT_TAGS)
                        .mapToObj(i -> "{" + i + "}")
                        .toList()));
        // In mode raft, "incomplete" counts the slots that lack the stopped node, and not replicas that arrive.
        String[] held = mode == Mode.RAFT
                ? words("cluster_slots_primary cluster_slots_replica")
                : words("cluster_slots_primary cluster_slots_replica cluster_slots_incomplete");

        for (Machine node : cluster.nodes()) {
            List<Machine> others = cluster.others(node);
            long copiedBefore = sum(cluster, others, "cluster_bytes_synced");
            long heldBefore = sum(cluster, others, held);
            cluster.stop(node);
            assertEquals(0, node.exit().code());
            hot.awaitWrites();
            assertEquals(heldBefore, sum(cluster, others, held));

            node.start();
            cluster.eventually(() -> cluster.figure(node, "cluster_slots_primary") >= 21 * 256);
            cluster.awaitWhole();

            long copied = sum(cluster, cluster.nodes(), "cluster_bytes_synced") - copiedBefore;
            assertTrue(copied < NODE_BYTES / 20, copied + " bytes were copied for " + node);
        }

        hot.assertNoClientHasNoticed();
        for (int tag = 0; tag < TAGS; tag++) {
            String[] written = mset(tag, keysPerTag);
            for (int i = 1; i < written.length; i += 2) {
                assertEquals(bulk(written[i + 1]), cluster.route("GET", written[i]));
            }
        }
    }

    /** The values can't be compressed. */
    private static String[] mset(int tag, int keys) {
        List<String> command = new ArrayList<>(List.of("MSET"));
        SplittableRandom random = new SplittableRandom(tag);
        byte[] value = new byte[VALUE_BYTES * 3 / 4];
        for (int i = 0; i < keys; i++) {
            random.nextBytes(value);
            command.addAll(List.of("{" + tag + "}" + i, Base64.getEncoder().encodeToString(value)));
        }
        return command.toArray(String[]::new);
    }

    private static long sum(Cluster cluster, List<Machine> nodes, String... fields) {
        return nodes.stream()
                .flatMap(node -> Stream.of(fields).map(field -> cluster.info(node, field)))
                .mapToLong(Long::parseLong)
                .sum();
    }
}
