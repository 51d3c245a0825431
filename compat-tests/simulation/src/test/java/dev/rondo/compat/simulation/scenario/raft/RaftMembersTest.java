package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes of commit mode {@code raft} come, go and fail, and the groups follow. */
class RaftMembersTest {

    private static final int COPIES = 3 * SlotGroups.GROUPS;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    @Tag("slow")
    void votersFollowReplicasAndZonesSoThatAZoneCanDie() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 5, "replicas 4");
        Machine last = cluster.node(4);
        List<String> zones = List.of("a", "a", "b", "b", "c");
        assertEquals(Set.of(zones), zonesOfOwners(cluster, zones));
        RaftGroups.writeKeys(cluster);

        for (int place = 0; place < zones.size(); place++) {
            assertEquals(OK, cluster.ask(cluster.node(place), "CONFIG", "SET", "zone", zones.get(place)));
        }
        assertEquals(OK, cluster.ask(last, "CONFIG", "SET", "replicas", "2"));
        cluster.eventually(() -> zonesOfOwners(cluster, zones).equals(Set.of(List.of("a", "b", "c"))));
        cluster.awaitWhole();

        cluster.node(0).kill();
        cluster.node(1).kill();
        RaftGroups.assertAllKeysAreServed(cluster);
    }

    private static Set<List<String>> zonesOfOwners(Cluster cluster, List<String> zones) {
        try (RespConnection client = cluster.connect(cluster.node(0))) {
            return SlotOwners.ranges(client, cluster.machines()::placeOf).stream()
                    .map(range ->
                            range.owners().stream().map(zones::get).sorted().toList())
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void anEmptyNodeIsRefilledAtOnceAndADeadOneCanBeRemoved() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3, "away-timeout 3600");
        Machine emptied = cluster.node(0);
        Machine last = cluster.node(2);
        RaftGroups.writeKeys(cluster);

        emptied.kill();
        emptied.disk().wipe();
        cluster.eventually(() -> cluster.figure(last, "cluster_slots_incomplete") == 16_384);
        emptied.start();
        cluster.eventually(() -> cluster.figure(last, "cluster_slots_incomplete") == 0);
        cluster.node(1).kill();
        RaftGroups.assertAllKeysAreServed(cluster);

        cluster.eventually(() -> !cluster.info(last, "raft_absent_voters").isEmpty());
        cluster.eventually(() -> cluster.ask(last, "RONDO", "CHECK").toString().contains("would lose their majority"));
        assertEquals(OK, cluster.ask(last, "CLUSTER", "LEAVE", cluster.info(last, "raft_absent_voters")));
        cluster.eventually(() -> cluster.figure(last, "cluster_slots_incomplete") == 0);
        assertEquals("", cluster.info(last, "raft_absent_voters"));
    }

    @Test
    @Tag("slow")
    void aReplacementGoesOnAfterARestartOfAllNodes() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 4, "away-timeout 3600");
        Machine emptied = cluster.node(3);
        String key = RaftGroups.KEYS.get(RaftGroups.on(cluster, emptied).get(0));
        assertEquals(OK, cluster.route("SET", key, "x".repeat(100_000)));
        emptied.kill();
        emptied.disk().wipe();
        // The leader of that key can't bring its groups to the new node. The other leaders can.
        Runnable heal = cluster.simulation().impair(cluster.nodes(), List.of(emptied), new Impairment(50_000, 0));
        emptied.start();
        cluster.sleep(Duration.ofSeconds(20));
        long stuck = cluster.figure(cluster.node(0), "cluster_slots_moving") / SlotGroups.SLOTS_PER_GROUP;
        assertTrue(stuck > 0 && stuck <= SlotGroups.GROUPS / 3, stuck + " groups");

        cluster.nodes().forEach(Machine::kill);
        heal.run();
        cluster.nodes().forEach(Machine::start);

        cluster.awaitWhole();
    }

    /** A fourth node takes over a share of the copies. Then it is away for so long that the others need them again. */
    @Test
    void aNodeReturnsToGroupsThatItHasLeftButDoesNotFoundThemAgain() throws IOException {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3);
        Machine founder = cluster.node(0);
        RaftGroups.writeKeys(cluster);
        Machine fourth = cluster.join();
        cluster.eventually(() -> RaftGroups.on(cluster, fourth).size() == COPIES / 4 && copies(cluster) == COPIES);
        List<Integer> kept = RaftGroups.on(cluster, founder);
        int left = IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> !kept.contains(group))
                .findFirst()
                .orElseThrow();

        // As if the crash had interrupted the departure before the checkpoint was deleted.
        founder.kill();
        Path leftover = folderOf(founder).resolve("raft/checkpoints/" + left + "-9-2.rdb");
        Files.writeString(leftover, "content");
        founder.start();
        cluster.eventually(() -> founder.hasStarted() && !Files.exists(leftover));
        cluster.always(ofSeconds(2), () -> kept.containsAll(RaftGroups.on(cluster, founder)));
        cluster.awaitWhole();
        assertEquals(kept, RaftGroups.on(cluster, founder));

        fourth.kill();
        assertEquals(OK, cluster.ask(founder, "CONFIG", "SET", "away-timeout", "1"));
        cluster.eventually(() -> copies(cluster) == COPIES);
        RaftGroups.awaitBalance(cluster);
        RaftGroups.assertAllKeysAreServed(cluster);
        cluster.assertEqualCopies();
    }

    private static int copies(Cluster cluster) {
        return cluster.others().stream()
                .mapToInt(node -> RaftGroups.on(cluster, node).size())
                .sum();
    }

    @Test
    void aNodeThatCannotWriteCheckpointsGivesItsLeadershipsAway() throws IOException {
        Cluster cluster = scenario.withShortLogs().sharded(Mode.RAFT, 2);
        Machine failing = cluster.node(0);
        Files.delete(folderOf(failing).resolve("raft/checkpoints"));

        cluster.causeCheckpoint("k");

        cluster.eventually(() -> cluster.page(failing, "/ready").body().contains("disk is full or failing"));
        cluster.eventually(ofSeconds(1), () -> RaftGroups.ledBy(cluster, cluster.node(1)) == SlotGroups.GROUPS);
        RaftGroups.KEYS.forEach(key -> assertEquals(OK, cluster.ask(cluster.node(1), "SET", key, key)));
    }
}
