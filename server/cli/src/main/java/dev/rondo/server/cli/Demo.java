package dev.rondo.server.cli;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.NodeIdFile;
import dev.rondo.server.cli.transfer.AofConverter;
import dev.rondo.server.file.Folders;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.PortProbe;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * {@code rondo demo}: runs a cluster of three nodes on loopback, each in its own process. It shows the cluster and how
 * to connect, and runs until it is stopped.
 */
public final class Demo {
    private static final String HOST = "127.0.0.1";
    private static final int NODES = 3;
    private static final int SLOTS = 16384;
    private static final String NOWHERE = "no node yet";
    private static final int FIRST_PORT = 7001;
    private static final int LAST_PORT = 7990;
    private static final int BUS_OFFSET = 10_000;
    private static final int CONSOLE_OFFSET = FreePorts.CONSOLE_OFFSET;
    private static final int GATEWAY_OFFSET = FreePorts.GATEWAY_OFFSET;
    private static final int MAX_PORT = 55_335; // its gateway port is the highest port there is
    private static final int TRANSPORT_OFFSET = 100;
    private static final int READY_TIMEOUT_S = 60;
    private static final int POLL_MS = 100;
    private static final int SECRET_BYTES = 32;

    private record DemoNode(int port, Path directory, Process process) {}

    /** The slots that one node serves, as ranges, and the nodes that have replicas of them. */
    private static final class Share {
        private final List<long[]> ranges = new ArrayList<>();
        private final Set<String> replicas = new TreeSet<>();
        private long slots;

        /** Adds a range. Ranges must be added in ascending order. */
        void add(long first, long last, String replica) {
            long[] previous = ranges.isEmpty() ? null : ranges.getLast();
            if (previous != null && previous[1] + 1 == first) {
                previous[1] = last;
            } else {
                ranges.add(new long[] {first, last});
            }
            replicas.add(replica);
            slots += last - first + 1;
        }

        boolean isFair() {
            return slots - SLOTS / NODES <= 1 && !replicas.contains(NOWHERE);
        }

        @Override
        public String toString() {
            return slots + " slots: "
                    + ranges.stream().map(range -> range[0] + "-" + range[1]).collect(Collectors.joining(", "))
                    + "; replicas on " + String.join(", ", replicas);
        }
    }

    private final PrintStream out;
    private final Path directory;
    private final boolean isReplicated;
    private final List<DemoNode> nodes = new ArrayList<>();
    private volatile boolean stopping;

    /** Creates a demo that writes to {@code out} and keeps the nodes' data below {@code directory}. */
    public Demo(PrintStream out, Path directory, boolean isReplicated) {
        this.isReplicated = isReplicated;
        this.out = out;
        this.directory = directory;
    }

    /**
     * Runs until the process is stopped. Returns an exit code if the cluster does not start.
     *
     * @param given the client ports; if there are none, the demo looks for free ones
     */
    public int run(List<Integer> given) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll, "stop-demo"));
        List<Integer> ports = given.isEmpty() ? freePorts(PortProbe::isFree) : checked(given, PortProbe::isFree);
        if (given.isEmpty() && ports.get(0) != FIRST_PORT) {
            out.println("Port " + FIRST_PORT + " and those next to it are taken; using " + ports + " instead.");
        }
        out.println("Starting " + NODES + " nodes ...");
        long startNs = System.nanoTime();
        Folders.create(directory);
        makeSecret(configuration());
        List<Path> folders = folders(directory, ports);
        for (int i = 0; i < NODES; i++) {
            start(ports.get(i), ports, folders.get(i));
        }
        if (!awaitReady()) {
            return 1;
        }
        long tookMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        if (isReplicated) {
            showGroup(tookMs);
        } else {
            show(tookMs);
        }
        watch(ports);
        return 0;
    }

    static List<Integer> freePorts(IntPredicate isFree) throws IOException {
        for (int first = FIRST_PORT; first + NODES <= LAST_PORT; first += 10) {
            if (IntStream.range(first, first + NODES).flatMap(Demo::portsOf).allMatch(isFree)) {
                return IntStream.range(first, first + NODES).boxed().toList();
            }
        }
        throw new IOException(
                "no " + NODES + " free ports from " + FIRST_PORT + " to " + LAST_PORT + "; name others with --ports");
    }

    static List<Integer> checked(List<Integer> ports, IntPredicate isFree) throws IOException {
        if (ports.size() != NODES
                || Set.copyOf(ports).size() != NODES
                || ports.stream().anyMatch(port -> port < 1 || port > MAX_PORT)) {
            throw new IOException("--ports: name " + NODES + " different ports from 1 to " + MAX_PORT);
        }
        for (int port : ports) {
            OptionalInt taken = portsOf(port).filter(isFree.negate()).findFirst();
            if (taken.isPresent()) {
                throw new IOException("node " + port + " can't have the port " + taken.getAsInt()
                        + "; choose other --ports, or stop the program that has this port");
            }
        }
        return ports;
    }

    /** A folder is named after the first port of its node. A later demo uses it also if that port is taken. */
    static List<Path> folders(Path directory, List<Integer> ports) throws IOException {
        List<Path> named =
                ports.stream().map(port -> directory.resolve(port.toString())).toList();
        List<Path> earlier = Folders.listOrEmpty(directory).stream()
                .filter(each -> Files.exists(each.resolve(NodeIdFile.FILE_NAME)))
                .sorted()
                .toList();
        boolean usesNamed = earlier.size() < NODES || earlier.containsAll(named);
        List<Path> folders = usesNamed ? named : earlier.subList(0, NODES);
        for (Path each : folders) {
            if (DataDirectory.isInUse(each)) {
                throw new IOException("a node of an earlier demo still runs on " + each
                        + "; stop it, or start this demo in another folder");
            }
        }
        return folders;
    }

    /** All ports of the node with this client port. */
    private static IntStream portsOf(int port) {
        return IntStream.of(
                port,
                port + CONSOLE_OFFSET,
                port + BUS_OFFSET,
                port + BUS_OFFSET + TRANSPORT_OFFSET,
                port + GATEWAY_OFFSET);
    }

    /** The configuration file of all nodes. It contains their secret, since everybody can see a process's arguments. */
    private Path configuration() {
        return directory.resolve("rondo.conf");
    }

    /** Creates a secret for the cluster that only this user can read, unless an earlier demo has created one. */
    private static void makeSecret(Path file) throws IOException {
        if (Files.exists(file)) {
            return;
        }
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, "cluster-secret " + HexFormat.of().formatHex(secret) + "\n");
    }

    /** Starts no node after Ctrl-C, since nobody would stop it. */
    private synchronized void start(int port, List<Integer> ports, Path dir) throws IOException {
        if (stopping) {
            return;
        }
        Folders.create(dir);
        File log = dir.resolve("node.log").toFile();
        Process process = AofConverter.server(serverArguments(port, ports, dir))
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        nodes.add(new DemoNode(port, dir, process));
    }

    private List<String> serverArguments(int port, List<Integer> ports, Path dir) {
        List<String> seeds = new ArrayList<>();
        for (int other : ports) {
            if (other != port) {
                seeds.add(HOST + ":" + (other + BUS_OFFSET));
            }
        }
        List<String> arguments = new ArrayList<>(List.of(
                configuration().toString(),
                "--bind",
                HOST,
                "--port",
                Integer.toString(port),
                "--dir",
                dir.toString(),
                "--console-port",
                Integer.toString(port + CONSOLE_OFFSET),
                "--enable-admin-command",
                "yes",
                "--join",
                String.join(",", seeds)));
        arguments.addAll(
                isReplicated
                        ? List.of("--cluster-enabled", "no")
                        : List.of("--gateway-port", Integer.toString(port + GATEWAY_OFFSET)));
        return arguments;
    }

    private boolean awaitReady() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_S);
        for (DemoNode node : nodes) {
            while (!isReady(node)) {
                // A node may wait for another one, which has failed.
                DemoNode suspect = nodes.stream()
                        .filter(each -> !each.process.isAlive())
                        .findFirst()
                        .orElse(node);
                if (stopping) {
                    return false;
                }
                if (!suspect.process.isAlive() || System.nanoTime() > deadlineNs) {
                    out.println("Node " + suspect.port + " did not come up; its log says:");
                    List<String> lines = Files.readAllLines(suspect.directory.resolve("node.log"));
                    lines.subList(Math.max(0, lines.size() - 20), lines.size()).forEach(out::println);
                    return false;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
        }
        return !stopping;
    }

    /** Whether the node sees a complete cluster: an equal share of slots for each node, and a replica of each slot. */
    private boolean isReady(DemoNode node) {
        try (RespClient client = RespClient.connect(Sockets.system(), HOST, node.port, 1000)) {
            if (isReplicated) {
                return raftInfo(client).contains("raft_replicas_in_sync:" + (NODES - 1));
            }
            if (!String.valueOf(client.command("CLUSTER", "INFO")).contains("cluster_state:ok")) {
                return false;
            }
            Collection<Share> shares = shares(client).values();
            return shares.size() == NODES && shares.stream().allMatch(Share::isFair);
        } catch (IOException e) {
            return false; // not listening yet, or still starting
        }
    }

    /** The share of each node, by address. RONDO SLOTS returns ranges with first slot, last slot and owners. */
    @SuppressWarnings("unchecked") // the shape of RONDO SLOTS
    private static Map<String, Share> shares(RespClient client) throws IOException {
        Map<String, Share> shares = new TreeMap<>();
        for (List<Object> range : (List<List<Object>>) requireNonNull(client.command("RONDO", "SLOTS"))) {
            List<String> owners = (List<String>) range.get(2);
            if (!owners.isEmpty()) {
                shares.computeIfAbsent(owners.get(0), primary -> new Share())
                        .add((Long) range.get(0), (Long) range.get(1), owners.size() > 1 ? owners.get(1) : NOWHERE);
            }
        }
        return shares;
    }

    private void show(long tookMs) throws IOException {
        int port = nodes.get(0).port;
        out.printf("The cluster is ready after %.1f s.%n%n", tookMs / 1000.0);
        try (RespClient client = RespClient.connect(Sockets.system(), HOST, port, 5000)) {
            Map<String, Share> shares = shares(client);
            for (DemoNode node : nodes) {
                String address = HOST + ":" + node.port;
                out.printf("  %s  pid %d  %s%n", address, node.process.pid(), shares.get(address));
            }
        }
        out.println();
        out.println("Look at it in a browser: http://" + HOST + ":" + (port + CONSOLE_OFFSET) + "/");
        out.println("Clients in cluster mode work at the ports " + ports(0) + ":");
        out.println("  redis-cli -c -p " + port + " set hello world");
        out.println("  RedisClusterClient.create(new HostAndPort(\"" + HOST + "\", " + port + "))  // Jedis");
        out.println("Plain clients work at the gateway ports " + ports(GATEWAY_OFFSET) + ":");
        out.println("  redis-cli -p " + (port + GATEWAY_OFFSET) + " get hello");
        out.println("At both, a transaction or script needs its keys in one slot. For applications that");
        out.println("don't know that, such as Sidekiq, Celery and BullMQ, run instead:");
        out.println("  ./rondo demo --replicated");
        suggestFaults(port);
    }

    private String ports(int offset) {
        return nodes.stream().map(node -> Integer.toString(node.port + offset)).collect(Collectors.joining(", "));
    }

    private static List<String> raftInfo(RespClient client) throws IOException {
        client.command("RONDO", "LOCAL");
        return String.valueOf(client.command("INFO", "raft")).lines().toList();
    }

    private void showGroup(long tookMs) throws IOException {
        int port = nodes.get(0).port;
        out.printf("The replicated server is ready after %.1f s.%n%n", tookMs / 1000.0);
        for (DemoNode node : nodes) {
            try (RespClient client = RespClient.connect(Sockets.system(), HOST, node.port, 5000)) {
                String role = raftInfo(client).contains("raft_role:primary") ? "primary" : "replica";
                out.printf("  %s:%d  pid %d  %s%n", HOST, node.port, node.process.pid(), role);
            }
        }
        out.println();
        out.println("Look at it in a browser: http://" + HOST + ":" + (port + CONSOLE_OFFSET) + "/");
        out.println("All clients without cluster mode work at the ports " + ports(0) + ". Each leads to the primary:");
        out.println("  redis-cli -p " + port + " mset hello world answer 42");
        out.println("  redis-cli -p " + nodes.get(1).port + " get hello");
        suggestFaults(port);
    }

    private void suggestFaults(int port) {
        out.println("Cut a node off:");
        out.println("  ./rondo admin --node " + HOST + ":" + port + " break-link " + HOST + ":" + nodes.get(1).port);
        out.println("Then kill -9 one of the pids above, and go on reading and writing. Ctrl-C stops everything;");
        out.println("the next demo has the same keys, which are in " + directory + ".");
    }

    /** Reports when a node has stopped, and how to bring it back. */
    private void watch(List<Integer> ports) throws InterruptedException {
        List<DemoNode> alive = new ArrayList<>(nodes);
        while (true) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            for (DemoNode node : List.copyOf(alive)) {
                if (!node.process.isAlive() && !stopping) {
                    alive.remove(node);
                    out.println();
                    out.println("Node " + node.port + " is away; the others serve its "
                            + (isReplicated ? "keys" : "slots") + ". Bring it back with:");
                    out.println(
                            "  ./rondo server " + String.join(" ", serverArguments(node.port, ports, node.directory)));
                }
            }
        }
    }

    private void stopAll() {
        synchronized (this) {
            stopping = true;
        }
        nodes.forEach(node -> node.process.destroy());
        for (DemoNode node : nodes) {
            try {
                if (!node.process.waitFor(10, TimeUnit.SECONDS)) {
                    node.process.destroyForcibly();
                }
            } catch (InterruptedException e) {
                node.process.destroyForcibly();
            }
        }
    }
}
