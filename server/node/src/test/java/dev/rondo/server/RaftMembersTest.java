package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes of commit mode {@code raft} come, go and fail, and the groups follow. */
@Tag("slow")
class RaftMembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** One in each group. */
    private static final Collection<String> KEYS = IntStream.range(0, 1000)
            .mapToObj(i -> "key" + i)
            .collect(Collectors.toMap(RaftMembersTest::groupOf, key -> key, (first, later) -> first))
            .values();

    private static int groupOf(String key) {
        return SlotGroups.of(KeySlot.of(Ascii.bytes(key)));
    }

    private static Object ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            return client.call(command);
        }
    }

    private static String info(RondoServer node, String field) {
        Matcher line = Pattern.compile(field + ":(.*)").matcher((String) ask(node, "INFO", "cluster", "raft"));
        assertTrue(line.find(), field);
        return line.group(1);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(condition);
    }

    private static void writeKeys(List<RondoServer> nodes) {
        KEYS.forEach(key -> eventually(() -> nodes.stream().anyMatch(node -> "OK".equals(ask(node, "SET", key, key)))));
    }

    private static void assertAllKeysAreServed(List<RondoServer> nodes) {
        KEYS.forEach(key -> eventually(() -> nodes.stream().anyMatch(node -> key.equals(ask(node, "GET", key)))));
    }

    private static void awaitOwners(RondoServer node, Predicate<List<Member>> condition) {
        eventually(() -> node.table().ranges().stream().allMatch(range -> condition.test(range.owners()))
                && node.obstacle() == null);
    }

    @Test
    void votersFollowReplicasAndZonesSoThatAZoneCanDie() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(5, "commit-mode raft", "replicas 4")) {
            List<RondoServer> nodes = cluster.nodes();
            RondoServer last = nodes.get(4);
            awaitOwners(last, owners -> owners.size() == 5);
            writeKeys(nodes);

            for (int i = 0; i < nodes.size(); i++) {
                assertEquals("OK", ask(nodes.get(i), "CONFIG", "SET", "zone", "aabbc".substring(i, i + 1)));
            }
            assertEquals("OK", ask(last, "CONFIG", "SET", "replicas", "2"));
            awaitOwners(
                    last,
                    owners ->
                            owners.stream().map(Member::zone).sorted().toList().equals(List.of("a", "b", "c")));

            nodes.subList(0, 2).forEach(cluster::kill);
            assertAllKeysAreServed(cluster.nodes());
        }
    }

    @Test
    void anEmptyNodeIsRefilledAtOnceAndADeadOneCanBeRemoved() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start(3, "commit-mode raft", "enable-admin-command yes", "away-timeout 3600")) {
            List<RondoServer> nodes = cluster.nodes();
            RondoServer last = nodes.get(2);
            writeKeys(nodes);
            cluster.kill(nodes.get(0));
            eventually(() -> info(last, "cluster_slots_incomplete").equals("16384"));

            try (RondoServer empty = RondoServer.builder()
                    .lines(List.of(
                            "commit-mode raft",
                            "leave-timeout 0",
                            "port " + nodes.get(0).port()))
                    .set("join", "127.0.0.1:" + (last.port() + FreePorts.BUS_OFFSET))
                    .start()) {
                eventually(() -> info(last, "cluster_slots_incomplete").equals("0"));
                cluster.kill(nodes.get(1));
                assertAllKeysAreServed(List.of(last, empty));

                eventually(() -> !info(last, "raft_absent_voters").isEmpty());
                eventually(() -> String.valueOf(ask(last, "RONDO", "CHECK")).contains("would lose their majority"));
                assertEquals("OK", ask(last, "CLUSTER", "LEAVE", info(last, "raft_absent_voters")));
                eventually(() -> info(last, "cluster_slots_incomplete").equals("0"));
                assertEquals("", info(last, "raft_absent_voters"));
                empty.crash(0);
            }
        }
    }

    @Test
    void aNodeThatCannotWriteCheckpointsGivesItsLeadershipsAway() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(2, "commit-mode raft")) {
            RondoServer failing = cluster.nodes().get(0);
            Path folder = Path.of((String) ((List<?>) ask(failing, "CONFIG", "GET", "dir")).get(1));
            Files.delete(folder.resolve("raft/checkpoints"));
            eventually(() -> "OK".equals(ask(cluster.primaryOf("k"), "SET", "k", "x".repeat(9 << 20))));

            eventually(() -> String.valueOf(failing.obstacle()).contains("disk is full or failing"));
            writeKeys(List.of(cluster.nodes().get(1)));
        }
    }
}
