package dev.rondo.compat.bench;

import dev.rondo.compat.process.RedisServers;
import dev.rondo.compat.process.RondoCluster;
import dev.rondo.compat.process.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench tail}: the latencies of redis-server and of one Rondo node under the same {@link PacedLoad}. The
 * requests of all rounds count together, because a median of rounds would hide rare pauses. A short run may see no
 * garbage collection at all. So a further round begins with MEMORY PURGE, which causes two.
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
    /** Much shorter than the lease of a node, so that a frozen node need not renew its membership. */
    private static final Duration TURN = Duration.ofMillis(250);
    /**
     * The start of a turn does not count. Sending the signals takes processor time, and all overdue tasks of the server
     * run at once. So a fifth of these requests are slow, which would hide the difference between the servers.
     */
    private static final Duration LEAD_IN = Duration.ofMillis(50);

    private static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9, 100.0);

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", description = "of each measurement (default: ${DEFAULT-VALUE})")
    private int seconds = 6;

    @Option(names = "--warm-up", description = "seconds of load for Rondo before that (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 20;

    @Option(
            names = "--rest",
            description = "seconds without load before the warm-up; a node needs about 1100 to compile its periodic"
                    + " tasks (default: ${DEFAULT-VALUE})")
    private int restSeconds;

    @Option(names = "--keys", description = "stored keys, each with 100 bytes (default: ${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--rate", description = "requests per second (default: half of what redis-benchmark reaches)")
    private int rate;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ServerProcess redis = RedisServers.plain();
                RondoCluster rondo = RondoCluster.startAsUsersDo(1, "--save", "")) {
            Thread.sleep(Duration.ofSeconds(restSeconds).toMillis());
            fill(redis);
            fill(rondo.node(0));
            compare(redis, rondo.node(0), rate > 0 ? rate : peakOf(redis) / 2);
        }
        return 0;
    }

    private int peakOf(ServerProcess redis) {
        Workload load = Workload.ofSeconds("GET", 1, CLIENTS, DATA_BYTES, keys);
        return (int)
                new Contender("redis-server", redis).run(load).measurement().requestsPerSecond();
    }

    private void fill(ServerProcess server) {
        String value = "x".repeat(DATA_BYTES);
        Pipelines.fill(server, keys, PIPELINE, number -> List.of("SET", Pipelines.padded("key:", number, 16), value));
        ProcessorTime.awaitIdle(List.of(server)); // otherwise the other server would be disturbed too
    }

    private void compare(ServerProcess redis, ServerProcess rondo, int perSecond) throws IOException {
        List<long[]> ofRedis = new ArrayList<>();
        List<long[]> ofRondo = new ArrayList<>();
        long[] collectingNs;
        try (PacedLoad toRedis = new PacedLoad(redis.port(), keys, DATA_BYTES);
                PacedLoad toRondo = new PacedLoad(rondo.port(), keys, DATA_BYTES)) {
            toRondo.run(perSecond, Duration.ofSeconds(warmUpSeconds)); // both JVMs compile
            long turns = Duration.ofSeconds(seconds).multipliedBy(rounds).dividedBy(TURN);
            for (int turn = 0; turn < turns; turn++) {
                ofRedis.add(turn(toRedis, perSecond, rondo));
                ofRondo.add(turn(toRondo, perSecond, redis));
            }
            rondo.ask("MEMORY", "PURGE");
            collectingNs = toRondo.run(perSecond, Duration.ofSeconds(seconds));
        }
        System.out.printf(
                Locale.ROOT,
                "%,d keys; SET and GET in turns, %,d requests per second; %d rounds of %d s in short turns%n%n",
                keys,
                perSecond,
                rounds,
                seconds);
        System.out.println("| Percentile | redis-server, ms | Rondo, ms | ratio | Rondo after MEMORY PURGE, ms |");
        System.out.println("|---|---|---|---|---|");
        long[] redisNs = together(ofRedis);
        long[] rondoNs = together(ofRondo);
        for (double percent : PERCENTILES) {
            System.out.printf(
                    Locale.ROOT,
                    "| %.1f | %.3f | %.3f | **%.2f** | %.3f |%n",
                    percent,
                    millis(redisNs, percent),
                    millis(rondoNs, percent),
                    millis(rondoNs, percent) / millis(redisNs, percent),
                    millis(collectingNs, percent));
        }
    }

    private static long[] turn(PacedLoad load, int perSecond, ServerProcess other) throws IOException {
        other.pause();
        try {
            load.run(perSecond, LEAD_IN);
            return load.run(perSecond, TURN);
        } finally {
            other.resume();
        }
    }

    private static double millis(long[] sortedNs, double percent) {
        return sortedNs[(int) ((sortedNs.length - 1) * percent / 100)] / 1e6;
    }

    private static long[] together(List<long[]> turns) {
        return turns.stream().flatMapToLong(LongStream::of).sorted().toArray();
    }
}
