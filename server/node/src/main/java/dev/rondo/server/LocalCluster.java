package dev.rondo.server;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.replicated.GroupMember;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of nodes inside this JVM, on free ports of 127.0.0.1, for tests of programs that use Redis:
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(3)) {
 *     connect(cluster.address());
 *     cluster.kill(cluster.primaryOf("hello"));
 * }
 * }</pre>
 *
 * <p>With the directive {@code cluster-enabled no}, the nodes are a replicated server. One such node without a
 * {@code commit-mode} is a single server.
 *
 * <p>Thread-safe. Methods that wait give up after a minute, and throw an {@link IllegalStateException} that says what
 * the cluster lacks.
 */
public final class LocalCluster implements AutoCloseable {
    private static final int ATTEMPTS = 5;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long DRAIN_TIMEOUT_MS = 1000;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** What suits short tests. The caller's directives override it. */
    private static final List<String> DEFAULTS = List.of("io-threads 1", "rebalance-slots 16384", "loglevel warning");

    /** A stopped node of this class never returns. But Raft groups must not shrink when a node only pauses. */
    private static final List<String> NO_RETURN = List.of("away-timeout 0");

    private final TestHooks hooks;
    private final IntFunction<List<String>> directives; // by port
    private final List<RondoServer> nodes = new CopyOnWriteArrayList<>();
    private final Set<Integer> claimedPorts = ConcurrentHashMap.newKeySet(); // also those of stopped nodes
    private final TestClock clock = new TestClock(this::nodes);
    private volatile boolean isClosed;

    private LocalCluster(TestHooks hooks, IntFunction<List<String>> directives) {
        this.hooks = hooks.withAdvance(clock::advanceMs);
        this.directives = directives;
    }

    /**
     * Starts a cluster. Returns when the slots are spread over all nodes and have their copies.
     *
     * @param size the number of nodes
     * @param directives for every node, in the form of redis.conf, for instance {@code "maxmemory 100mb"}
     * @throws StartException with a sentence that says why a node can't start
     * @throws IllegalArgumentException if the size is not positive, or several nodes would have one {@code port}
     */
    public static LocalCluster start(int size, String... directives) throws StartException {
        if (size < 1) {
            throw new IllegalArgumentException("A cluster needs at least one node, not " + size + ".");
        }
        return start(TestHooks.NONE, size, directives);
    }

    static LocalCluster start(TestHooks hooks, int size, String... directives) throws StartException {
        OptionalInt port = portIn(List.of(directives));
        if (port.isEmpty()) {
            return start(hooks, size, any -> List.of(directives));
        }
        if (size > 1) {
            throw new IllegalArgumentException("Several nodes can't have one port. Leave out the directive port.");
        }
        return new LocalCluster(hooks, any -> List.of(directives)).open(Set.of(port.getAsInt()));
    }

    private static OptionalInt portIn(List<String> lines) {
        return lines.stream()
                .filter(line -> line.matches("(?i)\\s*port\\W+[1-9]\\d{0,4}\\W*"))
                .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")))
                .findFirst();
    }

    static LocalCluster start(TestHooks hooks, int size, IntFunction<List<String>> directives) throws StartException {
        for (int attempt = 1; ; attempt++) {
            try {
                return new LocalCluster(hooks, directives).open(FreePorts.take(size));
            } catch (StartException e) {
                if (attempt == ATTEMPTS || !FreePorts.wereTaken(e)) {
                    throw e;
                }
            }
        }
    }

    private LocalCluster open(Set<Integer> ports) throws StartException {
        try {
            add(ports);
            return this;
        } catch (StartException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /**
     * Starts one more node. Returns when the node has its share of the slots.
     *
     * @throws IllegalStateException for a single server, or if no node runs that the new one could join
     */
    public RondoServer add() throws StartException {
        if (running().get(0).table() == null) {
            throw new IllegalStateException("A single server can't get further nodes.");
        }
        return add(FreePorts.take(1)).get(0);
    }

    /** Starts nodes side by side, because each of them waits until the others look for it. */
    private List<RondoServer> add(Set<Integer> ports) throws StartException {
        claimedPorts.addAll(ports);
        String seeds = Stream.concat(nodes().stream().map(RondoServer::port), ports.stream())
                .map(port -> "127.0.0.1:" + (port + FreePorts.BUS_OFFSET))
                .collect(Collectors.joining(" "));
        List<FutureTask<RondoServer>> starts = ports.stream()
                .map(port -> new FutureTask<>(() -> start(port, seeds)))
                .toList();
        List<Thread> threads =
                starts.stream().map(start -> new Thread(start, "rondo-start")).toList();
        threads.forEach(Thread::start);
        List<RondoServer> started = new ArrayList<>();
        try {
            for (FutureTask<RondoServer> start : starts) {
                started.add(start.get());
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StartException known
                    ? known
                    : new StartException("a node can't start: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("interrupted while the cluster started", e);
        } finally {
            starts.forEach(start -> start.cancel(true)); // if one has failed, the others would wait for it
            threads.forEach(LocalCluster::awaitEnd);
        }
        awaitWhole();
        return started;
    }

    private static void awaitEnd(Thread thread) {
        NodeRuntime.system()
                .awaitUninterruptibly(
                        (timeout, unit) -> {
                            unit.timedJoin(thread, timeout);
                            return !thread.isAlive();
                        },
                        TIMEOUT_NS);
    }

    private RondoServer start(int port, String seeds) throws StartException {
        List<String> lines = directives.apply(port);
        boolean isUnsharded = has(lines, "cluster-enabled", "no");
        boolean isSingle = isUnsharded && !seeds.contains(" ") && !has(lines, "commit-mode", ".*");
        RondoServer node = RondoServer.builder()
                .with(hooks)
                .lines(DEFAULTS)
                .lines(isUnsharded || has(lines, "commit-mode", "raft") ? List.of() : NO_RETURN)
                .lines(lines)
                .set("port", Integer.toString(port))
                .lines(isSingle ? List.of() : List.of("join " + seeds))
                .start();
        nodes.add(node);
        if (isClosed) {
            node.crash(0);
        }
        return node;
    }

    private static boolean has(List<String> lines, String directive, String valuePattern) {
        return lines.stream().anyMatch(line -> line.matches("(?i)\\s*" + directive + "\\W+" + valuePattern + "\\W*"));
    }

    /** The running nodes. */
    public List<RondoServer> nodes() {
        return nodes.stream().filter(RondoServer::isRunning).toList();
    }

    private List<RondoServer> running() {
        List<RondoServer> running = nodes();
        if (running.isEmpty()) {
            throw new IllegalStateException("No node of the cluster is running.");
        }
        return running;
    }

    /** The address of {@link #port}, in the form {@code 127.0.0.1:7001}. */
    public String address() {
        return "127.0.0.1:" + port();
    }

    /**
     * The port of a running node, on 127.0.0.1. Cluster clients find the other nodes through it. In a replicated server
     * it is that of a replica if there is one, so it outlives the primary.
     */
    public int port() {
        List<RondoServer> running = running();
        return running.stream()
                .filter(node ->
                        node.group() == null || !requireNonNull(node.group()).isPrimary())
                .findFirst()
                .orElse(running.get(0))
                .port();
    }

    /** The password of the directive {@code requirepass}; null if there is none. */
    public @Nullable String password() {
        String password = nodes.get(0).config().text(Config.REQUIRE_PASS);
        return password.isEmpty() ? null : password;
    }

    /** The time of all nodes, which a test can put ahead. */
    public TestClock clock() {
        return clock;
    }

    /** The node that serves a key. If that node has just died, waits until another one has taken over. */
    public RondoServer primaryOf(String key) {
        int slot = KeySlot.of(key.getBytes(StandardCharsets.UTF_8));
        return await(() -> findPrimary(slot), () -> "Nobody serves slot " + slot + ".");
    }

    /** The primary of a replicated server. If it has just died, waits until another node has taken over. */
    public RondoServer primary() {
        if (nodes.get(0).group() == null && nodes.get(0).table() != null) {
            throw new IllegalStateException("A sharded cluster has several primaries; use primaryOf.");
        }
        return await(() -> findPrimary(0), () -> "The group has no primary.");
    }

    /** The running nodes of a replicated server without its {@link #primary}. */
    public List<RondoServer> replicas() {
        RondoServer primary = primary();
        return nodes().stream().filter(node -> !node.equals(primary)).toList();
    }

    private @Nullable RondoServer findPrimary(int slot) {
        List<RondoServer> running = running();
        if (running.get(0).group() != null) {
            return running.stream()
                    .filter(node -> requireNonNull(node.group()).isPrimary())
                    .findFirst()
                    .orElse(null);
        }
        SlotTable table = running.get(0).table();
        if (table == null) {
            return running.get(0);
        }
        Member primary = table.primary(slot);
        return running.stream()
                .filter(node -> primary != null && node.port() == primary.mainPort())
                .findFirst()
                .orElse(null);
    }

    /**
     * Stops a node without warning. To clients and other nodes it looks as if its process had been killed. But its
     * replicas still get the last writes, so that tests do not fail by chance. For an orderly departure, {@linkplain
     * RondoServer#close close} the node instead.
     */
    public void kill(RondoServer node) {
        node.crash(DRAIN_TIMEOUT_MS);
    }

    /** Waits until the slots are spread over the running nodes and have their copies. */
    public void awaitWhole() {
        await(() -> obstacle() == null ? this : null, () -> String.valueOf(obstacle()));
    }

    /** What the cluster lacks, as a sentence; null if it is whole. */
    private @Nullable String obstacle() {
        List<RondoServer> running = nodes();
        Set<Integer> ports = running.stream().map(RondoServer::port).collect(Collectors.toSet());
        for (RondoServer node : running) {
            String obstacle = node.obstacle();
            if (obstacle != null) {
                return "Port " + node.port() + ": " + obstacle;
            }
            Group group = node.group();
            if (group != null && !inSync(group).equals(ports)) {
                return "Port " + node.port() + ": Not all nodes are in sync yet.";
            }
            SlotTable table = node.table();
            if (group == null
                    && table != null
                    && (table.hasMoves() || !primaries(table).equals(ports))) {
                return "Port " + node.port() + ": The slots are not spread over the running nodes yet.";
            }
        }
        return null;
    }

    private static Set<Integer> inSync(Group group) {
        return group.members().stream()
                .filter(GroupMember::isInSync)
                .map(each -> each.member().mainPort())
                .collect(Collectors.toSet());
    }

    /** The ports of the nodes that serve slots; 0 stands for slots that nobody serves. */
    private static Set<Integer> primaries(SlotTable table) {
        return table.ranges().stream()
                .map(SlotTable.Range::owners)
                .map(owners -> owners.isEmpty() ? 0 : owners.get(0).mainPort())
                .collect(Collectors.toSet());
    }

    private static <T> T await(Supplier<@Nullable T> wanted, Supplier<String> obstacle) {
        long startNs = System.nanoTime();
        T found = wanted.get();
        while (found == null) {
            if (System.nanoTime() - startNs > TIMEOUT_NS
                    || Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("The cluster is not ready. " + obstacle.get());
            }
            LockSupport.parkNanos(POLL_NS);
            found = wanted.get();
        }
        return found;
    }

    /** Stops all nodes at once, without a handover. Deletes their temporary folders. */
    @Override
    public void close() {
        isClosed = true;
        nodes.forEach(node -> node.crash(0));
        try {
            for (RondoServer node : nodes) {
                node.awaitStop(); // after SHUTDOWN, a node stops on its own thread
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        claimedPorts.forEach(FreePorts::giveBack);
        claimedPorts.clear();
    }
}
