package dev.rondo.membership.placement;

import static dev.rondo.membership.placement.table.SlotTable.SLOTS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.SimulatedCluster.Node;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the planner does about limits and sizes. The simulation checks the watermark of 85 % with each plan. */
class MemoryPlanningTest extends PlannerFixture {

    @Test
    void missingReplicasAreMadeUpToTheWatermarkAndTheRestWhenThereIsRoom() {
        crash(start(3, 1, 70));
        pass(AWAY_TIMEOUT_MS);
        sim.live.forEach(node -> assertEquals(85, percentUsed(node), 0.1));
        assertTrue(slotsWithOwners(1) > 0);
        sim.fill(slot -> 500);
        sim.settle();
    }

    @Test
    void aCacheMakesRoomOnlyForANodeThatIsGone() {
        Node node = start(3, 1, 99);
        sim.needsReplica = true;
        sim.live.forEach(each -> each.evicts = true);
        assertEquals(0, without(node, "async", 1).shortSlots());
        stop(node);
        assertEquals(0, fullSyncs());
        pass(AWAY_TIMEOUT_MS);
        assertEquals(SLOTS, slotsWithOwners(2));
    }

    @Test
    void aRestartDoesNotFillANodeWithMorePlacesThanRoom() {
        crash(start(4, 2, 80));
        pass(AWAY_TIMEOUT_MS);
        Node node = sim.live.get(0);
        crash(node);
        Node returned = sim.restart(node);
        sim.rest();
        assertEquals(85, percentUsed(returned), 0.1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullNodeThatReturnsEmptyIsRefilledWhole(boolean evicts) {
        Node node = start(3, 1, 101);
        sim.live.forEach(each -> each.evicts = evicts);
        List<List<NodeId>> before = owners();
        stop(node);
        sim.restart(node);
        sim.rest();
        assertEquals(before, owners());
    }

    @Test
    void aNodeThatReturnsEmptyGetsOnlyWhatItsDiskCanTake() {
        Node node = start(3, 1, 80);
        stop(node);
        node.diskBytes = LIMIT_BYTES / 2;
        Node returned = sim.restart(node);
        sim.rest();
        assertEquals(50, percentUsed(returned), 0.1);
    }

    @Test
    void refusedMovesAreTakenBackUntilTheNodeHasRoom() {
        start(3, 1, 30);
        Node joined = join(3);
        joined.refuses = true;
        sim.rest();
        assertEquals(0, held(joined));
        assertEquals(SLOTS, slotsWithOwners(2));
        joined.refuses = false;
        joined.refused.clear();
        sim.settle();
    }

    @Test
    void aRefusedReplicaGoesToAnotherNode() {
        crash(start(4, 1, 30));
        sim.live.get(0).refuses = true;
        pass(AWAY_TIMEOUT_MS);
        assertEquals(SLOTS, slotsWithOwners(2));
    }

    @Test
    void aSmallNodeGetsASmallShare() {
        start(3, 1, 40);
        Node small = sim.join(Samples.member(3), LIMIT_BYTES / 4, false);
        sim.rest();
        assertEquals(SLOTS / 13.0, small.primary.cardinality(), 1);
        sim.live.forEach(node -> assertEquals(37, percentUsed(node), 1));
    }

    @Test
    void aLowerLimitMovesSlotsOnlyIfThereIsEnoughData() {
        Node node = start(4, 1, 1);
        node.limitBytes /= 2;
        sim.rest();
        assertEquals(0, fullSyncs());
        sim.fill(slot -> 800);
        sim.rest();
        assertEven();
    }

    @Test
    void largeSlotsAreSpreadAndSizesThatDriftMoveNothing() {
        start(4, 1, 10);
        sim.fill(slot -> slot < 12 ? LIMIT_BYTES / 20 : 200);
        sim.rest();
        assertEven();
        int moved = fullSyncs();
        for (int i = 0; i < 3; i++) {
            sim.fill(slot -> (slot < 12 ? LIMIT_BYTES / 20 : 200) * sim.random.nextInt(95, 106) / 100);
            sim.rest();
        }
        assertEquals(moved, fullSyncs());
    }

    @Test
    void aCacheThatEvictsForLackOfHeapGetsNoFurtherSlots() {
        Node node = start(3, 1, 70);
        sim.live.forEach(each -> each.evicts = true);
        stop(node);
        Node returned = sim.restart(node);
        sim.rest();
        List<List<NodeId>> before = owners();
        long slotBytes = returned.sizes.bytes(0);

        returned.heapBytes = LIMIT_BYTES * 70 / 100;
        sim.fill(slot -> before.get(slot).contains(returned.member.id()) ? slotBytes : slotBytes * 9 / 5);
        sim.rest();

        assertEquals(before, owners());
    }

    @Test
    void oneHugeSlotStaysAndItsNeighboursMove() {
        start(3, 0, 20);
        NodeId owner = owners().get(0).get(0);
        sim.fill(slot -> slot == 0 ? LIMIT_BYTES / 2 : 600);
        sim.rest();
        assertEquals(owner, owners().get(0).get(0));
        assertEquals(50, percentUsed(sim.node(owner)), 5);
    }

    @Test
    void whatIfFindsNothingWrongWithEnoughRoom() {
        assertEquals(new WhatIf(0, 0, 0, 0), without(start(3, 1, 50), "replica", 1));
    }

    @Test
    void whatIfForetellsNoRefusalsIfWritesMayGoOnWithoutReplicas() {
        Node node = start(2, 1, 10);
        assertEquals(SLOTS, without(node, "replica", 1).unwritableSlots());
        Map<String, String> lenient = Map.of("commit-mode", "replica", "commit-without-replicas", "continue");
        assertEquals(0, without(node, lenient).unwritableSlots());
    }

    @Test
    void whatIfForetellsTheSlotsThatGetNoReplica() {
        Node node = start(3, 1, 70);
        sim.needsReplica = true;
        WhatIf foretold = without(node, "replica", 1);
        assertTrue(foretold.unwritableSlots() > 0);
        crash(node);
        assertEquals(foretold.unwritableSlots(), slotsWithOwners(1));
        pass(AWAY_TIMEOUT_MS);
        assertEquals(foretold.shortSlots(), slotsWithOwners(1));
        assertEquals(foretold.missingBytes(), slotsWithOwners(1) * node.sizes.bytes(0));
    }

    @Test
    void whatIfForetellsTheSlotsThatAStoppingNodeCannotHandOver() {
        Node node = start(3, 0, 70);
        WhatIf foretold = without(node, "async", 0);
        assertTrue(foretold.strandedSlots() > 0);
        announce(node, MemberState.STOPPING);
        assertEquals(foretold.strandedSlots(), node.primary.cardinality());
    }

    private WhatIf without(Node node, String mode, int replicas) {
        return without(
                node, Map.of("commit-mode", mode, "replicas", Integer.toString(replicas), "away-timeout", "300"));
    }

    private WhatIf without(Node node, Map<String, String> directives) {
        ClusterSettings settings = ClusterSettings.configured(directives);
        return WhatIf.without(
                sim.newest.with(settings), sim.live.stream().map(Node::report).toList(), Set.of(node.member.id()));
    }

    private void assertEven() {
        var used = sim.live.stream().mapToDouble(PlannerFixture::percentUsed).summaryStatistics();
        assertTrue(used.getMax() - used.getMin() <= 10, used::toString);
    }
}
