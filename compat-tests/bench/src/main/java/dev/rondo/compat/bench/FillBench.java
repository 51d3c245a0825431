package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import org.awaitility.Awaitility;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/**
 * {@code rondo bench fill}: how long a server takes to fill a new one. A redis-server gets a replica, and a Rondo
 * cluster of one node gets a second node. Either way, the new process receives all keys. Its start does not count.
 *
 * <p>Rondo's time begins when the old node has the new one in its slot table. It includes the handover of half of the
 * slots. The latencies of its clients count from the start of the new process.
 */
@Command(
        name = "fill",
        mixinStandardHelpOptions = true,
        description = "Measures how long redis-server takes to fill a new replica, and Rondo to fill a new node.")
final class FillBench implements Callable<Integer> {
    private static final int SLOTS = 16384;
    private static final int PIPELINE_BYTES = 100_000;
    private static final int FIRST_CHARACTER = '!';
    private static final int CHARACTERS = 94;
    private static final int KEYS_OF_SHAPE = 1_000_000;
    private static final int SHAPE_PIPELINE_DEPTH = 1000;

    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration JOIN_POLL = Duration.ofMillis(20);

    /**
     * One fill.
     *
     * @param serverSeconds processor time of both servers
     * @param p99Ms that of the clients meanwhile
     */
    private record Result(double seconds, double serverSeconds, double p99Ms) {}

    /** The keys of one row of the table. For the last three parameters, see {@link Pipelines#fill}. */
    private record Contents(String name, int keys, int depth, IntFunction<List<String>> command) {}

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--data", split = ",", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    private List<Integer> dataBytes = List.of(100, 10_000);

    @Option(names = "--megabytes", description = "of all values together (default: ${DEFAULT-VALUE})")
    private int megabytes = 1000;

    @Option(
            names = "--shapes",
            split = ",",
            description = "instead of --data, a million keys of each of these, among ${COMPLETION-CANDIDATES}")
    private List<Shape> shapes = List.of();

    @Option(names = "--load", description = "requests of clients per second meanwhile (default: ${DEFAULT-VALUE})")
    private int load;

    @Option(names = "--secret", description = "Rondo encrypts what its nodes send; redis-server does not")
    private boolean hasSecret;

    @Option(
            names = "--appendonly",
            description = "Rondo logs what it receives; redis-server would write its log only after the fill")
    private boolean hasLog;

    @Override
    public Integer call() throws InterruptedException {
        if (load > 0 && !shapes.isEmpty()) {
            System.err.println("rondo: --load needs the strings of --data, so it does not work with --shapes");
            return 2;
        }
        System.out.printf(
                "%d cores, Java %s; %s, %d requests per second, %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                shapes.isEmpty() ? megabytes + " MB of random text" : "a million keys",
                load,
                rounds);
        System.out.println(
                "| Values | redis-server, s | Rondo, s | ratio | Rondo's processor time, s | p99 of both, ms |");
        System.out.println("|---|---|---|---|---|---|");
        for (Contents contents : allContents()) {
            List<Result> redis = new ArrayList<>();
            List<Result> rondo = new ArrayList<>();
            for (int round = 0; round < rounds; round++) {
                redis.add(fillRedis(contents));
                rondo.add(fillRondo(contents));
            }
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.1f | %.1f | **%.2f** | %.1f | %.1f / %.1f |%n",
                    contents.name,
                    Measurement.median(redis, Result::seconds),
                    Measurement.median(rondo, Result::seconds),
                    Measurement.medianRatio(rondo, redis, Result::seconds),
                    Measurement.median(rondo, Result::serverSeconds),
                    Measurement.median(redis, Result::p99Ms),
                    Measurement.median(rondo, Result::p99Ms));
        }
        return 0;
    }

    /** Redis gets its fastest settings: no file on either side, no delay, and no compression. */
    private Result fillRedis(Contents contents) throws InterruptedException {
        try (ServerProcess primary = RedisServers.plain("--repl-diskless-sync-delay", "0", "--rdbcompression", "no");
                ServerProcess replica = RedisServers.plain("--repl-diskless-load", "swapdb")) {
            int keys = write(primary, contents);
            try (SteadyClients clients = warmClients(RedisClient.create(address(primary)), keys)) {
                clients.count();
                replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
                Result result = measure(
                        List.of(primary, replica),
                        clients,
                        () -> info(replica, "replication").contains("master_link_status:up"));
                Pipelines.requireKeys(keys, List.of(replica));
                return result;
            }
        }
    }

    private Result fillRondo(Contents contents) throws InterruptedException {
        try (RondoCluster cluster = RondoCluster.startAsUsersDo(1, directives())) {
            int keys = write(cluster.node(0), contents);
            try (SteadyClients clients = warmClients(RedisClusterClient.create(address(cluster.node(0))), keys)) {
                clients.count();
                ServerProcess joining = cluster.addNode();
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .pollInterval(JOIN_POLL)
                        .until(() ->
                                cluster.node(0).ask("CLUSTER", "INFO").asText().contains("cluster_known_nodes:2"));
                String share = "cluster_slots_primary:" + SLOTS / 2 + "\r\ncluster_slots_replica:" + SLOTS / 2 + "\r\n";
                Result result = measure(
                        cluster.nodes(),
                        clients,
                        () -> joining.answersPing() && info(joining, "cluster").contains(share));
                Pipelines.requireKeys(keys, cluster.awaitOk().nodes());
                return result;
            }
        }
    }

    private String[] directives() {
        List<String> all = new ArrayList<>(List.of("--save", ""));
        if (hasSecret) {
            all.addAll(List.of("--cluster-secret", UUID.randomUUID().toString()));
        }
        if (hasLog) {
            all.addAll(List.of("--appendonly", "yes", "--auto-aof-rewrite-percentage", "0"));
        }
        return all.toArray(String[]::new);
    }

    private static HostAndPort address(ServerProcess server) {
        return new HostAndPort("127.0.0.1", server.port());
    }

    private SteadyClients warmClients(UnifiedJedis jedis, int keys) throws InterruptedException {
        SteadyClients clients = new SteadyClients(jedis, keys, load);
        if (load > 0) {
            Thread.sleep(WARM_UP.toMillis());
        }
        return clients;
    }

    private static String info(ServerProcess server, String section) {
        return server.ask("INFO", section).asText();
    }

    private static Result measure(List<ServerProcess> servers, SteadyClients clients, Callable<Boolean> isFilled) {
        double secondsBefore = ProcessorTime.secondsOf(servers);
        long beginNs = System.nanoTime();
        Awaitility.await()
                .atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofMillis(100))
                .until(isFilled);
        return new Result(
                (System.nanoTime() - beginNs) / 1e9, ProcessorTime.secondsOf(servers) - secondsBefore, clients.stop());
    }

    /** Returns the number of keys, when the server is idle again. */
    private static int write(ServerProcess server, Contents contents) {
        Pipelines.fill(server, contents.keys, contents.depth, contents.command);
        ProcessorTime.awaitIdle(List.of(server));
        return contents.keys;
    }

    private List<Contents> allContents() {
        return shapes.isEmpty()
                ? dataBytes.stream().map(this::strings).toList()
                : shapes.stream().map(FillBench::ofShape).toList();
    }

    private static Contents ofShape(Shape shape) {
        return new Contents(shape.name().toLowerCase(Locale.ROOT), KEYS_OF_SHAPE, SHAPE_PIPELINE_DEPTH, shape::command);
    }

    private Contents strings(int bytes) {
        int keys = Math.toIntExact(megabytes * 1_000_000L / bytes);
        int depth = Math.max(1, PIPELINE_BYTES / bytes);
        String text = new Random(1)
                .ints(depth + bytes, FIRST_CHARACTER, FIRST_CHARACTER + CHARACTERS)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return new Contents(String.format(Locale.ROOT, "%,d bytes", bytes), keys, depth, number -> {
            int from = number % depth;
            return List.of("SET", "key:" + number, text.substring(from, from + bytes));
        });
    }
}
