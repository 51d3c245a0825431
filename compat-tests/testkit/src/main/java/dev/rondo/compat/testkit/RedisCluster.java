package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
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

    private final Path program;

    private RedisCluster(Path program) {
        this.program = program;
    }

    /** Starts the cluster, and waits until it serves all slots. */
    public static RedisCluster start(int replicasOfEach, String... directives) {
        return startOf(RedisServers.program(), replicasOfEach, directives);
    }

    /** Like {@link #start}, with another program, such as valkey-server. */
    public static RedisCluster startOf(Path program, int replicasOfEach, String... directives) {
        List<String> all = new ArrayList<>(List.of(
                "--cluster-enabled", "yes", "--cluster-node-timeout", "5000", "--repl-diskless-sync-delay", "0"));
        all.addAll(List.of(directives));
        RedisCluster cluster = new RedisCluster(program);
        try {
            for (int i = 0; i < PRIMARIES * (1 + replicasOfEach); i++) {
                cluster.nodes.add(RedisServers.plainOf(program, all.toArray(String[]::new)));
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
        awaitComplete();
    }

    /** Waits until the running nodes serve all slots, and all replicas among them follow their primaries. */
    public void awaitComplete() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .until(() -> nodes.stream().filter(ServerProcess::isAlive).allMatch(RedisCluster::wasComplete));
    }

    /** Lets the replica of a primary take over, with CLUSTER FAILOVER. */
    public void failOver(ServerProcess primary) {
        ServerProcess replica = replicaOf(primary);
        replica.ask("CLUSTER", "FAILOVER");
        Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_S)).until(() -> isPrimary(replica) && !isPrimary(primary));
    }

    /** Kills a primary, and waits until its replica has taken over. */
    public void killAndAwaitFailover(ServerProcess primary) {
        ServerProcess replica = replicaOf(primary);
        primary.kill();
        Awaitility.await().atMost(Duration.ofSeconds(TIMEOUT_S)).until(() -> isPrimary(replica));
        awaitComplete();
    }

    private ServerProcess replicaOf(ServerProcess primary) {
        return nodes.stream()
                .filter(node -> node.isAlive() && replication(node).contains("master_port:" + primary.port() + "\r"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isPrimary(ServerProcess node) {
        return replication(node).contains("role:master");
    }

    private static String replication(ServerProcess node) {
        return node.ask("INFO", "replication").asText();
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
        moveSlots(slots, addEmptyPrimary());
    }

    /** Adds a node without slots, and waits until all nodes know it. */
    public ServerProcess addEmptyPrimary() {
        ServerProcess added =
                RedisServers.plainOf(program, "--cluster-enabled", "yes", "--cluster-node-timeout", "5000");
        nodes.add(added);
        manage(List.of("add-node", "127.0.0.1:" + added.port(), "127.0.0.1:" + port()));
        Awaitility.await()
                .atMost(Duration.ofSeconds(TIMEOUT_S))
                .until(() -> nodes.stream()
                        .allMatch(node -> wasComplete(node)
                                && node.ask("CLUSTER", "INFO")
                                        .asText()
                                        .contains("cluster_known_nodes:" + nodes.size())));
        return added;
    }

    /** Takes a node without slots out of the cluster, and stops it. */
    public void remove(ServerProcess node) {
        manage(List.of(
                "del-node", "127.0.0.1:" + port(), node.ask("CLUSTER", "MYID").asText()));
        node.stop();
    }

    private static boolean wasComplete(ServerProcess node) {
        return node.ask("CLUSTER", "INFO").asText().contains("cluster_state:ok")
                && (isPrimary(node) || replication(node).contains("master_link_status:up"));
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
