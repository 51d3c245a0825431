package dev.rondo.membership.placement;

import static dev.rondo.membership.placement.table.SlotTable.SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.SimulatedCluster.Node;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the planner does while nodes are stopping, away or unfit. */
class AwayTest extends PlannerFixture {

    @ParameterizedTest
    @CsvSource({"3,1,false,true", "4,1,false,false", "4,2,true,true", "3,2,true,false"})
    void aRestartCopiesNothingToOtherNodesAndRestoresAllOwners(
            int nodes, int replicas, boolean needsReplica, boolean isGraceful) {
        Node node = start(nodes, replicas, 30);
        sim.needsReplica = needsReplica;
        List<List<NodeId>> before = owners();
        if (isGraceful) {
            stop(node);
        } else {
            crash(node);
        }
        assertEquals(MemberState.AWAY, state(node));
        assertEquals(0, slotsWithOwners(0));
        sim.live.forEach(each -> assertEquals(SLOTS / (nodes - 1.0), each.primary.cardinality(), SLOTS / 20.0));

        Node returned = sim.restart(node);
        sim.rest();
        assertEquals(before, owners());
        assertEquals(held(returned), fullSyncs());
    }

    @Test
    void aNodeThatDoesNotReturnInTimeIsReplaced() {
        Node node = start(3, 1, 30);
        crash(node);
        pass(AWAY_TIMEOUT_MS - 1);
        assertEquals(0, fullSyncs());
        pass(1);
        assertEquals(MemberState.GONE, state(node));
        assertEquals(SLOTS, slotsWithOwners(2));
    }

    @Test
    void aRestartOfAllKeepsThePlacementAndStartsTheTimeAgain() {
        Node node = start(3, 1, 30);
        Placement before = sim.newest.placement();
        crash(node);
        SlotTable onDisk = sim.newest;
        List<Node> others = List.copyOf(sim.live);
        others.forEach(sim::crash);
        sim.newest = onDisk;
        sim.nowMs += 10 * AWAY_TIMEOUT_MS;
        others.forEach(sim::restart);
        assertEquals(MemberState.AWAY, state(node));
        assertEquals(before, sim.newest.placement());
    }

    @Test
    void inModeReplicaAStandInIsReadyBeforeTheNodeStopsAndGoesWhenItReturns() {
        Node node = start(3, 1, 30);
        sim.needsReplica = true;
        List<List<NodeId>> before = owners();
        announce(node, MemberState.STOPPING);
        assertEquals(0, held(node));
        assertEquals(SLOTS, slotsWithOwners(2));
        crash(node);
        sim.restart(node);
        sim.rest();
        assertEquals(before, owners());
    }

    @Test
    void withoutReplicasAStoppingNodeHandsItsSlotsOverAndGetsThemBack() {
        Node node = start(3, 0, 30);
        List<List<NodeId>> before = owners();
        stop(node);
        assertEquals(SLOTS, slotsWithOwners(1));
        sim.restart(node);
        sim.rest();
        assertEquals(before, owners());
    }

    @Test
    void aSecondNodeThatStopsHandsOverTheSlotsThatOnlyItHas() {
        stop(start(3, 1, 30));
        stop(sim.live.get(0));
        assertEquals(SLOTS, slotsWithOwners(1));
    }

    @Test
    void nodesThatAllStopKeepWhatTheyHave() {
        start(3, 1, 30);
        List<List<NodeId>> before = owners();
        sim.live.forEach(node -> node.state = MemberState.STOPPING);
        sim.rest();
        assertEquals(before, owners());
    }

    @Test
    void aJoinAndALeaveCostNoReplicaWhileANodeIsAway() {
        Node node = start(4, 1, 30);
        crash(node);
        int single = slotsWithOwners(1);
        Node joined = join(9);
        sim.rest();
        assertTrue(held(joined) >= 2 * (SLOTS / 5));
        Node leaving = sim.live.get(0);
        announce(leaving, MemberState.LEAVING);
        crash(leaving);
        assertEquals(MemberState.GONE, state(leaving));
        assertTrue(slotsWithOwners(1) <= single);
        sim.restart(node);
        sim.settle();
    }

    @Test
    void aNewNodeAtTheSameAddressInheritsThePlaces() {
        Node node = start(4, 1, 95);
        crash(node);
        Member old = node.member;
        Node heir = sim.join(
                new Member(Samples.member(9).id(), old.incarnation() + 1, old.host(), old.port(), old.busPort(), "", 1),
                LIMIT_BYTES,
                false);
        sim.rest();
        assertEquals(MemberState.GONE, state(node));
        assertEquals(node.primary, heir.primary);
        assertEquals(held(node), fullSyncs());
    }

    @Test
    void anUnfitNodeLosesItsSlotsUntilItIsFitAgain() {
        Node node = start(3, 1, 30);
        announce(node, MemberState.UNFIT);
        assertEquals(MemberState.UNFIT, state(node));
        assertEquals(0, held(node));
        sim.announce(node, MemberState.UP);
        sim.settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anUnfitNodeKeepsTheReplicasThatNoOtherNodeCanTake(int nodes) {
        Node node = start(nodes, 1, 70);
        announce(node, MemberState.UNFIT);
        assertTrue(node.primary.isEmpty());
        assertEquals(SLOTS, slotsWithOwners(2));
    }
}
