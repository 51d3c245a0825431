package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Clients that increment counters in pipelines, follow redirects, and try another node if a connection fails. Each
 * reply tells at once whether an acknowledged step was lost or done twice.
 */
final class Counters {

    private static final int KEYS_PER_NODE = 12;
    private static final Duration PAUSE = ofMillis(20);

    private final Cluster cluster;
    private final List<Counter> counters = new ArrayList<>();
    private final List<Worker> clients = new ArrayList<>();
    private final List<String> anomalies = new ArrayList<>();
    private final List<String> disturbances = new ArrayList<>();
    private boolean isOver;

    private static final class Counter {
        final String key;
        Machine node;
        long value;
        long replies;

        /** The increments without a reply, or with an error, since the last value. They may have run. */
        int uncertain;

        Counter(String key, Machine node) {
            this.key = key;
            this.node = node;
        }
    }

    private Counters(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a client for the keys of each node, so that a node that hangs does not stop all writes. */
    static Counters start(Cluster cluster) {
        return start(
                cluster,
                cluster.nodes().stream().map(node -> keysOf(cluster, node)).toList());
    }

    /** Starts a client for each list of keys. */
    static Counters start(Cluster cluster, List<List<String>> keysOfClients) {
        Counters load = new Counters(cluster);
        for (List<String> keys : keysOfClients) {
            List<Counter> own =
                    keys.stream().map(key -> new Counter(key, cluster.node(0))).toList();
            load.counters.addAll(own);
            load.clients.add(cluster.simulation().runtime().spawn("counters", () -> load.run(own)));
        }
        load.awaitWrites();
        return load;
    }

    private static List<String> keysOf(Cluster cluster, Machine node) {
        return IntStream.range(0, KEYS_PER_NODE)
                .mapToObj(i -> cluster.keyOf("counter" + i + ":", node))
                .toList();
    }

    private void run(List<Counter> own) {
        Map<Machine, RespConnection> connections = new HashMap<>();
        while (!isOver) {
            for (Machine node : cluster.nodes()) {
                List<Counter> there =
                        own.stream().filter(each -> each.node == node).toList();
                if (!there.isEmpty()) {
                    increment(there, node, connections);
                }
            }
            cluster.sleep(PAUSE);
        }
    }

    private void increment(List<Counter> there, Machine node, Map<Machine, RespConnection> connections) {
        int answered = 0;
        try {
            RespConnection connection = connections.computeIfAbsent(node, cluster::connect);
            there.forEach(each -> connection.queue(List.of("INCR", each.key)));
            connection.flush();
            for (; answered < there.size(); answered++) {
                note(there.get(answered), connection.read());
            }
        } catch (UncheckedIOException e) {
            boolean wasConnected = connections.remove(node) != null;
            for (Counter each : there.subList(answered, there.size())) {
                each.uncertain += wasConnected ? 1 : 0;
                each.node = cluster.node(
                        (cluster.nodes().indexOf(node) + 1) % cluster.nodes().size());
            }
        }
    }

    private void note(Counter counter, Reply reply) {
        if (isError(reply, "MOVED ")) {
            counter.node =
                    cluster.node(cluster.machines().placeOf(reply.asText().replaceAll(".* ", "")));
        } else if (reply.isError()) {
            counter.uncertain++;
            disturbances.add(
                    counter.key + ": " + reply + " at " + cluster.simulation().now());
        } else {
            long surplus = reply.asLong() - counter.value - 1;
            if (surplus != 0) {
                (surplus < 0 || surplus > counter.uncertain ? anomalies : disturbances)
                        .add(counter.key + " was " + counter.value + " and became " + reply.asLong());
            }
            counter.value = reply.asLong();
            counter.uncertain = 0;
            counter.replies++;
        }
    }

    /** Waits until each counter has had some more increments acknowledged. */
    void awaitWrites() {
        List<Long> before = counters.stream().map(each -> each.replies).toList();
        cluster.eventually(
                () -> IntStream.range(0, counters.size()).allMatch(i -> counters.get(i).replies > before.get(i) + 3));
    }

    /** Excuses all that has gone wrong so far. */
    void forgive() {
        anomalies.clear();
        disturbances.clear();
    }

    /** Ends the load. No acknowledged step may be lost or done twice, and all copies must be equal. */
    void assertNothingIsLost() {
        awaitWrites();
        isOver = true;
        cluster.eventually(() -> clients.stream().noneMatch(Worker::isAlive));
        assertEquals(List.of(), anomalies);
        cluster.assertEqualCopies();
    }

    /** Like {@link #assertNothingIsLost}. Also, no client may have got an error, or missed the reply to a write. */
    void assertNoClientHasNoticed() {
        assertNothingIsLost();
        assertEquals(List.of(), disturbances);
    }
}
