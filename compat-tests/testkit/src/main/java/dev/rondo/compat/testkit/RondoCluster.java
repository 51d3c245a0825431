package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.FreePorts;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of several Rondo nodes, for tests that read like a story: {@code cluster.kill(cluster.primaryOf("key"))}.
 * Methods about owners query the running nodes. For one thread at a time.
 */
public final class RondoCluster implements AutoCloseable {
    private static final Duration FORMATION_TIMEOUT = Duration.ofSeconds(90);
    /** How long {@link #close} waits for incomplete copies. */
    private static final Duration COPIES_PATIENCE = Duration.ofSeconds(2);

    private static final Duration FIRST_POLL = Duration.ofMillis(50);
    /** Each poll makes the nodes examine all slots, while they need the processor to move them. */
    private static final Duration NEXT_POLL = Duration.ofMillis(150);

    private static final int SLOTS = 16384;
    /** Numbers of slots that a node serves. */
    private static final Pattern SERVED = Pattern.compile("cluster_slots_primary:(\\d+)");
    /** Numbers of slots that a node serves, or has a complete copy of. */
    private static final Pattern HELD = Pattern.compile("cluster_slots_(?:primary|replica):(\\d+)");

    private static final Pattern MOVING = Pattern.compile("cluster_slots_moving:(\\d+)");

    private static @Nullable RondoCluster shared; // null until it is needed

    private final List<ServerProcess> nodes = new ArrayList<>();
    private final Launch launch;
    private final String[] directives;
    /** The number of nodes with a copy of each slot, if there are as many. */
    private final int copies;
    /** The number of slots that move together. */
    private final int unit;

    private boolean isShared;
    private boolean hasEqualShares = true; // a node with less memory gets fewer slots

    private RondoCluster(Launch launch, String... directives) {
        this.launch = launch;
        List<String> all = new ArrayList<>(SlotOwners.DIRECTIVE);
        all.addAll(List.of(directives));
        this.directives = TestedCommitMode.addTo(all);
        boolean isRaft = List.of(this.directives).contains("raft");
        int replicasAt = all.indexOf("--replicas");
        int replicas = replicasAt < 0 ? 1 : Integer.parseInt(all.get(replicasAt + 1));
        this.copies = isRaft ? raftVoters(replicas) : 1 + replicas;
        this.unit = isRaft ? 256 : 1;
    }

    /** The size of a Raft group for a value of {@code replicas}. */
    public static int raftVoters(int replicas) {
        return replicas < 3 ? 3 : 5;
    }

    /** Starts a node, given its port, the bus ports of the other nodes, and further directives. */
    private interface Launch {
        ServerProcess launch(int port, List<Integer> otherBusPorts, String... directives);
    }

    /** Starts all nodes at once, each with the others as seeds, and waits until the cluster is whole. */
    public static RondoCluster start(int size, String... directives) {
        return new RondoCluster(RondoNodes::launch, directives).start(size);
    }

    /**
     * A cluster of three nodes with default settings, which several test classes of this JVM use one after the other.
     * Tests must not stop its nodes or change their settings. {@link #close} deletes all keys and functions.
     */
    public static synchronized RondoCluster shared() {
        RondoCluster present = shared;
        if (present == null) {
            present = new RondoCluster(RondoNodes::launch).start(3);
            present.isShared = true;
            shared = present; // its nodes end with this JVM
        }
        return present.awaitOk();
    }

    /**
     * Like {@link #start}, with as few nodes as can lose one: two, or three with Raft, which needs a majority.
     */
    public static RondoCluster startSmallest(String... directives) {
        RondoCluster cluster = new RondoCluster(RondoNodes::launch, directives);
        return cluster.start(cluster.isRaft() ? 3 : 2);
    }

    /** Like {@link #start}, with one node for each of these folders, where it keeps its data. */
    public static RondoCluster startIn(List<Path> folders, String... directives) {
        Iterator<Path> next = folders.iterator();
        Launch launch = (port, others, all) -> {
            List<String> own = new ArrayList<>(List.of(all));
            own.addAll(List.of("--dir", next.next().toString())); // the last one counts
            return RondoNodes.launchInOwnJvm(port, others, own.toArray(String[]::new));
        };
        return new RondoCluster(launch, directives).start(folders.size());
    }

    /** Like {@link #start}, with a gateway on each node. {@link #gatewayOf} tells its port. */
    public static RondoCluster startWithGateways(int size, String... directives) {
        return startWithSecondPorts(RondoNodes::launch, "--gateway-port", size, directives);
    }

    /** Like {@link #startWithGateways}, with one node for each of these heap sizes, such as "64m". */
    public static RondoCluster startWithHeaps(List<String> heaps, String... directives) {
        Iterator<String> next = heaps.iterator();
        Launch launch = (port, others, all) -> RondoNodes.launchWithHeap(next.next(), port, others, all);
        RondoCluster cluster = new RondoCluster(withSecondPort(launch, "--gateway-port"), directives);
        cluster.hasEqualShares = heaps.stream().distinct().count() == 1;
        return cluster.start(heaps.size());
    }

    /** Like {@link #start}, with a replica port on each node. {@link #replicaPortOf} tells it. */
    public static RondoCluster startWithReplicaPorts(int size, String... directives) {
        return startWithSecondPorts(RondoNodes::launch, "--replica-port", size, directives);
    }

    /** Like {@link #start}, with a console on each node. {@link #consoleOf} tells its address. */
    public static RondoCluster startWithConsoles(int size, String... directives) {
        return startWithSecondPorts(RondoNodes::launch, "--console-port", size, directives);
    }

    /** Like {@link #start}, with metrics and probes on each node. {@link #metricsPortOf} tells their port. */
    public static RondoCluster startWithMetrics(int size, String... directives) {
        return startWithSecondPorts(RondoNodes::launch, "--metrics-port", size, directives);
    }

    private static RondoCluster startWithSecondPorts(Launch plain, String directive, int size, String... directives) {
        return new RondoCluster(withSecondPort(plain, directive), directives).start(size);
    }

    private static Launch withSecondPort(Launch plain, String directive) {
        return (port, others, all) -> {
            List<String> own = new ArrayList<>(List.of(all));
            own.addAll(List.of(directive, Integer.toString(port + FreePorts.GATEWAY_OFFSET)));
            return plain.launch(port, others, own.toArray(String[]::new));
        };
    }

    /** The gateway port of a node. */
    public static int gatewayOf(ServerProcess node) {
        return node.port() + FreePorts.GATEWAY_OFFSET;
    }

    /** The URL of the console of a node. */
    public static String consoleOf(ServerProcess node) {
        return "http://127.0.0.1:" + (node.port() + FreePorts.GATEWAY_OFFSET) + "/";
    }

    /** The metrics port of a node. */
    public static int metricsPortOf(ServerProcess node) {
        return node.port() + FreePorts.GATEWAY_OFFSET;
    }

    /** The replica port of a node. */
    public static int replicaPortOf(ServerProcess node) {
        return node.port() + FreePorts.GATEWAY_OFFSET;
    }

    /** Like {@link #start}, with the JVM flags of the launcher, a small heap, and without C2. */
    public static RondoCluster startWithLauncher(int size, String... directives) {
        return startOf(RondoNodes.commandLineOfLauncherWithoutC2(), size, directives);
    }

    /** Like {@link #start}, with the JVM flags of the launcher. For benchmarks. */
    public static RondoCluster startAsUsersDo(int size, String... directives) {
        return new RondoCluster(RondoNodes::launchAsUsersDo, directives).start(size);
    }

    /**
     * Like {@link #start}, with nodes that run this program, each in a JVM of its own.
     *
     * @param commandLine start of the command line; the arguments of the node follow
     */
    public static RondoCluster startOf(List<String> commandLine, int size, String... directives) {
        return new RondoCluster(
                        (port, others, all) -> RondoNodes.prepare(commandLine, port, others, all)
                                .launch(),
                        directives)
                .start(size);
    }

    /** Like {@link #startOf}, with gateways, and with a command line for each node. */
    public static RondoCluster startWithGatewaysOf(List<List<String>> commandLines, String... directives) {
        Iterator<List<String>> next = commandLines.iterator();
        Launch launch = (port, others, all) ->
                RondoNodes.prepare(next.next(), port, others, all).launch();
        return startWithSecondPorts(launch, "--gateway-port", commandLines.size(), directives);
    }

    private RondoCluster start(int size) {
        List<Integer> ports = List.copyOf(FreePorts.take(size));
        for (int port : ports) {
            List<Integer> others = ports.stream()
                    .filter(other -> other != port)
                    .map(other -> other + FreePorts.BUS_OFFSET)
                    .toList();
            nodes.add(launch.launch(port, others, directives));
        }
        try {
            return awaitOk();
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    /**
     * Waits until the cluster is whole: every running node sees all running nodes and all slots, the slots are spread
     * evenly and have their replicas, and every copy is complete. It is not whole while a node is away.
     */
    public RondoCluster awaitOk() {
        try {
            Awaitility.await()
                    .atMost(FORMATION_TIMEOUT)
                    .pollDelay(FIRST_POLL)
                    .pollInterval(NEXT_POLL)
                    .until(this::isOk);
            return this;
        } catch (ConditionTimeoutException e) {
            String tails = nodes.stream().map(ServerProcess::tail).collect(Collectors.joining());
            throw new IllegalStateException("the cluster does not become whole: " + describe() + tails, e);
        }
    }

    /**
     * Waits until the running nodes serve all slots. Unlike {@link #awaitOk}, this also ends while a node is away.
     */
    public void awaitServed() {
        Awaitility.await()
                .atMost(FORMATION_TIMEOUT)
                .pollDelay(FIRST_POLL)
                .pollInterval(NEXT_POLL)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> sum(SERVED) == SLOTS && owners().stream().allMatch(RondoCluster::hasPrimary));
    }

    /** Lets the time for a return end at once, from now on, and waits until the running nodes are a whole cluster. */
    public void awaitOkWithoutAwayNodes() {
        Reply reply = anyNode().ask("CONFIG", "SET", "away-timeout", "0");
        if (reply.isError()) {
            throw new IllegalStateException(reply.asText());
        }
        awaitOk();
    }

    private static boolean hasPrimary(List<ServerProcess> owners) {
        return !owners.isEmpty() && owners.get(0).isAlive();
    }

    /** Starts one more node, with all existing nodes as seeds. Does not wait until the node has its share of slots. */
    public ServerProcess addNode() {
        List<Integer> seeds = nodes.stream().map(ServerProcess::busPort).toList();
        ServerProcess node = launch.launch(FreePorts.takeOne(), seeds, directives);
        nodes.add(node);
        return node;
    }

    /** Whether a node should be the primary of so many slots, while all nodes run. */
    public boolean isShare(int slots) {
        return isShare(slots, nodes.size());
    }

    /** Whether the commit mode is {@code raft}. */
    public boolean isRaft() {
        return unit > 1;
    }

    /** The number of replicas that each slot has while all nodes run. */
    public int replicas() {
        return Math.min(nodes.size(), copies) - 1;
    }

    /** Whether the slots of these keys have the same primary after every failure. */
    public boolean stayTogether(String key, String other) {
        return isRaft() ? slotOf(key) / unit == slotOf(other) / unit : nodes.size() <= 2;
    }

    /** The slot of a key, which is its index in {@link #owners}. */
    public static int slotOf(String key) {
        return KeySlot.of(key.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** All nodes in the order of their start, including killed ones. */
    public List<ServerProcess> nodes() {
        return List.copyOf(nodes);
    }

    public ServerProcess node(int index) {
        return nodes.get(index);
    }

    /** Any running node. */
    public ServerProcess anyNode() {
        return alive().get(0);
    }

    public ServerProcess primaryOf(String key) {
        return ownersOf(key).get(0);
    }

    /** A random one of the nodes that serve slots. Waits until all slots are served. */
    public ServerProcess anyPrimary(Random random) {
        Awaitility.await().atMost(FORMATION_TIMEOUT).pollDelay(Duration.ZERO).until(() -> sum(SERVED) == SLOTS);
        List<ServerProcess> primaries =
                alive().stream().filter(node -> count(SERVED, node) > 0).toList();
        return primaries.get(random.nextInt(primaries.size()));
    }

    /** The first replica of the key's slot. */
    public ServerProcess replicaOf(String key) {
        return ownersOf(key).get(1);
    }

    /** A running node that has no copy of the key's slot. */
    public ServerProcess strangerTo(String key) {
        List<ServerProcess> owners = ownersOf(key);
        return alive().stream()
                .filter(node -> !owners.contains(node))
                .findFirst()
                .orElseThrow();
    }

    /** The owners of the key's slot, the primary first, according to the first running node. */
    public List<ServerProcess> ownersOf(String key) {
        List<ServerProcess> owners = owners().get(slotOf(key));
        if (owners.isEmpty()) {
            throw new IllegalStateException("nobody owns the slot of " + key);
        }
        return owners;
    }

    /** The owners of each slot, the primary first, according to the first running node. */
    public List<List<ServerProcess>> owners() {
        Map<String, ServerProcess> byAddress =
                nodes.stream().collect(Collectors.toMap(node -> "127.0.0.1:" + node.port(), node -> node));
        try (RespConnection connection = anyNode().connect()) {
            return SlotOwners.ask(connection, byAddress::get);
        }
    }

    public void kill(ServerProcess node) {
        node.kill();
    }

    /** Restarts a killed or stopped node with the same folder and port, and waits until it answers. */
    public void restart(ServerProcess node) {
        node.restart();
    }

    /**
     * Ends all nodes. Fails if copies of a slot differ between nodes that are still running: see {@link ReplicaCheck}.
     */
    @Override
    public void close() {
        try {
            assertCopiesAgree();
        } finally {
            if (isShared) {
                nodes.forEach(node -> node.ask("FLUSHALL"));
                anyNode().ask("FUNCTION", "FLUSH");
            } else {
                ServerProcess.closeAll(nodes);
            }
        }
    }

    private void assertCopiesAgree() {
        List<ServerProcess> answering =
                alive().stream().filter(node -> !node.isPaused()).toList();
        try (ReplicaCheck check = new ReplicaCheck(answering)) {
            String difference = check.difference(COPIES_PATIENCE);
            if (difference != null) {
                throw new AssertionError(difference);
            }
        }
    }

    private List<ServerProcess> alive() {
        return nodes.stream().filter(ServerProcess::isAlive).toList();
    }

    private boolean isOk() {
        int size = alive().size();
        return size > 0
                && alive().stream().allMatch(node -> isOk(node, size))
                && sum(HELD) == SLOTS * Math.min(size, copies)
                && (isRaft() || sum(MOVING) == 0) // replicas may still move when the primaries are even
                && sum(SERVED) == SLOTS; // a node knows a table a moment before it serves by it
    }

    private boolean isOk(ServerProcess node, int size) {
        try (RespConnection connection = RespConnection.to(node.port(), 2000)) {
            String info = connection.command("CLUSTER", "INFO").asText();
            return info.contains("cluster_state:ok\r\n")
                    && info.contains("cluster_slots_assigned:" + SLOTS + "\r\n")
                    && info.contains("cluster_known_nodes:" + size + "\r\n")
                    && isSpread(SlotOwners.ask(connection), size);
        } catch (UncheckedIOException | IllegalStateException notYet) {
            return false;
        }
    }

    private int sum(Pattern slots) {
        return alive().stream().mapToInt(node -> count(slots, node)).sum();
    }

    private static int count(Pattern slots, ServerProcess node) {
        try (RespConnection connection = RespConnection.to(node.port(), 2000)) {
            String info = connection.command("INFO", "cluster").asText();
            return slots.matcher(info)
                    .results()
                    .mapToInt(field -> Integer.parseInt(field.group(1)))
                    .sum();
        } catch (UncheckedIOException | IllegalStateException notYet) {
            return 0;
        }
    }

    /**
     * Whether every slot has a primary and its replicas, and every node is the primary of its share, give or take one
     * unit.
     */
    private boolean isSpread(List<List<String>> owners, int size) {
        if (owners.size() != SLOTS || owners.stream().anyMatch(each -> each.size() != Math.min(size, copies))) {
            return false;
        }
        Map<String, Integer> slotsOf = new HashMap<>();
        owners.forEach(each -> slotsOf.merge(each.get(0), 1, Integer::sum));
        return slotsOf.size() == size
                && (!hasEqualShares || slotsOf.values().stream().allMatch(slots -> isShare(slots, size)));
    }

    private boolean isShare(int slots, int size) {
        int share = SLOTS / unit / size * unit;
        return slots == share || slots == share + unit;
    }

    private String describe() {
        return alive().stream().map(this::describe).collect(Collectors.joining("; "));
    }

    private String describe(ServerProcess node) {
        try {
            String info = node.ask("CLUSTER", "INFO").asText()
                    + node.ask("INFO", "cluster", "memory").asText();
            return node + ": " + info.replace("\r\n", " ");
        } catch (UncheckedIOException | IllegalStateException e) {
            return node + ": " + e.getMessage();
        }
    }
}
