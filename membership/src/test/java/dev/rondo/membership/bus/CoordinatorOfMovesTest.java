package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When the coordinator plans while slots move. */
class CoordinatorOfMovesTest extends CoordinatorFixture {

    /** Returns a coordinator with three members. Members a and b serve half of the slots each. Two slots move to c. */
    private Coordinator coordinatorOfMoves(int replicas) {
        Coordinator coordinator = coordinator(alone().withReplicas(replicas).withMaxMovingSlots(2), halves());
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        answer(coordinator, a, halves(), 0);
        answer(coordinator, b, halves(), 0);
        answer(coordinator, c, SlotTable.NONE, 0);
        assertEquals(2, handovers(published(coordinator.step(0))).size());
        return coordinator;
    }

    private static List<Integer> moving(SlotTable table) {
        return IntStream.range(0, SlotTable.SLOTS)
                .filter(table::isMoving)
                .boxed()
                .toList();
    }

    private List<Integer> handovers(SlotTable table) {
        return moving(table).stream()
                .filter(slot -> table.isTargetPrimary(c.id(), slot))
                .toList();
    }

    /** Everybody reports that these slots have been handed over to c, and that all others have their copies. */
    private void handedOver(Coordinator coordinator, List<Integer> slots, long nowNs) {
        SlotTable table = coordinator.newest();
        for (Member member : List.of(a, b, c)) {
            BitSet primary = table.primarySlots(member.id());
            slots.forEach(slot -> primary.set(slot, member.equals(c)));
            BitSet inSync = new BitSet();
            IntStream.range(0, SlotTable.SLOTS)
                    .filter(slot -> table.target(slot).indexOf(member) > 0 && !slots.contains(slot))
                    .forEach(inSync::set);
            SlotInventory slotInventory = SlotInventory.of(primary, inSync, slot -> 1);
            SlotReport report = new SlotReport(member, table.epoch(), SlotTable.NONE, slotInventory);
            coordinator.report(Identity.of(member), report, coordinator.round(), ++number, nowNs);
        }
    }

    @Test
    void whileSomeSlotsMoveTheProgressOfOthersWaitsForItsTime() {
        Coordinator coordinator = coordinatorOfMoves(0);
        List<Integer> moving = moving(coordinator.newest());
        handedOver(coordinator, moving.subList(0, 1), 1 * MS);
        Coordinator.Step patient = coordinator.step(150 * MS);
        assertNull(patient.publish());
        assertTrue(patient.waitNs() <= 50 * MS, "it looks again in time: " + patient.waitNs());
        SlotTable next = published(coordinator.step(200 * MS));
        assertEquals(c, next.primary(moving.get(0)));
        assertEquals(2, moving(next).size(), "another slot takes the place of the one that has moved");
    }

    /** Returns a coordinator whose last plan was at 10 s. The members came long before, and 1024 slots move to c. */
    private Coordinator coordinatorOfManyMoves(int replicas) {
        Coordinator coordinator = coordinator(alone().withReplicas(replicas), halves());
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        answer(coordinator, a, halves(), 0);
        answer(coordinator, b, halves(), 0);
        answer(coordinator, c, SlotTable.NONE, 0);
        handedOver(coordinator, handovers(published(coordinator.step(0))).subList(0, 1), 9000 * MS);
        published(coordinator.step(10_000 * MS));
        return coordinator;
    }

    @Test
    void aMemberThatAnswersLateDoesNotWaitLongForATable() {
        Coordinator coordinator = coordinatorOfManyMoves(0);
        coordinator.lead(10, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 20_000 * MS);
        coordinator.step(25_000 * MS); // plans without answers
        handedOver(coordinator, handovers(coordinator.newest()).subList(0, 1), 25_001 * MS);
        published(coordinator.step(25_021 * MS));
    }

    @Test
    void furtherReplicasDoNotWaitLongForTheirNewPrimary() {
        Coordinator coordinator = coordinatorOfManyMoves(2);
        handedOver(coordinator, handovers(coordinator.newest()).subList(0, 100), 10_001 * MS);
        published(coordinator.step(10_200 * MS));
    }

    @Test
    void aNodeThatWantsToLeaveDoesNotWaitLongForATable() {
        Coordinator coordinator = coordinatorOfManyMoves(0);
        answer(coordinator, b.withWeight(0), coordinator.newest(), 10_001 * MS);
        published(coordinator.step(10_200 * MS));
    }

    @Test
    void whenAllSlotsHaveMovedTheNextOnesFollowWithTheNextPlan() {
        Coordinator coordinator = coordinatorOfMoves(0);
        List<Integer> moving = moving(coordinator.newest());
        handedOver(coordinator, moving, 1 * MS);
        SlotTable next = published(coordinator.step(200 * MS));
        assertEquals(2, moving(next).size());
        assertFalse(moving(next).contains(moving.get(0)));
    }

    @Test
    void whoComesOrGoesWhileSlotsMoveIsPlannedForAtOnce() {
        Coordinator coordinator = coordinatorOfMoves(0);
        coordinator.lead(10, both, 1 * MS);
        answer(coordinator, a, halves(), 2 * MS);
        answer(coordinator, b, halves(), 2 * MS);
        assertNull(published(coordinator.step(2 * MS)).member(c.id()));
    }
}
