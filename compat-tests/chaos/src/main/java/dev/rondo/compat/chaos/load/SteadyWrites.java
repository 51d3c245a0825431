package dev.rondo.compat.chaos.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a cluster busy with SET at a fixed rate, from a thread of its own. It makes up for requests that are late. It
 * follows MOVED for the one slot, and repeats no request. When a node has left, some of its slots have usually had no
 * request since their handover. So a request can go to the closed node, and get no reply. The same happens once on
 * each old connection when a new node has taken that address.
 *
 * <p>redis-benchmark can't produce this load. It has no limit for its rate, it writes only one slot of each node, and
 * it may loop on a full core when a node has left.
 */
public final class SteadyWrites implements AutoCloseable {
    private static final int CONNECTIONS_PER_NODE = 16;
    private static final int KEYS = 100_000;
    private static final int PEAK_KEYS = 1000;
    private static final int PEAK_REQUESTS = 200_000;
    private static final int PEAK_ROUNDS = 4;
    private static final int TIMEOUT_MS = 10_000;
    private static final long PAUSE_NS = 500_000;
    /** Maximum number of requests without a reply. */
    private static final int MAX_BATCH = 1000;
    /** With a smaller share of the wanted rate, the cluster was not measured under this load. */
    private static final double MIN_SHARE_OF_RATE = 0.95;

    /**
     * The load that was reached.
     *
     * @param wanted requests per second
     * @param sent requests per second
     */
    public record Outcome(int wanted, double sent, long redirected, long errors, long unanswered) {
        /** Returns an empty text if the rate was reached without error replies. */
        public String flaw() {
            if (errors > 0) {
                return "the further load got " + errors + " error replies";
            }
            return sent < MIN_SHARE_OF_RATE * wanted ? "the further load did not reach its rate" : "";
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "Further load: %d SET/s wanted, %.0f sent; %d redirected, %d error replies, %d without a reply",
                    wanted,
                    sent,
                    redirected,
                    errors,
                    unanswered);
        }
    }

    private final ChaosCluster cluster;
    private final String value;
    private final int perSecond;
    private final int[] primaries; // the place of each slot's primary
    private final Pipeline[][] pipelines; // by place
    private final int[] turns; // by place
    private final SplittableRandom random = new SplittableRandom(1);
    private final CompletableFuture<Outcome> outcome;
    private long redirected;
    private long errors;
    private long unanswered;
    private volatile boolean isStopped;

    /** Starts to write. Its keys are its own, because a write to a {@link Stock} could hide a loss. */
    public SteadyWrites(ChaosCluster cluster, int valueBytes, int perSecond) {
        this.cluster = cluster;
        this.value = "x".repeat(valueBytes);
        this.perSecond = perSecond;
        primaries = cluster.owners().stream().mapToInt(owners -> owners.get(0)).toArray();
        turns = new int[cluster.places()];
        pipelines = new Pipeline[cluster.places()][CONNECTIONS_PER_NODE];
        for (int place = 0; place < pipelines.length; place++) {
            for (int i = 0; i < CONNECTIONS_PER_NODE; i++) {
                pipelines[place][i] = new Pipeline(place);
            }
        }
        outcome = CompletableFuture.supplyAsync(this::run, task -> new Thread(task, "steady-writes").start());
    }

    /** Returns the most SET per second that redis-benchmark reaches without pipelines. Needs a cluster without load. */
    public static int peak(ChaosCluster cluster, int valueBytes) {
        int port = cluster.network().port(cluster.members().get(0));
        RedisBenchmark benchmark =
                new RedisBenchmark(CONNECTIONS_PER_NODE * cluster.members().size(), valueBytes, PEAK_KEYS);
        return IntStream.range(0, PEAK_ROUNDS)
                .map(round ->
                        (int) benchmark.run(port, true, "SET", 1, PEAK_REQUESTS).requestsPerSecond())
                .max()
                .orElseThrow();
    }

    private Outcome run() {
        long beginNs = System.nanoTime();
        long sent = 0;
        List<Pipeline> used = new ArrayList<>();
        while (!isStopped) {
            long due = (long) ((System.nanoTime() - beginNs) / 1e9 * perSecond) - sent;
            for (long left = Math.min(due, MAX_BATCH); left > 0; left--, sent++) {
                queueOne(used);
            }
            used.forEach(Pipeline::send);
            used.forEach(Pipeline::receive);
            used.clear();
            LockSupport.parkNanos(PAUSE_NS);
        }
        for (Pipeline[] ofNode : pipelines) {
            List.of(ofNode).forEach(Pipeline::close);
        }
        return new Outcome(perSecond, sent * 1e9 / (System.nanoTime() - beginNs), redirected, errors, unanswered);
    }

    private void queueOne(List<Pipeline> used) {
        String key = "steady:" + random.nextInt(KEYS);
        int place = primaries[KeySlot.of(key.getBytes(ISO_8859_1))];
        turns[place] = (turns[place] + 1) % CONNECTIONS_PER_NODE;
        Pipeline pipeline = pipelines[place][turns[place]];
        if (pipeline.pending.isEmpty()) {
            used.add(pipeline);
        }
        pipeline.pending.add(key);
    }

    /** Stops, and returns the load that was reached. */
    public Outcome stop() {
        isStopped = true;
        return outcome.join();
    }

    @Override
    public void close() {
        stop();
    }

    /** A connection to a node, which is opened when it is needed. */
    private final class Pipeline {
        private final int place;
        private final Queue<String> pending = new ArrayDeque<>();
        private @Nullable RespConnection connection;

        Pipeline(int place) {
            this.place = place;
        }

        private RespConnection open() {
            if (connection == null) {
                connection = cluster.connect(place, TIMEOUT_MS);
            }
            return connection;
        }

        void send() {
            try {
                RespConnection open = open();
                pending.forEach(key -> open.queue(List.of("SET", key, value)));
                open.flush();
            } catch (UncheckedIOException e) {
                giveUp();
            }
        }

        void receive() {
            try {
                while (!pending.isEmpty()) {
                    note(open().read());
                    pending.remove();
                }
            } catch (UncheckedIOException e) {
                giveUp();
            }
        }

        private void note(Reply reply) {
            if (reply.asText().startsWith("MOVED ")) {
                String[] words = reply.asText().split(" ");
                int owner = cluster.placeOf(words[2]);
                primaries[Integer.parseInt(words[1])] = owner < 0 ? place : owner;
                redirected++;
            } else if (reply.isError()) {
                errors++;
            }
        }

        /** Gives up a node that does not answer. Asks the next node for its slots, which answers MOVED. */
        private void giveUp() {
            unanswered += pending.size();
            pending.clear();
            close();
            for (int slot = 0; slot < primaries.length; slot++) {
                primaries[slot] = primaries[slot] == place ? (place + 1) % pipelines.length : primaries[slot];
            }
        }

        void close() {
            if (connection != null) {
                connection.close();
                connection = null;
            }
        }
    }
}
