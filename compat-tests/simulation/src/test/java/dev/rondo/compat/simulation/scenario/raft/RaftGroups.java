package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The Raft groups of a sharded cluster, as its clients see them. */
public final class RaftGroups {

    /** One key of each group. */
    static final List<String> KEYS = List.copyOf(IntStream.range(0, 1000)
            .mapToObj(number -> "key" + number)
            .collect(Collectors.toMap(RaftGroups::groupOf, key -> key, (first, later) -> first, TreeMap::new))
            .values());

    private RaftGroups() {}

    static int groupOf(String key) {
        return SlotGroups.of(slotOf(key));
    }

    static long ledBy(Cluster cluster, Machine node) {
        String led = linesOf(cluster, node, "raft_groups_led:").findFirst().orElse(":0");
        return Long.parseLong(led.substring(led.indexOf(':') + 1));
    }

    /** The groups of which a node is a member. */
    static List<Integer> on(Cluster cluster, Machine node) {
        return linesOf(cluster, node, "raft_group\\d")
                .map(line -> Integer.valueOf(line.substring("raft_group".length(), line.indexOf(':'))))
                .toList();
    }

    /** The lines of INFO raft whose beginning matches a regular expression. */
    static Stream<String> linesOf(Cluster cluster, Machine node, String beginning) {
        return cluster.ask(node, "INFO", "raft").asText().lines().filter(line -> line.matches(beginning + ".*"));
    }

    /** Waits until each node that runs leads its share, so that no leader changes any more. */
    public static void awaitBalance(Cluster cluster) {
        List<Machine> nodes = cluster.others();
        double share = (double) SlotGroups.GROUPS / nodes.size();
        cluster.eventually(() -> {
            List<Long> led = nodes.stream().map(node -> ledBy(cluster, node)).toList();
            return led.stream().allMatch(count -> Math.abs(count - share) < 1)
                    && led.stream().mapToLong(count -> count).sum() == SlotGroups.GROUPS;
        });
        cluster.awaitWhole();
    }

    static void writeKeys(Cluster cluster) {
        KEYS.forEach(key -> assertEquals(OK, cluster.route("SET", key, key)));
    }

    static void assertAllKeysAreServed(Cluster cluster) {
        KEYS.forEach(key -> assertEquals(bulk(key), cluster.route("GET", key)));
    }

    /** Reads a node's own copy. */
    static Reply readCopy(Cluster cluster, Machine node, String key) {
        try (RespConnection client = cluster.connect(node)) {
            client.command("READONLY");
            return client.command("GET", key);
        }
    }
}
