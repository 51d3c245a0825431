package dev.rondo.compat.bench;

import dev.rondo.compat.bench.PipelinedLoad.Target;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench gateway}: one cluster of three nodes, used directly by a client that knows the slots, and by a
 * plain client through the gateway of one node. Both have as many connections, requests in flight and keys. It
 * measures twice: with redis-benchmark, and with a {@link PipelinedLoad}, which can use the same keys both ways.
 */
@Command(
        name = "gateway",
        mixinStandardHelpOptions = true,
        description = "Measures three nodes through the gateway of one of them, and directly.")
final class GatewayBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CONNECTIONS = 50;
    private static final int VALUE_BYTES = 100;
    private static final int KEYS = 100_000;

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 5;

    @Option(names = "--seconds", description = "how long a measurement takes (default: ${DEFAULT-VALUE})")
    private double seconds = 4;

    @Option(names = "--warm-up", description = "seconds of each kind of load before (default: ${DEFAULT-VALUE})")
    private double warmUpSeconds = 20;

    @Option(names = "--depth", description = "requests in flight on a connection (default: ${DEFAULT-VALUE})")
    private int depth = 16;

    @Override
    public Integer call() {
        System.out.printf(
                "%d cores, Java %s; %d connections, %d requests in flight on each, %d keys, values of %d bytes,"
                        + " %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                CONNECTIONS,
                depth,
                KEYS,
                VALUE_BYTES,
                rounds);
        try (RondoCluster rondo = RondoCluster.startWithGatewaysAsUsersDo(NODES)) {
            int port = rondo.node(0).port();
            int gatewayPort = RondoCluster.gatewayOf(rondo.node(0));
            // With --cluster, redis-benchmark uses one slot of each node, with this number of keys in each.
            RedisBenchmark direct = new RedisBenchmark(CONNECTIONS, VALUE_BYTES, KEYS / NODES);
            RedisBenchmark plain = new RedisBenchmark(CONNECTIONS, VALUE_BYTES, KEYS);
            List<LoadedCluster> ways = List.of(
                    new LoadedCluster(
                            "direct", rondo.nodes(), (test, requests) -> direct.run(port, true, test, depth, requests)),
                    new LoadedCluster(
                            "gateway",
                            rondo.nodes(),
                            (test, requests) -> plain.run(gatewayPort, false, test, depth, requests)));
            System.out.println("redis-benchmark; the direct client uses only one slot of each node\n");
            new Contest(rounds, seconds, warmUpSeconds, 5 * KEYS).run(ways, System.out);
            System.out.println("\nThe same keys both ways, in all slots\n");
            rondo.nodes().forEach(node -> node.ask("FLUSHALL"));
            new Contest(rounds, seconds, 0, 20 * KEYS).run(withSameKeys(rondo), System.out);
        }
        return 0;
    }

    private List<LoadedCluster> withSameKeys(RondoCluster rondo) {
        List<List<ServerProcess>> owners = rondo.owners();
        List<Target> primaries = new ArrayList<>();
        for (ServerProcess node : rondo.nodes()) {
            int[] keys = IntStream.range(0, KEYS)
                    .filter(key -> owners.get(KeySlot.of(Ascii.bytes(PipelinedLoad.key(key))))
                            .get(0)
                            .equals(node))
                    .toArray();
            primaries.add(new Target(node.port(), keys));
        }
        Target gateway = new Target(
                RondoCluster.gatewayOf(rondo.node(0)), IntStream.range(0, KEYS).toArray());
        return List.of(
                new LoadedCluster(
                        "direct", rondo.nodes(), new PipelinedLoad(primaries, CONNECTIONS, depth, VALUE_BYTES)::run),
                new LoadedCluster(
                        "gateway",
                        rondo.nodes(),
                        new PipelinedLoad(List.of(gateway), CONNECTIONS, depth, VALUE_BYTES)::run));
    }
}
