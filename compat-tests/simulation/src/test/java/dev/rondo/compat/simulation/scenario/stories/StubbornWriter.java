package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes numbered keys of one slot to one node, whatever happens, until the node refuses. */
final class StubbornWriter {

    private static final int PIPELINE = 4;

    private final Cluster cluster;
    private final String tag;
    private final List<String> acknowledged = new ArrayList<>();
    private final Worker task;

    /** Returns after the first writes. The tag is in braces. */
    StubbornWriter(Cluster cluster, Machine node, String tag) {
        this.cluster = cluster;
        this.tag = tag;
        RespConnection connection = cluster.connect(node);
        this.task = cluster.simulation().runtime().spawn("writer", () -> write(connection));
        cluster.eventually(() -> !acknowledged.isEmpty());
    }

    private void write(RespConnection connection) {
        for (int round = 0; acknowledged.size() == round * PIPELINE; round++) {
            List<String> keys = IntStream.range(round * PIPELINE, (round + 1) * PIPELINE)
                    .mapToObj(i -> tag + i)
                    .toList();
            keys.forEach(key -> connection.queue(List.of("SET", key, key)));
            connection.flush();
            for (String key : keys) {
                if (connection.read().equals(OK)) {
                    acknowledged.add(key);
                }
            }
            cluster.sleep(ofMillis(10));
        }
    }

    void awaitRefusal() {
        cluster.eventually(() -> !task.isAlive());
    }

    /** The cluster must be whole. */
    void assertAllCopiesHaveWhatWasAcknowledged() {
        String[] read = Stream.concat(Stream.of("MGET"), acknowledged.stream()).toArray(String[]::new);
        assertEquals(
                acknowledged.stream().map(Reply::bulk).toList(),
                cluster.route(read).asList());
        cluster.assertEqualCopies();
    }
}
