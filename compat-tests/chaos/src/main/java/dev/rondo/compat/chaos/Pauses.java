package dev.rondo.compat.chaos;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.load.WritingClient;
import dev.rondo.compat.chaos.load.WritingProgram;
import dev.rondo.compat.chaos.load.WritingThreads;
import dev.rondo.compat.checks.Report;
import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import redis.clients.jedis.HostAndPort;

/**
 * Measures how a killed node affects the threads of applications: the longest time in which a thread completes no
 * write. The clients know the cluster, and retry by themselves.
 */
@Command(
        name = "pauses",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "kill -9 many times: the longest pause of a thread that uses Jedis, Lettuce or redis-py.")
final class Pauses implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration AT_LEAST = Duration.ofSeconds(2);
    private static final double GOING_MS = 200;

    @Mixin
    private Lab lab = new Lab();

    @Option(names = "--times", description = "how often (default: ${DEFAULT-VALUE})")
    int times = 20;

    @Option(
            names = "--clients",
            split = ",",
            description = "of jedis, lettuce and redis-py (default: ${DEFAULT-VALUE})")
    List<String> names = List.of("jedis", "lettuce", "redis-py");

    @Option(
            names = "--program",
            description = "one more client, NAME=COMMAND; what it must do is written in WritingProgram")
    private Map<String, String> programs = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException {
        try (ChaosCluster cluster = lab.start(lab.nodes, "512m")) {
            System.out.print(table(measure(cluster), lab.mode));
            return 0;
        }
    }

    /** Returns the pauses after each kill, by the name of the client. */
    Map<String, List<WritingClient.Pause>> measure(ChaosCluster cluster) {
        List<WritingClient> clients = clients(cluster);
        Map<String, List<WritingClient.Pause>> pauses = new LinkedHashMap<>();
        clients.forEach(client -> pauses.put(client.name(), new ArrayList<>()));
        SplittableRandom random = new SplittableRandom(lab.seed);
        try {
            clients.forEach(WritingClient::start);
            LockSupport.parkNanos(WARM_UP.toNanos());
            for (int i = 0; i < times; i++) {
                awaitGoing(clients);
                clients.forEach(WritingClient::forget);
                int victim = random.nextInt(lab.nodes);
                cluster.kill(victim);
                LockSupport.parkNanos(AT_LEAST.toNanos());
                awaitGoing(clients);
                StringBuilder line = new StringBuilder("node " + victim);
                for (WritingClient client : clients) {
                    WritingClient.Pause pause = client.pause();
                    requireNonNull(pauses.get(client.name())).add(pause);
                    line.append(String.format(Locale.ROOT, "  %s %.0f ms", client.name(), pause.longestMs()));
                }
                System.out.println(line);
                cluster.restart(victim);
                Lab.awaitWhole(cluster);
            }
        } finally {
            clients.forEach(WritingClient::close);
        }
        return pauses;
    }

    private static void awaitGoing(List<WritingClient> clients) {
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> clients.stream().allMatch(client -> client.pause().presentMs() < GOING_MS));
    }

    private List<WritingClient> clients(ChaosCluster cluster) {
        List<HostAndPort> nodes = IntStream.range(0, lab.nodes)
                .mapToObj(place -> new HostAndPort(
                        cluster.network().host(place), cluster.network().port(place)))
                .toList();
        String addresses = nodes.stream().map(HostAndPort::toString).collect(Collectors.joining(","));
        List<WritingClient> clients = new ArrayList<>();
        for (String name : names) {
            clients.add(
                    switch (name) {
                        case "jedis" -> jedis(nodes);
                        case "lettuce" -> lettuce(nodes);
                        case "redis-py" -> redisPy(addresses);
                        default -> throw new IllegalArgumentException("there is no client " + name);
                    });
        }
        programs.forEach(
                (name, command) -> clients.add(new WritingProgram(name, List.of(command.split(" ")), addresses)));
        return clients;
    }

    /** Uses the settings of server/docs/start/clients.md. */
    private static WritingClient jedis(List<HostAndPort> nodes) {
        redis.clients.jedis.RedisClusterClient client = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(java.util.Set.copyOf(nodes))
                .maxAttempts(10)
                .build();
        return new WritingThreads("jedis", client::set, client::close);
    }

    /** Uses the settings of server/docs/start/clients.md. */
    private static WritingClient lettuce(List<HostAndPort> nodes) {
        RedisClusterClient client = RedisClusterClient.create(nodes.stream()
                .map(node -> RedisURI.create("redis://" + node + "?timeout=2s"))
                .toList());
        client.setOptions(ClusterClientOptions.builder()
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .nodeFilter(node -> !node.is(NodeFlag.FAIL))
                .validateClusterNodeMembership(false)
                .build());
        StatefulRedisClusterConnection<String, String> connection = client.connect();
        return new WritingThreads("lettuce", connection.sync()::set, client::shutdown);
    }

    private static WritingClient redisPy(String addresses) {
        String python = ChildProcessBuilder.PYTHON;
        String script = RepositoryRoot.find()
                .resolve("compat-tests/clients/src/test/python/redis_py.py")
                .toString();
        return new WritingProgram("redis-py", List.of(python, script, "pauses"), addresses);
    }

    static String table(Map<String, List<WritingClient.Pause>> pauses, String mode) {
        StringBuilder table = new StringBuilder(
                "| client | mode | kills | longest pause of a thread, ms: p50 / max | errors seen |\n|---|---|---|---|---|\n");
        pauses.forEach((name, all) -> {
            List<Double> ms = all.stream().map(WritingClient.Pause::longestMs).toList();
            table.append(String.format(
                    Locale.ROOT,
                    "| %s | %s | %d | %.0f / %.0f | %d |%n",
                    name,
                    mode,
                    all.size(),
                    Report.percentile(ms, 50),
                    Report.percentile(ms, 100),
                    all.stream().mapToInt(WritingClient.Pause::errors).sum()));
        });
        return table.toString();
    }
}
