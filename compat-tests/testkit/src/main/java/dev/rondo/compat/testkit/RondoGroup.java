package dev.rondo.compat.testkit;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A replicated server with a process for each node. For one thread at a time. */
public final class RondoGroup implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int REPLY_TIMEOUT_MS = 2000;

    private final List<ServerProcess> nodes = new ArrayList<>();

    private IntFunction<ServerProcess> launch = port -> {
        throw new IllegalStateException("the caller starts the nodes of this group");
    };

    private RondoGroup() {}

    /** Starts all nodes at once, and waits until the group is whole. */
    public static RondoGroup start(int size, String... options) {
        return start(size, port -> List.of(options));
    }

    /** Like the other method, with options that depend on the port of the node. */
    public static RondoGroup start(int size, IntFunction<List<String>> options) {
        return startOf(RondoNodes.commandLine(), size, options);
    }

    /** Like {@link #start}, with nodes that run this program. The arguments of a node follow the command line. */
    public static RondoGroup startOf(List<String> commandLine, int size, IntFunction<List<String>> options) {
        RondoGroup group = new RondoGroup();
        List<Integer> ports = RondoNodes.freePorts(size);
        List<Integer> seeds = ports.stream().map(RondoNodes::busPort).toList();
        group.launch = port -> {
            List<String> all = new ArrayList<>(List.of("--cluster-enabled", "no"));
            all.addAll(SlotOwners.DIRECTIVE);
            all.addAll(options.apply(port));
            return RondoNodes.launch(commandLine, port, seeds, TestedCommitMode.addTo(all));
        };
        try {
            ports.forEach(port -> group.nodes.add(group.launch.apply(port)));
            return group.awaitWhole();
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
    }

    /** Nodes that the caller has started. */
    public static RondoGroup of(List<ServerProcess> nodes) {
        RondoGroup group = new RondoGroup();
        group.nodes.addAll(nodes);
        return group;
    }

    /** Opens a connection that the node serves itself, also if it is a replica. */
    public static RespConnection local(ServerProcess node) {
        RespConnection connection = node.connect();
        connection.command("RONDO", "LOCAL");
        return connection;
    }

    /** All nodes in the order of their start, including killed ones. */
    public List<ServerProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** Waits until a running node is the primary. */
    public ServerProcess primary() {
        return await(() -> running()
                .filter(node -> info(node).contains("raft_role:primary"))
                .findFirst());
    }

    /** The running nodes without the {@link #primary}. */
    public List<ServerProcess> replicas() {
        ServerProcess primary = primary();
        return running().filter(node -> !node.equals(primary)).toList();
    }

    /** Waits until the running nodes are the whole group, and all of them are in sync. */
    public RondoGroup awaitWhole() {
        List<String> whole =
                List.of("raft_pending:", "raft_replicas_in_sync:" + (running().count() - 1));
        return await(() -> running()
                .findAny()
                .map(any -> this)
                .filter(any -> running().allMatch(node -> info(node).containsAll(whole))));
    }

    /** Sends FAILOVER, and waits until another node is the primary and the group is whole again. */
    public void failOver() {
        ServerProcess old = primary();
        Reply reply = old.ask("FAILOVER");
        if (reply.isError()) {
            throw new IllegalStateException("FAILOVER is refused: " + reply);
        }
        await(() -> Optional.of(primary()).filter(node -> !node.equals(old)));
        awaitWhole();
    }

    /** Starts one more node, and waits until it is in sync. */
    public ServerProcess addNode() {
        ServerProcess node = launch.apply(RondoNodes.freePort());
        nodes.add(node);
        awaitWhole();
        return node;
    }

    /** Restarts a killed or stopped node with the same folder and port, and waits until it answers. */
    public void restart(ServerProcess node) {
        node.restart();
    }

    private Stream<ServerProcess> running() {
        return nodes.stream().filter(node -> node.isAlive() && !node.isPaused());
    }

    private static List<String> info(ServerProcess node) {
        try (RespConnection connection = node.connect(REPLY_TIMEOUT_MS)) {
            connection.command("RONDO", "LOCAL");
            return connection.command("INFO", "raft").asText().lines().toList();
        } catch (UncheckedIOException | IllegalStateException notYet) {
            return List.of();
        }
    }

    private <T> T await(Callable<Optional<T>> search) {
        try {
            return Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(search, Optional::isPresent)
                    .orElseThrow();
        } catch (ConditionTimeoutException e) {
            String states = nodes.stream().map(node -> info(node) + node.tail()).collect(Collectors.joining());
            throw new IllegalStateException("the group is not ready: " + states, e);
        }
    }

    @Override
    public void close() {
        ServerProcess.closeAll(nodes);
    }
}
