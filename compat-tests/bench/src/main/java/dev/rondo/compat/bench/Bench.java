package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisCluster;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code rondo bench}: runs redis-benchmark against Redis and Rondo on the same machine. The two take turns, so that
 * both see the same drift in the speed of the machine. Prints a Markdown table of medians. The ratio is the median of
 * the ratios of all rounds.
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        subcommands = {
            TypesBench.class,
            DiskBench.class,
            RaftBench.class,
            GatewayBench.class,
            FailoverBench.class,
            MemoryBench.class,
            FillBench.class,
            TailBench.class
        },
        description = "Runs redis-benchmark against Redis and Rondo side by side.")
public final class Bench implements Callable<Integer> {
    /** The servers to compare. */
    enum Setup {
        /** redis-server and one Rondo node. */
        ONE,
        /**
         * A Redis Cluster of three primaries and three replicas, and three Rondo nodes with one replica of each slot.
         */
        CLUSTER
    }

    private static final String PORT = "{port}";

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--depths", split = ",", description = "pipeline depths (default: ${DEFAULT-VALUE})")
    private List<Integer> depths = List.of(1, 16, 100);

    @Option(
            names = "--tests",
            split = ",",
            description = "tests of redis-benchmark, or MIX: one SET for ten GETs (default: ${DEFAULT-VALUE})")
    private List<String> tests = List.of("SET", "GET");

    @Option(names = "--setups", split = ",", description = "among ${COMPLETION-CANDIDATES} (default: both)")
    private List<Setup> setups = List.of(Setup.ONE, Setup.CLUSTER);

    @Option(names = "--clients", split = ",", description = "connections (default: ${DEFAULT-VALUE})")
    private List<Integer> clients = List.of(50);

    @Option(names = "--data", split = ",", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    private List<Integer> dataBytes = List.of(100);

    @Option(names = "--keys", description = "distinct keys (default: ${DEFAULT-VALUE})")
    private int keys = 100_000;

    @Option(names = "--appendonly", description = "both sides write an append-only log, and sync it every second")
    private boolean isAppendOnly;

    @Option(
            names = "--server",
            paramLabel = "NAME=COMMAND",
            description =
                    "a further server to compare one node with. It must be one process that stays in the foreground."
                            + " A shell runs the command in an empty folder,"
                            + " with {port} replaced: 'Valkey=valkey-server --port {port} --bind 127.0.0.1 --save \"\"'")
    private Map<String, String> otherServers = new LinkedHashMap<>();

    @Option(names = "--plot", paramLabel = "FILE", description = "also draws the ratios, as SVG")
    private @Nullable Path plotFile;

    @Spec
    private CommandSpec spec;

    private final RatioPlot plot = new RatioPlot();

    public static void main(String[] args) {
        System.exit(Options.of(new Bench()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        checkOptions();
        System.out.printf(
                "%d cores, Java %s; redis-benchmark -c %s -d %s -r %d (at most 256 MB)%s, %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                listed(clients),
                listed(dataBytes),
                keys,
                isAppendOnly ? ", appendonly yes" : "",
                rounds);
        String[] directives = {"--save", "", "--appendonly", isAppendOnly ? "yes" : "no", "--appendfsync", "everysec"};
        if (setups.contains(Setup.ONE)) {
            compareOneNode(directives);
        }
        if (setups.contains(Setup.CLUSTER)) {
            try (RedisCluster redis = RedisCluster.start(1, directives);
                    RondoCluster rondo = RondoCluster.startAsUsersDo(3, directives)) {
                compare("Three nodes", List.of(new Contender("Redis Cluster 3+3", redis.nodes())), rondo);
            }
        }
        if (plotFile != null) {
            Files.writeString(plotFile, plot.toSvg());
        }
        return 0;
    }

    private void checkOptions() {
        if (!otherServers.isEmpty() && !setups.contains(Setup.ONE)) {
            throw new ParameterException(spec.commandLine(), "--server needs the setup ONE.");
        }
        if (tests.contains(PipelinedLoad.MIX) && setups.contains(Setup.CLUSTER)) {
            throw new ParameterException(spec.commandLine(), "The test MIX needs --setups ONE.");
        }
        if (plotFile != null && !Files.isWritable(plotFile.toAbsolutePath().resolveSibling("."))) {
            throw new ParameterException(spec.commandLine(), "The folder of " + plotFile + " can't be written.");
        }
        otherServers.forEach((name, command) -> {
            if (!command.contains(PORT)) {
                throw new ParameterException(spec.commandLine(), "The command of " + name + " must contain " + PORT);
            }
        });
    }

    private static String listed(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private void compareOneNode(String[] directives) {
        List<Contender> peers = new ArrayList<>();
        try (RondoCluster rondo = RondoCluster.startAsUsersDo(1, directives)) {
            peers.add(new Contender("redis-server", RedisServers.plain(directives)));
            otherServers.forEach((name, command) -> peers.add(new Contender(name, start(command))));
            compare("One node", peers, rondo);
        } finally {
            peers.forEach(peer -> peer.processes().forEach(ServerProcess::close));
        }
    }

    private static ServerProcess start(String command) {
        int port = RondoNodes.freePort();
        Path folder = ServerProcess.newFolder("other-" + port);
        List<String> shell = List.of("sh", "-c", "exec " + command.replace(PORT, Integer.toString(port)));
        return new ServerProcess(command, "127.0.0.1", port, folder, shell)
                .launch()
                .awaitPong();
    }

    private void compare(String title, List<Contender> peers, RondoCluster cluster) {
        Contender rondo = new Contender("Rondo", cluster.nodes());
        List<Contender> servers =
                Stream.concat(peers.stream(), Stream.of(rondo)).toList();
        List<Comparison> rows = new ArrayList<>();
        for (int bytes : dataBytes) {
            rows.addAll(measure(servers, rows(bytes)));
        }
        for (Contender peer : peers) {
            Comparison.print(System.out, title, peer, rondo, rows);
            plot.heading(title + " against " + peer.name());
            rows.forEach(row -> plot.bar(row.label() + ", depth " + row.load().depth(), row.speedRatio(rondo, peer)));
        }
    }

    private List<Comparison> measure(List<Contender> servers, List<Comparison> rows) {
        for (Contender server : servers) {
            server.fill(rows.get(0).load());
            rows.forEach(row -> server.run(row.load())); // the JVM compiles
            if (ProcessorTime.spin(server.processes())) {
                System.out.printf("%s stays busy without load. That slows down all other servers.%n%n", server.name());
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (Comparison row : rows) {
                row.measure(round, servers);
            }
        }
        return rows;
    }

    private List<Comparison> rows(int bytes) {
        List<Comparison> rows = new ArrayList<>();
        for (int connections : clients) {
            for (String test : tests) {
                String label = test
                        + (dataBytes.size() > 1 ? ", " + bytes + " B" : "")
                        + (clients.size() > 1 ? ", " + connections + " clients" : "");
                for (int depth : depths) {
                    rows.add(new Comparison(label, Workload.ofSeconds(test, depth, connections, bytes, keys)));
                }
            }
        }
        return rows;
    }
}
