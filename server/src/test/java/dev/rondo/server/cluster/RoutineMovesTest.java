package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.LastOwners;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.SlotTable;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoutineMovesTest {
    private final Member first = SimulatedMembers.member(0);
    private final Member second = SimulatedMembers.member(1);
    private final Member third = SimulatedMembers.member(2);
    private final RoutineMoves moves = new RoutineMoves();

    private SlotTable table(boolean hasMove, Member... members) {
        List<NodeId> owners = List.of(first.id(), second.id());
        return SlotTable.builder(1, List.of(members))
                .owners(0, owners, hasMove ? List.of(second.id(), first.id()) : owners)
                .build();
    }

    private boolean isRoutine(SlotTable previous, SlotTable next) {
        moves.viewChanged(next.members());
        moves.tableChanged(previous, next);
        return moves.isRoutine();
    }

    @Test
    void movesAmongTheSameNodesAreRoutineEvenIfOneBeginsToLeave() {
        assertTrue(isRoutine(table(true, first, second), table(true, first, second)));
        assertTrue(isRoutine(table(false, first, second), table(true, first.withWeight(0), second)));
        assertFalse(isRoutine(table(true, first, second), table(false, first, second)));
    }

    @Test
    void aNodeThatComesOrGoesIsNoRoutine() {
        assertFalse(isRoutine(table(true, first, second, third), table(true, first, second)));
        assertFalse(isRoutine(table(true, first, second), table(true, first, second, third)));
    }

    @Test
    void aTableThatWasUnderWayWhenANodeDiedIsNoRoutine() {
        SlotTable table = table(true, first, second, third);
        assertTrue(isRoutine(table, table));
        moves.suspected(Set.of(Identity.of(third)));
        moves.tableChanged(table, table);
        assertFalse(moves.isRoutine());
        moves.viewChanged(List.of(first, second));
        moves.suspected(Set.of());
        moves.tableChanged(table, table);
        assertFalse(moves.isRoutine());
    }

    @Test
    void clientsMayWaitForLostSlots() {
        SlotTable whole = table(true, first, second);
        List<NodeId> owners = List.of(first.id(), second.id());
        SlotTable withLoss = SlotTable.builder(1, List.of(first, second))
                .owners(0, owners, List.of(second.id(), first.id()))
                .lost(1, new LastOwners(List.of(third.id()), List.of()))
                .build();
        assertFalse(isRoutine(whole, withLoss));
        assertFalse(isRoutine(withLoss, whole));
    }
}
