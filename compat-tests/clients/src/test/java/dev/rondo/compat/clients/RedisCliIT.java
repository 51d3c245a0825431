package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The stock redis-cli on three nodes, on a cluster of one and on a plain server. */
class RedisCliIT {
    private static final int LOADED_KEYS = 20_000;

    private static RondoCluster cluster;
    private static ServerProcess plain;
    private static ServerProcess clusterOfOne;

    @BeforeAll
    static void startServers() {
        cluster = RondoCluster.shared();
        plain = RondoNodes.plain();
        clusterOfOne = RondoNodes.clusterOfOne();
    }

    @AfterAll
    static void stopServers() {
        cluster.close();
        plain.close();
        clusterOfOne.close();
    }

    @Test
    void withDashCAnyNodeServesAnyKey() {
        assertEquals(
                "OK",
                RedisCli.run(cluster.node(0).port(), "-c", "set", "hello", "world")
                        .output());
        for (ServerProcess node : cluster.nodes()) {
            assertEquals(
                    "world", RedisCli.run(node.port(), "-c", "get", "hello").output());
        }
    }

    @Test
    void withoutDashCOtherNodesNameThePrimary() {
        ServerProcess primary = cluster.primaryOf("hello");

        for (ServerProcess node : cluster.nodes()) {
            if (node != primary) {
                String answer = RedisCli.run(node.port(), "get", "hello").output();

                assertEquals("MOVED 866 127.0.0.1:" + primary.port(), answer.strip());
            }
        }
    }

    @Test
    void clusterCheckIsContentWithEveryNode() {
        for (ServerProcess node : cluster.nodes()) {
            RedisCli.Result check = RedisCli.cluster("check", node.port());

            assertEquals(0, check.exitCode(), check.output());
            assertTrue(check.output().contains("[OK] All nodes agree about slots configuration."), check.output());
            assertTrue(check.output().contains("[OK] All 16384 slots covered."), check.output());
            List<Integer> shares = slotsPerNode(check.output());
            assertEquals(3, shares.size(), check.output());
            assertTrue(shares.stream().allMatch(cluster::isShare), check.output());
        }
    }

    @Test
    void copiesDoNotCountAsKeysOfASlot() {
        RedisCli.runWithInput(cluster.primaryOf("copied").port(), "set copied 1\nwait 1 0\n");

        String slot = RedisCli.run(cluster.node(0).port(), "cluster", "keyslot", "copied")
                .output();
        for (ServerProcess node : cluster.nodes()) {
            boolean serves = node.equals(cluster.primaryOf("copied"));

            assertEquals(
                    serves ? "1" : "0",
                    RedisCli.run(node.port(), "cluster", "countkeysinslot", slot)
                            .output());
            assertEquals(
                    serves ? "copied" : "",
                    RedisCli.run(node.port(), "cluster", "getkeysinslot", slot, "10")
                            .output());
        }
    }

    /** With Raft too, one other node surely has an acknowledged write. Clients pass this number to WAIT. */
    @Test
    void infoListsAsManyReplicasAsItCounts() {
        for (ServerProcess node : cluster.nodes()) {
            String info = RedisCli.run(node.port(), "info", "replication").output();

            assertTrue(info.contains("connected_slaves:1\r\n"), info);
            assertEquals(
                    1, info.lines().filter(line -> line.matches("slave\\d+:.*")).count(), info);
        }
    }

    @Test
    void clusterInfoCountsThreeMasters() {
        RedisCli.Result info = RedisCli.cluster("info", cluster.node(1).port());

        assertEquals(0, info.exitCode(), info.output());
        assertTrue(info.output().matches("(?s).*\\[OK\\] \\d+ keys in 3 masters\\..*"), info.output());
    }

    @Test
    void pipeLoadsInBulk() {
        for (ServerProcess server : List.of(plain, clusterOfOne)) {
            RedisCli.Result loaded = RedisCli.runWithInput(server.port(), setCommands("pipe"), "--pipe");

            assertEquals(0, loaded.exitCode(), loaded.output());
            assertTrue(loaded.output().endsWith("errors: 0, replies: " + LOADED_KEYS), loaded.output());
            assertEquals(
                    "value 4711",
                    RedisCli.run(server.port(), "get", "pipe:4711").output());
        }
    }

    @Test
    void scanListsEveryKeyOnce() {
        for (ServerProcess server : List.of(plain, clusterOfOne)) {
            RedisCli.runWithInput(server.port(), setCommands("scan"), "--pipe");

            List<String> keys = RedisCli.run(server.port(), "--scan", "--pattern", "scan:*")
                    .output()
                    .lines()
                    .toList();

            assertEquals(LOADED_KEYS, new TreeSet<>(keys).size());
            assertEquals(LOADED_KEYS, keys.size());
        }
    }

    @Test
    void resp3IsSpokenWhenAskedFor() {
        String hello = RedisCli.run(plain.port(), "-3", "hello").output();

        assertTrue(hello.contains("proto 3"), hello);
    }

    @Test
    void transactionsRunLineByLine() {
        String answers = RedisCli.runWithInput(plain.port(), "multi\nset tx 1\nincr tx\nexec\nget tx\n")
                .output();

        assertEquals(
                List.of("OK", "QUEUED", "QUEUED", "OK", "2", "2"),
                answers.lines().toList());
    }

    @Test
    void errorsAreThoseOfRedis() {
        assertEquals(
                "ERR wrong number of arguments for 'get' command",
                RedisCli.run(plain.port(), "get").output().strip());
        assertEquals(
                "ERR unknown command 'nosuch', with args beginning with: 'a' 'b'",
                RedisCli.run(plain.port(), "nosuch", "a", "b").output().strip());
    }

    private static String setCommands(String prefix) {
        return IntStream.range(0, LOADED_KEYS)
                .mapToObj(i -> "*3\r\n$3\r\nSET\r\n" + bulk(prefix + ":" + i) + bulk("value " + i))
                .collect(Collectors.joining());
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** From the lines "127.0.0.1:7001 (id...) -> 3 keys | 5461 slots | 1 slaves." */
    private static List<Integer> slotsPerNode(String check) {
        Matcher line = Pattern.compile("-> \\d+ keys \\| (\\d+) slots").matcher(check);
        return line.results().map(match -> Integer.parseInt(match.group(1))).toList();
    }
}
