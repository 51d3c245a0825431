package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench types}: runs all tests of redis-benchmark against redis-server and a Rondo node. Both run without
 * cluster mode, because MSET of random keys does not work in a cluster.
 *
 * <p>The tests run in the order of redis-benchmark, because some need the data of earlier ones. For example, SPOP
 * removes what SADD has added. Keys, members and scores are random numbers from a range as large as the number of
 * requests, so that most commands find or add an element.
 */
@Command(
        name = "types",
        mixinStandardHelpOptions = true,
        description = "Runs every test of redis-benchmark against redis-server and a plain Rondo side by side.")
final class TypesBench implements Callable<Integer> {
    private static final int MAX_REQUESTS = 2_000_000;
    /**
     * Divisor for the requests of LRANGE tests. LRANGE returns hundreds of elements, so fewer requests take as long.
     */
    private static final int LRANGE_SHARE = 10;

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--depths", split = ",", description = "pipeline depths (default: ${DEFAULT-VALUE})")
    private List<Integer> depths = List.of(1, 16);

    @Option(names = "--tests", split = ",", description = "tests of redis-benchmark (default: ${DEFAULT-VALUE})")
    private List<String> tests = List.of(
            "PING_INLINE",
            "PING_MBULK",
            "SET",
            "GET",
            "INCR",
            "LPUSH",
            "RPUSH",
            "LPOP",
            "RPOP",
            "SADD",
            "HSET",
            "SPOP",
            "ZADD",
            "ZPOPMIN",
            "LRANGE_100",
            "LRANGE_300",
            "LRANGE_500",
            "LRANGE_600",
            "MSET",
            "EVAL");

    @Option(names = "--clients", description = "connections (default: ${DEFAULT-VALUE})")
    private int clients = 50;

    @Option(names = "--data", description = "bytes of a value (default: ${DEFAULT-VALUE})")
    private int dataBytes = 100;

    @Option(
            names = "--requests",
            description = "requests of one measurement at depth 1, four times as many at higher ones, a tenth of LRANGE"
                    + " (default: ${DEFAULT-VALUE})")
    private int requestsAtDepth1 = 100_000; // the default of redis-benchmark

    @Override
    public Integer call() {
        System.out.printf(
                "%d cores, Java %s; redis-benchmark -c %d -d %d, -r as many as requests, %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                clients,
                dataBytes,
                rounds);
        List<Comparison> rows = new ArrayList<>();
        for (int depth : depths) {
            for (String test : tests) {
                rows.add(new Comparison(test, workload(test, depth)));
            }
        }
        try (ServerProcess redis = RedisServers.plain();
                ServerProcess rondo = RondoNodes.plainAsUsersDo()) {
            List<Contender> servers = List.of(new Contender("redis-server", redis), new Contender("Rondo", rondo));
            compare(rows, servers);
            rows.sort(Comparator.comparingInt(row -> tests.indexOf(row.label())));
            Comparison.print(System.out, "All types", servers.get(0), servers.get(1), rows);
        }
        return 0;
    }

    private void compare(List<Comparison> rows, List<Contender> servers) {
        for (int round = -1; round < rounds; round++) {
            int depth = 0;
            for (Comparison row : rows) {
                if (row.load().depth() != depth) { // each pass through the tests starts without collections
                    depth = row.load().depth();
                    servers.forEach(TypesBench::removeCollections);
                }
                if (round < 0) { // warm-up: the JVM compiles
                    servers.forEach(server -> server.run(row.load()));
                } else {
                    row.measure(round, servers);
                }
            }
        }
    }

    private static void removeCollections(Contender server) {
        server.processes().get(0).ask("DEL", "mylist", "myset", "myhash", "myzset");
    }

    private Workload workload(String test, int depth) {
        int keys = Math.min(MAX_REQUESTS, requestsAtDepth1 * (depth == 1 ? 1 : 4));
        int requests = test.startsWith("LRANGE") ? keys / LRANGE_SHARE : keys;
        return new Workload(test, depth, clients, dataBytes, keys, requests);
    }
}
