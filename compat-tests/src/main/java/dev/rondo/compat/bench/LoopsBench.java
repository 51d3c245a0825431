package dev.rondo.compat.bench;

import dev.rondo.compat.process.RondoCluster;
import dev.rondo.compat.process.ServerProcess;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench loops}: measures on two cores how much the event loops of a node hinder each other, and gives the
 * result to a {@link ContentionModel}.
 *
 * <p>A cluster has two nodes with two loops each. Two loops are busy at any time, so the machine is equally busy. Each
 * round tries every kind of {@link Sharing}, in a changing order.
 *
 * <p>Each kind counts the time of both busy loops, and uses all four loops equally. Otherwise it would matter on which
 * core a loop runs, and the two cores of a virtual machine can differ in speed by a factor of two.
 *
 * <p>Only processor time counts, so the model does not see how long a loop sleeps at a lock. The measured throughput of
 * two loops shows that. With one key, the two kinds within one node are the same.
 *
 * <p>Results differ from process to process. So the rounds of several new clusters count together.
 */
@Command(
        name = "loops",
        mixinStandardHelpOptions = true,
        description = "Measures how much two event loops hinder each other, and predicts the throughput of many.")
final class LoopsBench implements Callable<Integer> {
    private static final int KEYS = 200_000;
    private static final Duration TURN = Duration.ofMillis(40);
    /** Many loops take cache lines from each other more often than two. So the model doubles the extra times. */
    private static final int SAFETY_FACTOR = 2;

    private static final String LOOPS = "client-";
    /** The threads through which all writes of a node pass. Those of JGroups take turns for the messages of a peer. */
    private static final List<String> SINGLE_THREADS =
            List.of("append-only-log", "stream-to-", "data-", "NioServer", "jgroups-");

    /** The kinds of load. */
    enum Load {
        GET("GET", "0", "no"),
        SET("SET", "0", "no"),
        LOG("SET with the append-only log", "0", "yes"),
        REPLICA("SET with a replica", "1", "no"),
        ONE_KEY("SET of one key", "0", "no");

        final String title;
        private final String replicas;
        private final String appendOnly;

        Load(String title, String replicas, String appendOnly) {
            this.title = title;
            this.replicas = replicas;
            this.appendOnly = appendOnly;
        }

        String[] directives() {
            return new String[] {"--io-threads", "2", "--save", "", "--replicas", replicas, "--appendonly", appendOnly};
        }
    }

    /** What the two busy loops have in common. */
    private enum Sharing {
        /** They belong to different nodes. They share nothing, unless these nodes replicate to each other. */
        NOTHING,
        /**
         * They belong to one node, but use different slots. Any extra time comes from what the whole node shares, such
         * as a lock or a counter. It counts as serial.
         */
        NODE,
        /**
         * They use the same slots. The extra time comes from slots that move between the caches of the cores. There are
         * thousands of slots, so many loops can spend this time at once.
         */
        SLOTS
    }

    /** Two floods that run at the same time. */
    private record Turn(Sharing sharing, Flood first, Flood second) {}

    /**
     * What some turns have taken together.
     *
     * @param loopsNs the processor time of the event loops of both nodes
     * @param threadNs that of the busiest among {@link #SINGLE_THREADS}
     */
    private record Work(long requests, long wallNs, long loopsNs, long threadNs) {
        Work plus(Work other) {
            return new Work(
                    requests + other.requests,
                    wallNs + other.wallNs,
                    loopsNs + other.loopsNs,
                    threadNs + other.threadNs);
        }

        double requestsPerNs() {
            return (double) requests / wallNs;
        }

        /** The time of a loop for one request. */
        double loopNs() {
            return (double) loopsNs / requests;
        }

        /** The share of the time in which a busy loop has run. */
        double running() {
            return loopsNs / 2.0 / wallNs;
        }
    }

    /**
     * One round. Times are for one request. The extra times are scaled up, as if the other loop always ran.
     *
     * @param throughput that of loops that share slots, divided by that of loops that share nothing
     */
    private record Round(double aloneNs, double serialNs, double parallelNs, double threadNs, double throughput) {
        static Round of(Work twoNodes, Work ownSlots, Work sameSlots) {
            return new Round(
                    twoNodes.loopNs(),
                    (ownSlots.loopNs() - twoNodes.loopNs()) / ownSlots.running(),
                    (sameSlots.loopNs() - ownSlots.loopNs()) / sameSlots.running(),
                    (double) sameSlots.threadNs / sameSlots.requests,
                    sameSlots.requestsPerNs() / twoNodes.requestsPerNs());
        }
    }

    /**
     * The connections to one node. The first two have the lower and the upper half of its slots, and the others have
     * half of the keys of all its slots.
     */
    private record Floods(Flood low, Flood high, Flood first, Flood second) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            for (Flood flood : List.of(low, high, first, second)) {
                flood.close();
            }
        }
    }

    @Option(names = "--clusters", description = "new clusters for each load (default: ${DEFAULT-VALUE})")
    private int clusters = 5;

    @Option(
            names = "--rounds",
            description = "rounds in each cluster, about three a second (default: ${DEFAULT-VALUE})")
    private int rounds = 50;

    @Option(names = "--warm-up", description = "warm-up rounds, not counted (default: ${DEFAULT-VALUE})")
    private int warmUpRounds = 50;

    @Option(names = "--loads", split = ",", description = "among ${COMPLETION-CANDIDATES} (default: all)")
    private List<Load> loads = List.of(Load.values());

    private final Random random = new Random(1);
    private final PrintStream out;

    LoopsBench() {
        this(System.out);
    }

    LoopsBench(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException {
        out.printf(
                "%d cores, Java %s; %d keys, %d clusters with %d rounds each, medians in ns for each request; serial and"
                        + " parallel times are doubled for the model%n%n",
                Runtime.getRuntime().availableProcessors(), System.getProperty("java.version"), KEYS, clusters, rounds);
        out.println("| load | alone | serial | parallel | other thread | throughput of two loops | 16 loops | 64 loops"
                + " | 16 loops in each cluster |");
        out.println("|---|---|---|---|---|---|---|---|---|");
        for (Load load : loads) {
            List<List<Round>> byCluster = new ArrayList<>();
            for (int i = 0; i < clusters; i++) {
                try (RondoCluster cluster = RondoCluster.startAsUsersDo(2, load.directives())) {
                    byCluster.add(measure(cluster, load));
                }
            }
            print(load, byCluster);
        }
        return 0;
    }

    private static ContentionModel modelOf(List<Round> measured) {
        return new ContentionModel(
                Measurement.median(measured, Round::aloneNs),
                SAFETY_FACTOR * Math.max(0, Measurement.median(measured, Round::serialNs)),
                SAFETY_FACTOR * Math.max(0, Measurement.median(measured, Round::parallelNs)),
                Measurement.median(measured, Round::threadNs));
    }

    private void print(Load load, List<List<Round>> byCluster) {
        List<Round> measured = byCluster.stream().flatMap(List::stream).toList();
        ContentionModel model = modelOf(measured);
        out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %,.0f +/- %,.0f | %,.0f | %,.0f | %.2f | **%.1f** | %.1f | %s |%n",
                load.title,
                model.aloneNs(),
                SAFETY_FACTOR * Measurement.median(measured, Round::serialNs), // can be negative, unlike the model's
                SAFETY_FACTOR * uncertaintyNs(measured),
                model.parallelNs(),
                model.threadNs(),
                Measurement.median(measured, Round::throughput),
                model.speedUp(16),
                model.speedUp(64),
                byCluster.stream()
                        .map(own ->
                                String.format(Locale.ROOT, "%.1f", modelOf(own).speedUp(16)))
                        .collect(Collectors.joining(", ")));
    }

    /** Half the width of the 95 % confidence interval of the median serial time, from the order of the rounds. */
    private static double uncertaintyNs(List<Round> measured) {
        double[] sorted =
                measured.stream().mapToDouble(Round::serialNs).sorted().toArray();
        int lower = (int) Math.max(0, sorted.length / 2.0 - Math.sqrt(sorted.length));
        return (sorted[sorted.length - 1 - lower] - sorted[lower]) / 2;
    }

    private List<Round> measure(RondoCluster cluster, Load load) throws IOException {
        try (Floods one = connect(cluster, 0, load);
                Floods other = connect(cluster, 1, load)) {
            List<Turn> turns = new ArrayList<>(List.of(
                    new Turn(Sharing.NOTHING, one.low, other.high),
                    new Turn(Sharing.NOTHING, other.low, one.high),
                    new Turn(Sharing.NODE, one.low, one.high),
                    new Turn(Sharing.NODE, other.low, other.high),
                    new Turn(Sharing.SLOTS, one.first, one.second),
                    new Turn(Sharing.SLOTS, other.first, other.second)));
            List<Round> measured = new ArrayList<>();
            for (int i = 0; i < warmUpRounds + rounds; i++) {
                Collections.shuffle(turns, random); // because a turn can leave work for the next
                measured.add(round(cluster, turns));
            }
            return measured.subList(warmUpRounds, measured.size());
        }
    }

    private static Floods connect(RondoCluster cluster, int node, Load load) throws IOException {
        List<String> keys = keysOf(cluster, node, load);
        List<String> sorted = bySlot(keys);
        int port = cluster.node(node).port();
        fill(port, sorted); // so keys of the two halves are not neighbours in memory
        boolean isSet = load != Load.GET;
        // A node gives new connections to its loops in turns.
        return new Floods(
                new Flood(port, isSet, half(sorted, 0)),
                new Flood(port, isSet, half(sorted, 1)),
                new Flood(port, isSet, half(keys, 0)),
                new Flood(port, isSet, half(keys, 1)));
    }

    private static List<String> keysOf(RondoCluster cluster, int node, Load load) {
        List<List<ServerProcess>> owners = cluster.owners();
        List<String> keys = IntStream.range(0, KEYS)
                .mapToObj(PipelinedLoad::key)
                .filter(key -> owners.get(slotOf(key)).get(0).equals(cluster.node(node)))
                .toList();
        return load == Load.ONE_KEY ? Collections.nCopies(2, keys.get(0)) : keys;
    }

    private static List<String> bySlot(List<String> keys) {
        return keys.stream().sorted(Comparator.comparingInt(LoopsBench::slotOf)).toList();
    }

    private static int slotOf(String key) {
        return KeySlot.of(Ascii.bytes(key));
    }

    /** The first (0) or second (1) half of the keys, in a random order. */
    private static List<String> half(List<String> keys, int which) {
        List<String> half = new ArrayList<>(keys.subList(which * keys.size() / 2, (which + 1) * keys.size() / 2));
        Collections.shuffle(half, new Random(1));
        return half;
    }

    private static void fill(int port, List<String> keys) throws IOException {
        try (Flood flood = new Flood(port, true, keys)) {
            flood.useEachKey();
        }
    }

    private static Round round(RondoCluster cluster, List<Turn> turns) {
        Map<Sharing, Work> sums = new EnumMap<>(Sharing.class);
        for (Turn turn : turns) {
            sums.merge(turn.sharing, run(cluster, turn), Work::plus);
        }
        return Round.of(sums.get(Sharing.NOTHING), sums.get(Sharing.NODE), sums.get(Sharing.SLOTS));
    }

    private static Work run(RondoCluster cluster, Turn turn) {
        List<ThreadTimes> before = cluster.nodes().stream().map(ThreadTimes::of).toList();
        long beginNs = System.nanoTime();
        CompletableFuture<Long> ofSecond = CompletableFuture.supplyAsync(() -> turn.second.run(TURN));
        long requests = turn.first.run(TURN) + ofSecond.join();
        long wallNs = System.nanoTime() - beginNs;
        List<ThreadTimes> nodes = IntStream.range(0, before.size())
                .mapToObj(i -> ThreadTimes.of(cluster.node(i)).since(before.get(i)))
                .toList();
        return new Work(requests, wallNs, loopsNs(nodes), busiestThreadNs(nodes));
    }

    private static long loopsNs(List<ThreadTimes> nodes) {
        long[] times =
                nodes.stream().flatMapToLong(node -> node.named(LOOPS)).sorted().toArray();
        if (times.length != 4 || times[2] < times[3] / 100) {
            throw new IllegalStateException("the connections do not use two event loops: " + Arrays.toString(times));
        }
        return Arrays.stream(times).sum();
    }

    private static long busiestThreadNs(List<ThreadTimes> nodes) {
        return SINGLE_THREADS.stream()
                .flatMap(name -> nodes.stream().map(node -> node.named(name).sum()))
                .reduce(0L, Math::max);
    }
}
