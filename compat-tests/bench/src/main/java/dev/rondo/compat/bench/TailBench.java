package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench tail}: the latencies of redis-server and of one Rondo node under the same {@link PacedLoad}. It
 * prints the medians of the rounds. A median hides rare pauses, so it also prints the ratio of all requests together. A
 * short run may see no garbage collection at all. So a further round begins with MEMORY PURGE, which causes two.
 *
 * <p>The servers take short turns, because the pauses of a shared machine come in bursts. The other server is frozen
 * meanwhile, so the background threads of a server delay only its own requests.
 */
@Command(
        name = "tail",
        mixinStandardHelpOptions = true,
        description = "Measures the latencies of redis-server and Rondo at half of the peak of redis-server.")
final class TailBench implements Callable<Integer> {
    private static final int DATA_BYTES = 100;
    private static final int CLIENTS = 50;
    private static final int PIPELINE = 1000;
    private static final int PEAK_RUNS = 3;
    /** The mean length of a turn. It is much shorter than the lease of a node, which must not end during a freeze. */
    private static final int TURN_MS = 250;
    /**
     * Turns differ in length by up to this time. With equal turns, a timer could always expire while its server is
     * frozen. Its task would then always run in the lead-in, and never count.
     */
    private static final int JITTER_MS = 100;
    /**
     * The start of a turn does not count. Sending the signals takes processor time, and all overdue tasks of the server
     * run at once. So a fifth of these requests are slow, which would hide the difference between the servers.
     */
    private static final Duration LEAD_IN = Duration.ofMillis(50);
    /**
     * Rondo's lead-in is longer by a random time up to this. Its timers of 500 ms expire in most freezes, and start
     * anew right after them. So a short turn would end before their next run.
     */
    private static final int MAX_EXTRA_LEAD_IN_MS = 500;

    private static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9, 100.0);

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", description = "of each measurement (default: ${DEFAULT-VALUE})")
    private int seconds = 6;

    @Option(names = "--warm-up", description = "seconds of load for Rondo before that (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 60;

    @Option(
            names = "--rest",
            description = "seconds without load before the warm-up; a node needs about 1100 to compile its periodic"
                    + " tasks (default: ${DEFAULT-VALUE})")
    private int restSeconds;

    @Option(names = "--keys", description = "stored keys, each with 100 bytes (default: ${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--rate", description = "requests per second (default: half of what redis-benchmark reaches)")
    private int rate;

    @Option(
            names = "--control",
            description = "measures a second redis-server instead of Rondo, to show the noise of this machine")
    private boolean isControl;

    private final SplittableRandom random = new SplittableRandom();

    /** The latencies of both servers in nanoseconds, in ascending order. */
    private record Latencies(long[] ofRedis, long[] ofOther) {
        static Latencies together(List<Latencies> parts) {
            return new Latencies(together(parts, Latencies::ofRedis), together(parts, Latencies::ofOther));
        }

        private static long[] together(List<Latencies> parts, Function<Latencies, long[]> side) {
            return parts.stream()
                    .map(side)
                    .flatMapToLong(LongStream::of)
                    .sorted()
                    .toArray();
        }

        double ratio(double percent) {
            return millis(ofOther, percent) / millis(ofRedis, percent);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (isControl) {
            try (ServerProcess second = RedisServers.plain()) {
                measure("second redis-server", second);
            }
        } else {
            try (RondoCluster rondo = RondoCluster.startAsUsersDo(1, "--save", "")) {
                measure("Rondo", rondo.node(0));
            }
        }
        return 0;
    }

    private void measure(String name, ServerProcess other) throws IOException, InterruptedException {
        try (ServerProcess redis = RedisServers.plain()) {
            Thread.sleep(Duration.ofSeconds(restSeconds).toMillis());
            fill(redis);
            fill(other);
            compare(redis, name, other, rate > 0 ? rate : peakOf(redis) / 2);
        }
    }

    /** The best of several runs, because one run in a slow moment would halve the load. */
    private int peakOf(ServerProcess redis) {
        Workload load = Workload.ofSeconds("GET", 1, CLIENTS, DATA_BYTES, keys);
        Contender contender = new Contender("redis-server", redis);
        return (int)
                DoubleStream.generate(() -> contender.run(load).measurement().requestsPerSecond())
                        .limit(PEAK_RUNS)
                        .max()
                        .orElseThrow();
    }

    private void fill(ServerProcess server) {
        String value = "x".repeat(DATA_BYTES);
        Pipelines.fill(server, keys, PIPELINE, number -> List.of("SET", Pipelines.padded("key:", number, 16), value));
        ProcessorTime.awaitIdle(List.of(server)); // otherwise the other server would be disturbed too
    }

    private void compare(ServerProcess redis, String name, ServerProcess other, int perSecond) throws IOException {
        List<Latencies> measured = new ArrayList<>();
        try (PacedLoad toRedis = new PacedLoad(redis.port(), keys, DATA_BYTES);
                PacedLoad toOther = new PacedLoad(other.port(), keys, DATA_BYTES)) {
            toOther.run(perSecond, Duration.ofSeconds(warmUpSeconds)); // both JVMs compile
            for (int round = 0; round <= rounds; round++) {
                List<Latencies> turns = new ArrayList<>();
                for (int turn = 0; turn < seconds * 1000 / TURN_MS; turn++) {
                    Duration time = Duration.ofMillis(TURN_MS + random.nextLong(-JITTER_MS, JITTER_MS + 1));
                    Duration longLeadIn = LEAD_IN.plusMillis(random.nextLong(MAX_EXTRA_LEAD_IN_MS));
                    turns.add(new Latencies(
                            turn(toRedis, perSecond, LEAD_IN, time, other),
                            turn(toOther, perSecond, longLeadIn, time, redis)));
                }
                if (round > 0) { // the first freezes take new branches, so the JVMs compile again
                    measured.add(Latencies.together(turns));
                }
            }
            other.ask("MEMORY", "PURGE");
            print(name, perSecond, measured, toOther.run(perSecond, Duration.ofSeconds(seconds)));
        }
    }

    private static long[] turn(PacedLoad load, int perSecond, Duration leadIn, Duration time, ServerProcess frozen)
            throws IOException {
        frozen.pause();
        try {
            load.run(perSecond, leadIn);
            return load.run(perSecond, time);
        } finally {
            frozen.resume();
        }
    }

    private void print(String name, int perSecond, List<Latencies> measured, long[] collectingNs) {
        System.out.printf(
                Locale.ROOT,
                "%,d keys; SET and GET in turns, %,d requests per second; medians of %d rounds of %d s%n%n",
                keys,
                perSecond,
                rounds,
                seconds);
        System.out.println("| Percentile | redis-server, ms | " + name
                + ", ms | ratio | in single rounds | of all requests | after MEMORY PURGE, ms |");
        System.out.println("|---|---|---|---|---|---|---|");
        Latencies all = Latencies.together(measured);
        for (double percent : PERCENTILES) {
            DoubleSummaryStatistics ratios =
                    measured.stream().mapToDouble(round -> round.ratio(percent)).summaryStatistics();
            System.out.printf(
                    Locale.ROOT,
                    "| %.1f | %.3f | %.3f | **%.2f** | %.2f to %.2f | %.2f | %.3f |%n",
                    percent,
                    Measurement.median(measured, round -> millis(round.ofRedis(), percent)),
                    Measurement.median(measured, round -> millis(round.ofOther(), percent)),
                    Measurement.median(measured, round -> round.ratio(percent)),
                    ratios.getMin(),
                    ratios.getMax(),
                    all.ratio(percent),
                    millis(collectingNs, percent));
        }
    }

    private static double millis(long[] sortedNs, double percent) {
        return sortedNs[(int) ((sortedNs.length - 1) * percent / 100)] / 1e6;
    }
}
