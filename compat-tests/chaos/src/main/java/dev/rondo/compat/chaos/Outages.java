package dev.rondo.compat.chaos;

import dev.rondo.compat.chaos.fault.LoopDisk;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Kills all nodes of a cluster at once, again and again, and starts them in any order. The nodes have append-only logs,
 * or with Raft their part of its log. So everything acknowledged must be there again, and nothing deleted may return.
 * In a third of the rounds, one node comes much later than the others, or without Raft with an old folder.
 */
@Command(
        name = "outages",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "kill -9 of the whole cluster under load; it must come back with everything from its disks.")
final class Outages implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int MIN_LOAD_MS = 200;
    private static final int MAX_LOAD_MS = 3000;
    private static final int MAX_SINGLE_LOAD_MS = 400;
    private static final int MAX_DELAY_MS = 3000;
    private static final Duration HELD_BACK = Duration.ofSeconds(12);
    private static final Duration QUIET = Duration.ofMillis(500);

    @Option(names = "--times", description = "how often (default: ${DEFAULT-VALUE})")
    int times = 10;

    @Option(names = "--seed", description = "decides orders and moments (default: a random one)")
    long seed = ThreadLocalRandom.current().nextLong(1_000_000_000L);

    @Option(names = "--mode", description = "the commit mode: async, replica or raft (default: ${DEFAULT-VALUE})")
    String mode = "async";

    @Option(
            names = "--power-cut",
            description = "let the disks lose what was not forced to them, too; needs root, and loop mounts")
    boolean isPowerCut;

    @Option(names = "--single", description = "kill only one node each time; the others must go on. For mode raft")
    boolean isSingle;

    /** What is special about the node that starts last. */
    private enum Last {
        NOTHING,
        /** It comes long after the others, which wait for it. */
        HELD_BACK,
        /** It has the folder of an earlier round. Its own writes since then are only on the other nodes. */
        OLD_FOLDER
    }

    @Override
    public Integer call() throws IOException {
        if (isSingle && !isRaft()) {
            System.err.println("outages: only with mode raft is nothing lost when a single node dies");
            return 2;
        }
        System.out.printf("seed %d%n", seed);
        List<String> violations = run();
        violations.forEach(violation -> System.out.println("VIOLATION " + violation));
        System.out.println(violations.isEmpty() ? "OK" : "FAILED");
        return violations.isEmpty() ? 0 : 1;
    }

    /** Runs all rounds, or ends after the first violations, and returns these. */
    List<String> run() throws IOException {
        List<LoopDisk> disks = new ArrayList<>();
        try {
            for (int i = 0; isPowerCut && i < NODES; i++) {
                disks.add(LoopDisk.create());
            }
            try (RondoCluster cluster = start(disks)) {
                return run(cluster, disks);
            }
        } finally {
            disks.forEach(LoopDisk::close);
        }
    }

    private RondoCluster start(List<LoopDisk> disks) {
        List<String> directives = new ArrayList<>(List.of("--commit-mode", mode));
        if (!isRaft()) {
            directives.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
        }
        String[] all = directives.toArray(String[]::new);
        return disks.isEmpty()
                ? RondoCluster.start(NODES, all)
                : RondoCluster.startIn(
                        disks.stream()
                                .map(disk -> disk.folder().resolve("data"))
                                .toList(),
                        all);
    }

    private boolean isRaft() {
        return mode.equals("raft");
    }

    private List<String> run(RondoCluster cluster, List<LoopDisk> disks) throws IOException {
        Random random = new Random(seed);
        List<String> violations = new ArrayList<>();
        List<OutageClient> clients = OutageClient.all(random.nextLong());
        @Nullable OldFolder old = null;
        try {
            for (int round = 1; round <= times && violations.isEmpty(); round++) {
                List<ServerProcess> order = new ArrayList<>(cluster.nodes());
                Collections.shuffle(order, random);
                if (isSingle) {
                    Collections.swap(order, 0, order.indexOf(cluster.anyPrimary(random)));
                }
                Last last = last(random, old);
                List<ServerProcess> victims = isSingle ? order.subList(0, 1) : order;
                int writes = load(cluster, clients, victims, random, last);
                if (writes == 0) {
                    violations.add("no write was acknowledged");
                }
                for (int i = 0; i < disks.size(); i++) {
                    if (victims.contains(cluster.node(i))) {
                        disks.get(i).cutPower();
                        disks.get(i).restorePower();
                    }
                }
                if (last == Last.OLD_FOLDER && old != null) {
                    order.remove(old.node);
                    order.add(old.node);
                    old.restore();
                    old = null;
                }
                long startNs = System.nanoTime();
                start(victims, random, last);
                if (isSingle) { // the others answer while it starts; the next kill need not wait for a balance
                    violations.addAll(OutageClient.check(clients, order.get(1).port()));
                    order.get(0).awaitPong();
                } else {
                    victims.forEach(ServerProcess::awaitPong); // fails at once if a node refuses its files
                    cluster.awaitOk();
                    violations.addAll(
                            OutageClient.check(clients, cluster.anyNode().port()));
                }
                System.out.printf(
                        Locale.ROOT,
                        "%3d %-10s %5d writes, back after %.1f s%n",
                        round,
                        last.name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        writes,
                        (System.nanoTime() - startNs) / 1e9);
                if (old == null && violations.isEmpty() && !isRaft() && !isPowerCut) {
                    old = OldFolder.of(order.get(random.nextInt(NODES)));
                }
            }
            if (!violations.isEmpty()) {
                cluster.nodes().forEach(node -> System.out.println(node.tail()));
            }
        } finally {
            if (old != null) {
                ServerProcess.removeFolder(old.copy);
            }
        }
        return violations;
    }

    private Last last(Random random, @Nullable OldFolder old) {
        if (isSingle || random.nextInt(3) > 0) {
            return Last.NOTHING;
        }
        return old == null || random.nextBoolean() ? Last.HELD_BACK : Last.OLD_FOLDER;
    }

    /** Lets the clients write, and kills the victims. Returns the number of acknowledged writes. */
    private int load(
            RondoCluster cluster, List<OutageClient> clients, List<ServerProcess> victims, Random random, Last last) {
        clients.forEach(client -> client.start(cluster.anyNode().port()));
        LockSupport.parkNanos(
                Duration.ofMillis(random.nextInt(MIN_LOAD_MS, isSingle ? MAX_SINGLE_LOAD_MS : MAX_LOAD_MS))
                        .toNanos());
        clients.forEach(OutageClient::awaitFirstWrites);
        if (last == Last.OLD_FOLDER) {
            clients.forEach(OutageClient::stop); // the replicas must have what the lost folder has
            LockSupport.parkNanos(QUIET.toNanos());
        }
        victims.parallelStream().forEach(ServerProcess::kill);
        return clients.stream().mapToInt(OutageClient::stop).sum();
    }

    private static void start(List<ServerProcess> order, Random random, Last last) {
        for (int i = 0; i < order.size(); i++) {
            boolean isHeldBack = last == Last.HELD_BACK && i == order.size() - 1;
            if (i > 0) {
                LockSupport.parkNanos(
                        isHeldBack
                                ? HELD_BACK.toNanos()
                                : Duration.ofMillis(random.nextInt(MAX_DELAY_MS))
                                        .toNanos());
            }
            order.get(i).launch();
        }
    }

    /** The data folder of a node as it once was. */
    private record OldFolder(ServerProcess node, Path copy) {
        /** Copies the folder of a running node. If a file is deleted meanwhile, tries again. */
        static OldFolder of(ServerProcess node) throws IOException {
            while (true) {
                Path copy = Files.createTempDirectory("rondo-old-");
                try {
                    copy(node.folder().resolve("data"), copy);
                    return new OldFolder(node, copy);
                } catch (NoSuchFileException e) {
                    ServerProcess.removeFolder(copy);
                }
            }
        }

        void restore() throws IOException {
            Path data = node.folder().resolve("data");
            ServerProcess.removeFolder(data);
            Files.createDirectory(data);
            copy(copy, data);
            ServerProcess.removeFolder(copy);
        }

        private static void copy(Path from, Path to) throws IOException {
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.skip(1).toList()) {
                    Files.copy(file, to.resolve(from.relativize(file)));
                }
            } catch (UncheckedIOException e) {
                throw Objects.requireNonNull(e.getCause()); // the walk too can meet a file that is gone
            }
        }
    }
}
