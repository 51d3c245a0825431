package dev.rondo.membership.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Random histories of a simulated cluster; see {@link SimulatedCluster} for what is checked at every step. */
@net.jqwik.api.Tag("slow")
class PlannerSimulationTest {

    @Property(tries = 12)
    void joinsAndDrainsLoseNothingAndReachTheIdeal(
            @ForAll @IntRange(min = 1, max = 6) int first, @ForAll @IntRange(max = 2) int replicas, @ForAll long seed) {
        joinAndDrain(first, replicas, seed);
    }

    /** Two slots took a member's last place from each other, for ever. */
    @Example
    void aCopyUnderWayIsNotGivenUpForAnotherThatIsAsGood() {
        joinAndDrain(4, 2, -120667);
    }

    /** The old table of the new primary names the old primary as the target. */
    @Example
    void aSlotIsNotHandedBackByAnOlderTable() {
        joinAndDrain(6, 1, 1229);
    }

    private static void joinAndDrain(int first, int replicas, long seed) {
        SimulatedCluster sim = new SimulatedCluster(replicas, 3000, seed);
        for (int i = 0; i < first; i++) {
            sim.join(i);
        }
        sim.reportAll();
        sim.plan();
        for (int i = 0; i < 3; i++) {
            sim.steps(12);
            sim.join(first + i);
        }
        sim.steps(12);
        SimulatedCluster.Node drained = sim.live.get(sim.random.nextInt(sim.live.size()));
        sim.drain(drained);
        assertLeaves(sim, drained);
    }

    /** Copies and handovers go on while the tables that take the moves back are on their way. */
    @Property(tries = 12)
    void aNodeThatLeavesWhileItIsFilledLosesNothing(
            @ForAll @IntRange(min = 1, max = 3) int first, @ForAll @IntRange(max = 2) int replicas, @ForAll long seed) {
        SimulatedCluster sim = new SimulatedCluster(replicas, 3000, seed);
        for (int i = 0; i < first; i++) {
            sim.join(i);
        }
        sim.reportAll();
        sim.plan();
        sim.settle();
        sim.join(first);
        sim.steps(sim.random.nextInt(30));
        SimulatedCluster.Node drained = sim.live.get(first);
        sim.drain(drained);
        sim.steps(30);
        assertLeaves(sim, drained);
    }

    /** A move that its receiver refuses stays in the table until the primary has reported. It takes no memory. */
    @Example
    void aRefusedMoveLeavesRoomForOthers() {
        nodesThatAreShortOfMemoryLoseNothingAndComeToRest(0, false, 2743926262L);
    }

    /** The simulation checks the watermark with each plan. */
    @Property(tries = 8)
    void nodesThatAreShortOfMemoryLoseNothingAndComeToRest(
            @ForAll @IntRange(max = 2) int replicas, @ForAll boolean needsReplica, @ForAll long seed) {
        SimulatedCluster sim = new SimulatedCluster(replicas, 6000, seed);
        sim.awayTimeoutMs = 1000;
        sim.needsReplica = needsReplica;
        IntConsumer join = i -> sim.join(
                Samples.member(i, "zone" + sim.random.nextInt(3), 1),
                (replicas + 1) * sim.random.nextLong(400_000, 900_000),
                false);
        IntStream.range(0, 4).forEach(join);
        sim.isPrompt = true;
        sim.rest();
        sim.isPrompt = false;
        sim.fill(slot -> sim.random.nextInt(2000) == 0 ? 50_000 : sim.random.nextInt(150));
        for (int i = 4; i < 8; i++) {
            SimulatedCluster.Node node = sim.live.get(sim.random.nextInt(sim.live.size()));
            switch (sim.random.nextInt(5)) {
                case 0 -> join.accept(i);
                case 1 -> node.refuses = true;
                case 2 -> sim.announce(node, MemberState.UNFIT);
                case 3 -> sim.announce(node, MemberState.LEAVING);
                default -> sim.announce(node, MemberState.STOPPING);
            }
            sim.steps(12);
        }
        sim.isPrompt = true;
        sim.rest();
        List.copyOf(sim.live).stream().filter(node -> node.primary.isEmpty()).forEach(sim::crash);
        sim.nowMs += sim.awayTimeoutMs;
        sim.rest();
        assertNoWriteIsLost(sim);
    }

    private static void assertLeaves(SimulatedCluster sim, SimulatedCluster.Node drained) {
        sim.settle();
        assertEquals(0, drained.primary.cardinality() + drained.inSync.cardinality());
        assertNoWriteIsLost(sim);
    }

    private static void assertNoWriteIsLost(SimulatedCluster sim) {
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            NodeId id = sim.newest.owners(slot).get(0).id();
            assertEquals(sim.written[slot], sim.node(id).seqs[slot], "writes of slot " + slot);
        }
    }

    @Example
    void aCrashAmongFourNodesWithTwoReplicasEndsInTheIdeal() {
        crashesWithASurvivingCopyLoseNoSlot(4, 2, -277);
    }

    @Property(tries = 12)
    void crashesWithASurvivingCopyLoseNoSlot(
            @ForAll @IntRange(min = 3, max = 7) int first,
            @ForAll @IntRange(min = 1, max = 2) int replicas,
            @ForAll long seed) {
        SimulatedCluster sim = new SimulatedCluster(replicas, 3000, seed);
        for (int i = 0; i < first; i++) {
            sim.join(i);
        }
        sim.reportAll();
        sim.plan();
        sim.settle();
        for (int i = 0; i < 2; i++) {
            SimulatedCluster.Node dead = sim.live.get(sim.random.nextInt(sim.live.size()));
            sim.crash(dead);
            if (sim.random.nextBoolean()) {
                sim.steps(6);
                sim.restart(dead);
            }
            sim.settle();
            for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
                assertNotNull(sim.newest.primary(slot), "slot " + slot + " lost");
                assertFalse(sim.newest.isBorn(slot));
                NodeId id = sim.newest.primary(slot).id();
                assertEquals(sim.written[slot], sim.node(id).seqs[slot], "writes of slot " + slot);
            }
        }
    }
}
