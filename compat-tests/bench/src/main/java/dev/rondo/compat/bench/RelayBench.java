package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.HaProxy;
import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code rondo bench relay}: what a client of a replicated server pays for not knowing the primary. */
@Command(
        name = "relay",
        mixinStandardHelpOptions = true,
        description = "Compares a replica's main port with the primary and with HAProxy, and times planned switches.")
final class RelayBench implements Callable<Integer> {
    private static final RedisBenchmark BENCHMARK = new RedisBenchmark(50, 100, 1000);
    private static final int GETS = 100_000;
    private static final int CONNECTIONS = 10_000;

    @Option(names = "--rounds", description = "the measured turns of each address (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--warm-up", description = "the turns before these (default: ${DEFAULT-VALUE})")
    private int warmUpRounds = 5;

    @Option(names = "--switches", description = "the planned switches that are timed (default: ${DEFAULT-VALUE})")
    private int switches = 10;

    @Override
    public Integer call() throws IOException {
        try (RondoGroup group = RondoGroup.startOf(
                RondoNodes.commandLineAsUsersDo("1g"),
                3,
                port -> List.of("--metrics-port", Integer.toString(HaProxy.metricsPort(port))))) {
            try (ServerProcess proxy = HaProxy.start(List.of(group.primary()))) {
                Map<String, Integer> ports = new LinkedHashMap<>();
                ports.put("the primary", group.primary().port());
                ports.put("a replica", group.replicas().get(0).port());
                ports.put("HAProxy before the primary", proxy.port());
                BENCHMARK.run(proxy.port(), false, "SET", 1, CONNECTIONS);
                compare("GET", ports, port -> BENCHMARK.run(port, false, "GET", 1, GETS));
                compare(
                        "connect, GET and close",
                        ports,
                        port -> BENCHMARK.runWithNewConnections(port, "GET", CONNECTIONS));
            }
            timeSwitches(group);
        }
        return 0;
    }

    private void compare(String title, Map<String, Integer> ports, IntFunction<Measurement> turn) {
        Map<String, List<Measurement>> turns = new LinkedHashMap<>();
        for (int round = -warmUpRounds; round < rounds; round++) {
            for (Map.Entry<String, Integer> each : ports.entrySet()) {
                Measurement result = turn.apply(each.getValue());
                if (round >= 0) {
                    turns.computeIfAbsent(each.getKey(), name -> new ArrayList<>())
                            .add(result);
                }
            }
        }
        List<Measurement> direct = turns.values().iterator().next();
        System.out.printf("%n| %s at | a second | ratio |%n|---|---|---|%n", title);
        turns.forEach((name, results) -> System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %.2f |%n",
                name,
                Measurement.median(results, Measurement::requestsPerSecond),
                Measurement.medianRatio(results, direct, Measurement::requestsPerSecond)));
    }

    /** One client at each node writes without a break. As many switches come first, to warm the nodes up. */
    private void timeSwitches(RondoGroup group) {
        AtomicLong longestNs = new AtomicLong();
        AtomicBoolean isOver = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<CompletableFuture<Void>> writers = group.nodes().stream()
                .map(node -> CompletableFuture.runAsync(() -> write(node, longestNs, isOver), threads))
                .toList();
        double[] pausesMs = new double[2 * switches];
        try {
            for (int i = 0; i < pausesMs.length; i++) {
                longestNs.set(0);
                group.failOver();
                pausesMs[i] = longestNs.get() / 1e6;
            }
        } finally {
            isOver.set(true);
            threads.shutdown();
        }
        writers.forEach(CompletableFuture::join);
        double[] warm = Arrays.copyOfRange(pausesMs, switches, pausesMs.length);
        System.out.printf(
                Locale.ROOT,
                "%nThe longest wait of a client in a planned switch: %.0f ms in the first one."
                        + " Later, the median is %.0f ms, and the most %.0f ms.%n",
                pausesMs[0],
                Measurement.median(warm),
                Arrays.stream(warm).max().orElseThrow());
    }

    private static void write(ServerProcess node, AtomicLong longestNs, AtomicBoolean isOver) {
        try (RespConnection client = node.connect()) {
            while (!isOver.get()) {
                long beganAtNs = System.nanoTime();
                client.command("INCR", "count").asLong();
                longestNs.accumulateAndGet(System.nanoTime() - beganAtNs, Math::max);
            }
        }
    }
}
