package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RondoCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code rondo profile}: where nodes spend processor time and allocate memory under the load of redis-benchmark. */
@Command(
        name = "profile",
        mixinStandardHelpOptions = true,
        description = "Shows the processor time and the allocation for each request, by stage.")
public final class Profile implements Callable<Integer> {
    private static final int CLIENTS = 50;
    private static final int KEYS = 100_000;
    private static final double NS_PER_US = 1000;

    @Option(names = "--nodes", description = "1, or 3 and more for a cluster (default: ${DEFAULT-VALUE})")
    private int nodes = 1;

    @Option(names = "--tests", split = ",", description = "tests of redis-benchmark (default: ${DEFAULT-VALUE})")
    private List<String> tests = List.of("SET", "GET");

    @Option(names = "--depths", split = ",", description = "pipeline depths (default: ${DEFAULT-VALUE})")
    private List<Integer> depths = List.of(1, 16, 100);

    @Option(names = "--data", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    private int dataBytes = 100;

    @Option(names = "--warm-up", description = "runs of each workload before (default: ${DEFAULT-VALUE})")
    private int warmUps = 3;

    @Option(names = "--requests", description = "upper limit of requests per run (default: enough for a few seconds)")
    private int maxRequests = Integer.MAX_VALUE;

    @Option(names = "--out", description = "the folder for the sampled stacks (default: ${DEFAULT-VALUE})")
    private Path folder = Path.of("target", "profile");

    @Parameters(description = "directives for the nodes, after --: -- --commit-mode raft")
    private String[] directives = {};

    /** What one request of a workload costs in each stage. */
    private record Column(String title, Map<Stage, Double> timeNs, Map<Stage, Double> bytes) {}

    private final PrintStream out;

    Profile(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        System.exit(Options.of(new Profile(System.out)).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        List<Workload> loads = tests.stream()
                .flatMap(
                        test -> depths.stream().map(depth -> Workload.ofSeconds(test, depth, CLIENTS, dataBytes, KEYS)))
                .map(load -> load.withAtMost(maxRequests))
                .toList();
        List<Column> columns = new ArrayList<>();
        String[] all =
                Stream.concat(Stream.of("--save", ""), Stream.of(directives)).toArray(String[]::new);
        try (RondoCluster cluster = RondoCluster.startAsUsersDo(nodes, all)) {
            Contender rondo = new Contender("Rondo", cluster.nodes());
            Profiler profiler = new Profiler(cluster.nodes(), folder);
            rondo.fill(loads.get(0));
            for (int i = 0; i < warmUps; i++) {
                loads.forEach(rondo::run);
            }
            for (Workload load : loads) {
                columns.add(measure(rondo, profiler, load));
            }
        }
        print("Processor time, ns", columns, Column::timeNs);
        print("Allocation, bytes", columns, Column::bytes);
        out.println("All figures are for one request, and for all nodes together. The stacks are in " + folder);
        return 0;
    }

    /**
     * The samples divide the time that Linux has counted in a run without the profiler. So the profiler's own work
     * changes only the shares, and not the sum.
     */
    private static Column measure(Contender rondo, Profiler profiler, Workload load) throws IOException {
        String name = load.test().toLowerCase(Locale.ROOT) + "-depth" + load.depth();
        double requestNs = rondo.run(load).serverUs() * NS_PER_US;
        profiler.start(Profiler.Event.TIME);
        rondo.run(load);
        Map<Stage, Long> time = profiler.stop(name + "-time");
        long sampledNs = time.values().stream().mapToLong(Long::longValue).sum();
        profiler.start(Profiler.Event.ALLOCATION);
        rondo.run(load);
        Map<Stage, Long> bytes = profiler.stop(name + "-allocation");
        return new Column(
                load.test() + ", depth " + load.depth(),
                scaled(time, requestNs / sampledNs),
                scaled(bytes, 1.0 / load.requests()));
    }

    private static Map<Stage, Double> scaled(Map<Stage, Long> sums, double factor) {
        return sums.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, sum -> sum.getValue() * factor));
    }

    private void print(String title, List<Column> columns, Function<Column, Map<Stage, Double>> figures) {
        row(title, columns, Column::title);
        out.println("|---".repeat(columns.size() + 1) + "|");
        for (Stage stage : Stage.values()) {
            ToDoubleFunction<Column> figure = column -> figures.apply(column).getOrDefault(stage, 0.0);
            if (columns.stream().mapToDouble(figure).anyMatch(value -> Math.round(value) > 0)) {
                row(stage.label(), columns, column -> text(figure.applyAsDouble(column)));
            }
        }
        row(
                "**all**",
                columns,
                column -> text(figures.apply(column).values().stream().reduce(0.0, Double::sum)));
        out.println();
    }

    private void row(String first, List<Column> columns, Function<Column, String> cell) {
        out.println(columns.stream().map(cell).collect(Collectors.joining(" | ", "| " + first + " | ", " |")));
    }

    private static String text(double figure) {
        return String.format(Locale.ROOT, "%,.0f", figure);
    }
}
