package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.load.JedisLoad;
import dev.rondo.compat.chaos.load.SteadyWrites;
import dev.rondo.compat.chaos.load.Stock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * A node joins a filled cluster under load, and another one leaves. Checks for errors and losses, and measures
 * throughput and latency. Use several rounds: in the first one, all JVMs still have to compile the code that moves
 * slots. In later rounds, only the joining node has to, because it is a new JVM.
 */
@Command(
        name = "resize",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "A node joins a filled cluster under load, and another leaves: errors, losses, latency, MB/s.")
final class Resize implements Callable<Integer> {
    private static final int THREADS = 8;
    private static final int KEYS_PER_THREAD = 1000;

    @Mixin
    private Lab lab = new Lab();

    @Option(names = "--keys", description = "keys to begin with (default: ${DEFAULT-VALUE})")
    private int keys = 1_000_000;

    @Option(names = "--value-bytes", description = "(default: ${DEFAULT-VALUE})")
    private int valueBytes = 100;

    @Option(names = "--ops", description = "requests a second of the Jedis threads (default: ${DEFAULT-VALUE})")
    private int ops = 2000;

    @Option(names = "--writes", description = "SETs a second of a further client; 0 = none (default: half of the peak)")
    private @Nullable Integer writes;

    @Option(names = "--before", description = "seconds of load before the first change (default: ${DEFAULT-VALUE})")
    private int beforeSeconds = 30;

    @Option(names = "--rounds", description = "how often a node joins and another leaves (default: ${DEFAULT-VALUE})")
    private int rounds = 2;

    @Option(names = "--timeline", description = "a file for the latency of each tenth of a second, as CSV")
    private @Nullable Path timeline;

    @Override
    public Integer call() throws IOException {
        try (ChaosCluster cluster = lab.start(lab.nodes + 1, "2g")) {
            Stock stock = new Stock(keys, number -> "stock:" + number, Stock.numbers(valueBytes));
            stock.lay(cluster);
            int perSecond = writes == null ? SteadyWrites.peak(cluster, valueBytes) / 2 : writes;
            try (JedisLoad load = new JedisLoad(cluster, THREADS, ops, "load:", KEYS_PER_THREAD, valueBytes);
                    SteadyWrites beside = new SteadyWrites(cluster, valueBytes, perSecond)) {
                return run(cluster, stock, load, beside);
            }
        }
    }

    private int run(ChaosCluster cluster, Stock stock, JedisLoad load, SteadyWrites beside) {
        double bytesPerKey = (double) stock.bytes() / keys;
        Moves moves = new Moves(
                cluster,
                load,
                () -> Arrays.stream(cluster.keyCounts())
                        .mapToDouble(count -> count * bytesPerKey)
                        .toArray());
        load.start();
        moves.quiet("warm up", Duration.ofSeconds(beforeSeconds));
        load.forgetPhases();
        moves.quiet("before", Duration.ofSeconds(beforeSeconds));
        int joining = lab.nodes;
        for (int round = 1; round <= rounds; round++) {
            int leaving = 1 + (round - 1) % lab.nodes; // node 0 must stay, because it is queried all the time
            moves.join(joining);
            moves.quiet("between", Duration.ofSeconds(3));
            moves.leave(leaving);
            moves.quiet("after", Duration.ofSeconds(3));
            joining = leaving;
        }
        load.stop();
        if (timeline != null) {
            load.timeline().write(timeline);
        }
        SteadyWrites.Outcome further = beside.stop();
        System.out.println(further);
        return Lab.conclude(cluster, load, List.of(further.flaw()), stock);
    }
}
