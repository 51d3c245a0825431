package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A Redis Cluster of three primaries, created with redis-cli. Its nodes do not save any data. */
public final class RedisCluster implements AutoCloseable {
    private static final int PRIMARIES = 3;
    private static final int TIMEOUT_S = 60;

    private final List<ServerProcess> nodes = new ArrayList<>();

    private RedisCluster() {}

    /** Starts the cluster, and waits until it serves all slots. */
    public static RedisCluster start(int replicasOfEach, String... directives) {
        List<String> all = new ArrayList<>(List.of(
                "--cluster-enabled", "yes", "--cluster-node-timeout", "5000", "--repl-diskless-sync-delay", "0"));
        all.addAll(List.of(directives));
        RedisCluster cluster = new RedisCluster();
        try {
            for (int i = 0; i < PRIMARIES * (1 + replicasOfEach); i++) {
                cluster.nodes.add(RedisServers.plain(all.toArray(String[]::new)));
            }
            cluster.create(replicasOfEach);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void create(int replicasOfEach) {
        List<String> arguments = new ArrayList<>(List.of("create"));
        nodes.forEach(node -> arguments.add("127.0.0.1:" + node.port()));
        arguments.addAll(List.of("--cluster-replicas", Integer.toString(replicasOfEach), "--cluster-yes"));
        manage(arguments);
        Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_S)).until(() -> nodes.stream()
                .allMatch(RedisCluster::wasComplete));
    }

    /** Runs {@code redis-cli --cluster} to its end. */
    private static void manage(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("redis-cli", "--cluster"));
        command.addAll(arguments);
        try {
            Process process = new ChildProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!process.waitFor(TIMEOUT_S, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException(String.join(" ", command) + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Moves slots from the first node to the second one, with their keys. */
    public void moveSlots(int count) {
        moveSlots(count, nodes.get(1));
    }

    private void moveSlots(int count, ServerProcess to) {
        manage(List.of(
                "reshard",
                "127.0.0.1:" + port(),
                "--cluster-from",
                nodes.get(0).ask("CLUSTER", "MYID").asText(),
                "--cluster-to",
                to.ask("CLUSTER", "MYID").asText(),
                "--cluster-slots",
                Integer.toString(count),
                "--cluster-yes"));
    }

    /** Adds a node, and moves slots of the first node to it. */
    public void addPrimary(int slots) {
        ServerProcess added = RedisServers.plain("--cluster-enabled", "yes", "--cluster-node-timeout", "5000");
        nodes.add(added);
        manage(List.of("add-node", "127.0.0.1:" + added.port(), "127.0.0.1:" + port()));
        Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_S)).until(() -> nodes.stream()
                .allMatch(node -> wasComplete(node)
                        && node.ask("CLUSTER", "INFO").asText().contains("cluster_known_nodes:" + nodes.size())));
        moveSlots(slots, added);
    }

    private static boolean wasComplete(ServerProcess node) {
        return node.ask("CLUSTER", "INFO").asText().contains("cluster_state:ok")
                && (node.ask("INFO", "replication").asText().contains("role:master")
                        || node.ask("INFO", "replication").asText().contains("master_link_status:up"));
    }

    /** The client port of the first node. */
    public int port() {
        return nodes.get(0).port();
    }

    /** The nodes: first those that were primaries at the start. */
    public List<ServerProcess> nodes() {
        return nodes;
    }

    @Override
    public void close() {
        nodes.forEach(ServerProcess::close);
    }
}
