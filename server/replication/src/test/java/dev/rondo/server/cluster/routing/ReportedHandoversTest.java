package dev.rondo.server.cluster.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportedHandoversTest {
    private static final int SLOT = 77;

    private final Member oldOwner = SimulatedMembers.member(1);
    private final Member newOwner = SimulatedMembers.member(2);
    private final Member third = SimulatedMembers.member(3);
    private final SlotTable moving = table(1, List.of(oldOwner.id()), List.of(newOwner.id(), oldOwner.id()));
    private final ReportedHandovers news = new ReportedHandovers();

    private SlotTable table(long epoch, List<NodeId> owners, List<NodeId> target) {
        return SlotTable.builder(epoch, List.of(oldOwner, newOwner, third))
                .owners(SLOT, owners, target)
                .build();
    }

    @Test
    void untilATableTellsTheNewOwnersMessageCounts() {
        assertNull(news.servedBy(moving, SLOT));
        news.served(Identity.of(newOwner), SLOT);
        assertEquals(newOwner, news.servedBy(moving, SLOT));
        assertNull(news.servedBy(moving, SLOT + 1));
    }

    @Test
    void theWordOfOneThatTheTableDoesNotWantDoesNotCount() {
        news.served(Identity.of(third), SLOT);
        assertNull(news.servedBy(moving, SLOT));
        news.served(new Identity(newOwner.id(), newOwner.incarnation() - 1), SLOT);
        assertNull(news.servedBy(moving, SLOT), "another life of the heir");
    }

    @Test
    void whatATableTellsIsForgotten() {
        news.served(Identity.of(newOwner), SLOT);
        SlotTable moved = table(2, List.of(newOwner.id(), oldOwner.id()), List.of(newOwner.id(), oldOwner.id()));
        assertNull(news.servedBy(moved, SLOT));
        news.tableChanged(moving, moved);
        assertNull(news.servedBy(moving, SLOT));
    }

    /** Otherwise the next handover of the slot to the same node would count as done too early. */
    @Test
    void whatATableContradictsIsForgotten() {
        news.served(Identity.of(newOwner), SLOT);
        news.tableChanged(moving, table(2, List.of(oldOwner.id()), List.of(third.id())));
        assertNull(news.servedBy(moving, SLOT));
    }

    @Test
    void whatATableStillWantsIsKept() {
        news.served(Identity.of(newOwner), SLOT);
        SlotTable next = table(2, List.of(oldOwner.id()), List.of(newOwner.id(), third.id()));
        news.tableChanged(moving, next);
        assertEquals(newOwner, news.servedBy(next, SLOT));
    }

    @Test
    void whereATablePromotesAnotherTheMessageOfTheNewOwnerIsForgotten() {
        news.served(Identity.of(newOwner), SLOT);
        SlotTable promoted = table(2, List.of(third.id()), List.of(newOwner.id(), third.id()));
        news.tableChanged(moving, promoted);
        assertNull(news.servedBy(promoted, SLOT));
    }
}
