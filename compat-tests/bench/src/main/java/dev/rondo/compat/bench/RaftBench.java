package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.RondoCluster;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code rondo bench raft}: writes that a majority has on disk, and linearizable reads, of three Rondo nodes and of
 * three members of etcd. The two take turns. Both have as many connections and requests in flight, as many keys, and
 * their data on the same disk.
 */
@Command(
        name = "raft",
        mixinStandardHelpOptions = true,
        description = "Measures committed writes and linearizable reads of three Rondo nodes and of etcd.")
final class RaftBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int CONNECTIONS = 50;
    private static final int KEYS = 10_000;

    /** Enough to write nearly every key once. */
    private static final int WARM_UP_REQUESTS = 5 * KEYS;

    @Option(names = "--rounds", description = "how often each measurement is repeated (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", description = "how long a measurement takes (default: ${DEFAULT-VALUE})")
    private double seconds = 10;

    @Option(
            names = "--warm-up",
            description = "seconds of load on each cluster before: a JVM is slow at first (default: ${DEFAULT-VALUE})")
    private double warmUpSeconds = 90;

    @Option(names = "--etcd", description = "the program of etcd (default: ${DEFAULT-VALUE})")
    private String etcd = "etcd";

    private final PrintStream out;

    RaftBench() {
        this(System.out);
    }

    RaftBench(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        out.printf(
                "%d cores, Java %s; %d connections, %d requests in flight on each, %d keys, values of %d bytes,"
                        + " %d rounds in turns, medians%n%n",
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                CONNECTIONS,
                EtcdLoad.DEPTH,
                KEYS,
                EtcdLoad.VALUE_BYTES,
                rounds);
        Optional<String> version = EtcdCluster.version(etcd);
        try (RondoCluster rondo = RondoCluster.startAsUsersDo(NODES, "--commit-mode", "raft")) {
            LoadedCluster ofRondo = loaded(rondo);
            if (version.isEmpty()) {
                out.printf(
                        "%s can't be run, so only Rondo is measured. Install etcd (Debian, Ubuntu: apt-get install"
                                + " etcd-server), or name its program with --etcd.%n%n",
                        etcd);
                compare(List.of(ofRondo));
                return 0;
            }
            try (EtcdCluster members = EtcdCluster.start(etcd)) {
                EtcdLoad load = new EtcdLoad(members, CONNECTIONS, KEYS);
                compare(List.of(new LoadedCluster("etcd " + version.get(), members.members(), load::run), ofRondo));
                if (load.refused() > 0) {
                    out.printf("%netcd refused %d requests, as it does during an election%n", load.refused());
                }
            }
        }
        return 0;
    }

    private static LoadedCluster loaded(RondoCluster rondo) {
        // It uses one slot of each node, with this number of keys in each.
        int keysOfSlot = KEYS / NODES;
        RedisBenchmark benchmark = new RedisBenchmark(CONNECTIONS, EtcdLoad.VALUE_BYTES, keysOfSlot);
        int port = rondo.node(0).port();
        return new LoadedCluster(
                "Rondo", rondo.nodes(), (test, requests) -> benchmark.run(port, true, test, EtcdLoad.DEPTH, requests));
    }

    private void compare(List<LoadedCluster> clusters) {
        new Contest(rounds, seconds, warmUpSeconds, WARM_UP_REQUESTS).run(clusters, out);
    }
}
