package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode.NodeFlag;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.CommandObjects;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.providers.ClusterConnectionProvider;

/**
 * Real clients that read from the replica ports of three nodes. The replicas have every write that is acknowledged.
 *
 * <p>A read that is redirected to the primary returns the right value too. So the tests also look at the nodes: where
 * the reads of a client have arrived, and how many requests were redirected.
 */
class ReplicaPortIT {
    private static final int KEYS = 100;
    private static final Pattern MOVED = Pattern.compile("errorstat_MOVED:count=(\\d+)");
    private static RondoCluster cluster;

    @BeforeAll
    static void start() {
        cluster = RondoCluster.startWithReplicaPorts(3, "--commit-mode", "replica");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void forgetRedirections() {
        cluster.nodes().forEach(node -> node.ask("CONFIG", "RESETSTAT"));
    }

    @Test
    void jedisReadsFromReplicas() {
        DefaultJedisClientConfig readOnly = DefaultJedisClientConfig.builder()
                .clientName("jedis")
                .readOnlyForRedisClusterReplicas()
                .build();
        Set<HostAndPort> seeds =
                Set.of(new HostAndPort("127.0.0.1", cluster.anyNode().port()));
        ClusterConnectionProvider topology = new ClusterConnectionProvider(seeds, readOnly);
        try (redis.clients.jedis.RedisClusterClient client = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(seeds)
                .clientConfig(readOnly)
                .connectionProvider(topology)
                .build()) {
            CommandObjects commands = new CommandObjects(RedisProtocol.RESP3);
            for (int i = 0; i < KEYS; i++) {
                client.set("jedis" + i, "value" + i);
                assertEquals("value" + i, client.executeCommandToReplica(commands.get("jedis" + i)));
            }
            assertEveryReplicaPortWasReadBy("jedis");
            assertEquals(0, redirections());
            Set<String> primaries = topology.getPrimaryNodes().keySet();
            Set<String> replicas = new HashSet<>(topology.getNodes().keySet());
            replicas.removeAll(primaries);
            assertTopology(primaries, replicas);
        }
    }

    /** Lettuce expects that a replica has all slots of its primary. So about half of its reads are redirected. */
    @Test
    void lettuceReadsFromReplicas() {
        RedisURI seed = RedisURI.create("127.0.0.1", cluster.anyNode().port());
        seed.setClientName("lettuce");
        RedisClusterClient client = RedisClusterClient.create(seed);
        try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
            connection.setReadFrom(ReadFrom.ANY_REPLICA);
            for (int i = 0; i < KEYS; i++) {
                connection.sync().set("lettuce" + i, "value" + i);
                assertEquals("value" + i, connection.sync().get("lettuce" + i));
            }
            assertEveryReplicaPortWasReadBy("lettuce");
            assertTrue(redirections() < KEYS, "every read was redirected");
            Partitions topology = connection.getPartitions();
            assertTopology(withFlag(topology, NodeFlag.UPSTREAM), withFlag(topology, NodeFlag.REPLICA));
        } finally {
            client.shutdown(Duration.ZERO, Duration.ofSeconds(5));
        }
    }

    private static List<String> withFlag(Partitions topology, NodeFlag flag) {
        return topology.stream()
                .filter(node -> node.is(flag))
                .map(node -> node.getUri().getHost() + ":" + node.getUri().getPort())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ioredis", "node-redis"})
    @Tag("node")
    void nodeClientsReadFromReplicas(String name) {
        try (ClientScript script = ClientScript.inNode(name + ".mjs", "replicas", List.of(cluster.anyNode()))) {
            assertReadsFromReplicas(script, name);
        }
    }

    @Test
    @Tag("python")
    void redisPyReadsFromReplicas() {
        try (ClientScript script = ClientScript.inPython("redis_py.py", "replicas", List.of(cluster.anyNode()))) {
            assertReadsFromReplicas(script, "redis-py");
        }
    }

    private static void assertReadsFromReplicas(ClientScript script, String name) {
        script.awaitPoint("read");
        assertEveryReplicaPortWasReadBy(name);
        script.tell("seen");
        script.awaitChecks(1);
        assertEquals(0, redirections());
        assertTopology(script.printed("primaries:"), script.printed("replicas:"));
    }

    @Test
    void redisCliReadsFromAReplicaAfterReadonly() {
        cluster.primaryOf("cli").ask("SET", "cli", "value");
        int port = RondoCluster.replicaPortOf(cluster.replicaOf("cli"));
        assertEquals(
                "OK\nvalue", RedisCli.runWithInput(port, "READONLY\nGET cli\n").output());
        assertEquals(0, redirections());
        assertEquals("value", RedisCli.run(port, "-c", "GET", "cli").output());
        assertEquals(1, redirections());
    }

    @Test
    void redisCliChecksPrimariesAndReplicas() {
        RedisCli.Result check = RedisCli.cluster("check", cluster.anyNode().port());
        String output = check.output();
        assertEquals(0, check.exitCode(), output);
        assertTrue(output.contains("[OK] All nodes agree about slots configuration."), output);
        assertTrue(output.contains("[OK] All 16384 slots covered."), output);
        assertTopology(found("M: \\w+ (\\S+)", output), found("S: \\w+ (\\S+)", output));
        assertEquals(Set.copyOf(found("M: (\\w+)", output)), Set.copyOf(found("replicates (\\w+)", output)), output);
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Checks that each replica port has a connection with this name. Its last command must be a read. */
    private static void assertEveryReplicaPortWasReadBy(String name) {
        for (ServerProcess node : cluster.nodes()) {
            String clients = node.ask("CLIENT", "LIST").asText();
            List<String> fields =
                    List.of("laddr=127.0.0.1:" + RondoCluster.replicaPortOf(node), "name=" + name, "cmd=get");
            assertTrue(
                    clients.lines()
                            .anyMatch(line -> List.of(line.split(" ", -1)).containsAll(fields)),
                    clients);
        }
    }

    /** The number of requests that the nodes have answered with MOVED during this test. */
    private static int redirections() {
        return cluster.nodes().stream()
                .flatMap(node ->
                        MOVED.matcher(node.ask("INFO", "errorstats").asText()).results())
                .mapToInt(count -> Integer.parseInt(count.group(1)))
                .sum();
    }

    /** Checks the addresses that a client knows in each role. */
    private static void assertTopology(Collection<String> primaries, Collection<String> replicas) {
        assertEquals(addresses(ServerProcess::port), Set.copyOf(primaries));
        assertEquals(addresses(RondoCluster::replicaPortOf), Set.copyOf(replicas));
    }

    private static Set<String> addresses(ToIntFunction<ServerProcess> port) {
        return cluster.nodes().stream()
                .map(node -> "127.0.0.1:" + port.applyAsInt(node))
                .collect(Collectors.toSet());
    }
}
