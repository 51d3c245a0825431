package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.SlotTable;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveTimerTest {
    private static final int SLOT = 77;

    private long nowNs = -3;
    private final MoveTimer urgency = MoveTimer.ofUrgentMoves(() -> nowNs);
    private final Member one = SimulatedMembers.member(1);
    private final Member two = SimulatedMembers.member(2);
    private final Member three = SimulatedMembers.member(3);

    private SlotTable table(List<Member> members, List<NodeId> owners, List<NodeId> target) {
        return SlotTable.builder(1, members).owners(SLOT, owners, target).build();
    }

    private boolean isUrgent(List<NodeId> owners, List<NodeId> target) {
        urgency.tableChanged(table(List.of(one, two, three), owners, target));
        return urgency.lastsNs() >= 0;
    }

    @Test
    void whereNothingMovesNothingIsUrgent() {
        assertFalse(isUrgent(List.of(one.id(), two.id()), List.of(one.id(), two.id())));
    }

    @Test
    void balanceIsNot() {
        assertFalse(isUrgent(List.of(one.id(), two.id()), List.of(three.id(), one.id())));
    }

    private boolean isUrgentWhileTwoLeaves(List<NodeId> owners) {
        urgency.tableChanged(table(List.of(one, two.withWeight(0), three), owners, List.of(one.id(), three.id())));
        return urgency.lastsNs() >= 0;
    }

    @Test
    void itLastsFromTheFirstTableThatMovesSlotsOfALeavingNodeUntilOneDoesNot() {
        List<NodeId> moving = List.of(one.id(), three.id(), two.id());
        assertTrue(isUrgentWhileTwoLeaves(moving));
        nowNs += 5;
        assertTrue(isUrgentWhileTwoLeaves(moving));
        assertEquals(5, urgency.lastsNs());
        assertFalse(isUrgentWhileTwoLeaves(List.of(one.id(), three.id())));
        nowNs += 7;
        assertTrue(isUrgentWhileTwoLeaves(moving));
        assertEquals(0, urgency.lastsNs(), "it begins anew");
    }

    @Test
    void theTimerOfAllMovesRunsFromTheFirstTableWithAMoveToTheLast() {
        MoveTimer timer = MoveTimer.ofAllMoves(() -> nowNs);
        List<Member> members = List.of(one, two, three);
        List<NodeId> target = List.of(three.id(), one.id());
        timer.tableChanged(table(members, List.of(one.id(), two.id()), target));
        nowNs += 5;
        timer.tableChanged(table(members, List.of(one.id(), three.id()), target));
        assertEquals(5, timer.lastsNs());
        timer.tableChanged(table(members, target, target));
        assertTrue(timer.lastsNs() < 0);
    }
}
