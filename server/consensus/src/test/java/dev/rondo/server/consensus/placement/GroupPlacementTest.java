package dev.rondo.server.consensus.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.consensus.placement.PlannedNode.State;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** The planner and the steps of the leaders together. */
class GroupPlacementTest {
    private static final long CAPACITY = SimulatedGroups.CAPACITY;

    private SimulatedGroups cluster;

    private long voting(long node) {
        return cluster.statuses().stream().filter(each -> each.has(node)).count();
    }

    private long leading(long node) {
        return cluster.statuses().stream()
                .filter(each -> each.voters().indexOf(node) == 0)
                .count();
    }

    private Set<Integer> sizes() {
        return cluster.statuses().stream().map(each -> each.voters().size()).collect(Collectors.toSet());
    }

    private long zones(Collection<Long> nodes) {
        return nodes.stream()
                .map(node -> cluster.nodes.get(node).profile().zone())
                .distinct()
                .count();
    }

    private int withoutRoom() {
        return GroupPlanner.groupsWithoutRoom(cluster.plan, cluster.statuses(), cluster.nodes.values(), 3);
    }

    @Property(tries = 40)
    void noSequenceOfEventsCostsAQuorumOrOverfillsANode(@ForAll long seed) {
        Random random = new Random(seed);
        cluster = new SimulatedGroups("abcab".substring(random.nextInt(4)));
        for (int event = 0; event < 10; event++) {
            happen(random);
            for (int rounds = random.nextInt(5); rounds > 0; rounds--) {
                cluster.round(random::nextBoolean);
            }
        }
        cluster.settle();

        Set<Long> all = Set.copyOf(cluster.nodes.keySet());
        all.forEach(
                node -> cluster.set(node, new NodeProfile(zone(random), 1 + random.nextInt(3), 100 * CAPACITY, false)));
        cluster.settle();
        assertEquals(Set.of(Math.min(all.size(), cluster.wantedVoters)), sizes());
        cluster.statuses().forEach(each -> assertEquals(zones(all), zones(each.voters())));
    }

    /** With this seed, an empty node replaces a missing voter and two leaving ones at once. */
    @Test
    void aRefillAboveTheWatermarkLeavesNoRoomForOtherGroups() {
        noSequenceOfEventsCostsAQuorumOrOverfillsANode(-153_853);
    }

    private static String zone(Random random) {
        return "zone" + random.nextInt(3);
    }

    private void happen(Random random) {
        long node = 1L + random.nextInt(cluster.nodes.size());
        switch (random.nextInt(8)) {
            case 0 -> cluster.add(zone(random));
            case 1 -> cluster.wantedVoters = GroupPlanner.votersFor(random.nextInt(6));
            case 2 ->
                cluster.set(
                        node, new NodeProfile(zone(random), random.nextInt(4), 1 + random.nextLong(CAPACITY), false));
            case 3, 4 ->
                Arrays.setAll(cluster.bytes, group -> random.nextLong(CAPACITY / (random.nextInt(16) == 0 ? 4 : 40)));
            case 5 -> cluster.plan = GroupPlan.NONE; // all nodes restart
            default -> cluster.set(node, State.values()[random.nextInt(State.values().length)]);
        }
    }

    @Test
    void allNodesHaveAndLeadAboutAsManyGroups() {
        cluster = new SimulatedGroups("a");
        for (int size = 2; size <= 16; size++) {
            long node = cluster.add("a");
            assertEquals(cluster.settle(), voting(node), "only the new node gets copies");
            for (long each : cluster.nodes.keySet()) {
                assertEquals(64.0 * Math.min(3, size) / size, (double) voting(each), 0.99);
                assertEquals(64.0 / size, (double) leading(each), 0.99);
            }
        }
    }

    @Test
    void votersAndLeadersFollowTheWeights() {
        cluster = new SimulatedGroups("aaaaaaaa");
        cluster.set(1, new NodeProfile("a", 2, CAPACITY, false));
        cluster.set(2, new NodeProfile("a", 0, CAPACITY, false));
        cluster.settle();
        assertEquals(List.of(48L, 0L, 24L), List.of(voting(1), voting(2), voting(3)));
        assertEquals(List.of(16L, 0L, 8L), List.of(leading(1), leading(2), leading(3)));
    }

    /** Founders with different releases must agree on the first members of a group. */
    @Test
    void theFirstMembersOfTheGroupsNeverChange() {
        assertEquals(
                -1964921508,
                HashedPlan.of(List.of(1L, 2L, 3L, 4L, -5L)).groups().hashCode());
    }

    @Test
    void aRestartMovesNothing() {
        cluster = new SimulatedGroups("aabbc");
        GroupPlan before = cluster.plan;
        for (State state : List.of(State.AWAY, State.UP)) {
            cluster.set(1, state);
            assertEquals(0, cluster.settle());
            assertEquals(before, cluster.plan);
        }
        cluster.plan = GroupPlan.NONE;
        assertEquals(0, cluster.settle(), "nor does a restart of all nodes");
    }

    @Test
    void aDeadNodeIsReplacedIfThereIsAnother() {
        cluster = new SimulatedGroups("aaaa");
        cluster.set(4, State.OVERDUE);
        assertEquals(48, cluster.settle());
        assertEquals(0, voting(4));
        cluster.set(3, State.OVERDUE);
        cluster.settle();
        assertEquals(64, voting(3), "it may return");
    }

    @Test
    void aNodeThatHasLostItsDiskReplacesItself() {
        cluster = new SimulatedGroups("aabbc");
        cluster.loseLog(1);
        assertEquals(32, cluster.settle());
        cluster.set(3, State.AWAY);
        long withNewId = cluster.add("b");
        assertEquals(32, cluster.settle());
        assertEquals(List.of(32L, 0L, 32L), List.of(voting(1), voting(3), voting(withNewId)));
        assertEquals(Set.of(3), sizes());
    }

    @Test
    void anEmptyNodeReplacesAFullOneWhole() {
        for (State state : List.of(State.AWAY, State.OVERDUE)) {
            cluster = new SimulatedGroups("aaa");
            Arrays.fill(cluster.bytes, CAPACITY / 58);
            cluster.set(3, state);
            long empty = cluster.add("a");

            assertEquals(64, cluster.settle());
            assertEquals(List.of(0L, 64L), List.of(voting(3), voting(empty)));
        }
    }

    @Test
    void survivorsStayBelowTheWatermarkAlthoughAllGroupsWouldFitTheLimit() {
        cluster = new SimulatedGroups("aaaa");
        Arrays.fill(cluster.bytes, CAPACITY / 60);
        cluster.set(4, State.OVERDUE);
        cluster.settle();
        assertEquals(List.of(60L, 60L, 60L), List.of(voting(1), voting(2), voting(3)));
    }

    @Test
    void groupsShrinkWithTheClusterAndKeepTheirLastVoter() {
        cluster = new SimulatedGroups("aaaa");
        for (int node = 4; node > 0; node--) {
            cluster.set(node, State.LEAVING);
            cluster.settle();
            assertEquals(Set.of(Math.max(1, node - 1)), sizes());
        }
    }

    @Test
    void aNodeStaysWhileTheQuorumNeedsIt() {
        cluster = new SimulatedGroups("aaa");
        cluster.set(1, State.AWAY);
        cluster.set(2, State.LEAVING);
        cluster.settle();
        assertEquals(64, voting(2));
    }

    @Test
    void onlyACacheGetsReplicasAboveItsWatermark() {
        cluster = new SimulatedGroups("aaaa");
        Arrays.fill(cluster.bytes, CAPACITY / 50);
        cluster.set(4, State.OVERDUE);
        assertEquals(42, withoutRoom());
        assertEquals(6, cluster.settle());

        Stream.of(1, 2, 3).forEach(node -> cluster.set(node, new NodeProfile("a", 1, CAPACITY, true)));
        assertEquals(0, withoutRoom());
        assertEquals(42, cluster.settle());
    }

    @Test
    void aSmallNodeGetsASmallShare() {
        cluster = new SimulatedGroups("aaaaa");
        cluster.set(5, new NodeProfile("a", 1, CAPACITY / 4, false));
        Arrays.fill(cluster.bytes, CAPACITY / 160);
        cluster.settle();
        assertTrue(voting(5) <= 16, voting(5) + " groups");
    }

    @Test
    void largeGroupsAreSpreadByBytes() {
        cluster = new SimulatedGroups("aaaaaa");
        Arrays.setAll(cluster.bytes, group -> cluster.plan.voters(group).contains(1L) ? CAPACITY / 40 : 0);
        cluster.settle();
        cluster.nodes.keySet().forEach(node -> assertTrue(cluster.bytesOn(node) <= CAPACITY / 2));
    }
}
