package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.routing.ClientRouting;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which slots commands on the whole keyspace wait for. */
class PlannerAuthorityTest {
    private static final int COPIED_HERE = 700;

    private final Random random = new Random(1);
    private final Member self = SimulatedMembers.member(1);
    private final Member other = SimulatedMembers.member(2);
    private final SimulatedNode node = new SimulatedNode(self, new SimulatedBus(random), random, () -> 0);
    private final ClientRouting clientRouting =
            new ClientRouting(self, () -> node.table, node.replication.states(), (id, atNs) -> false, () -> 0);
    private final PlannerAuthority authority = new PlannerAuthority(
            NodeRuntime.system(),
            self.id(),
            node.replication,
            node.roles,
            new AwayMembers(new TombstoneBudget()),
            clientRouting,
            new SlotInventoryCollector(node.replication),
            new MemoryReporter(
                    node.replication.states().keyspace(), node.replication.refusedSyncs(), () -> Long.MAX_VALUE),
            () -> node.table,
            next -> node.table = next);

    private void apply(SlotTable.Builder table) {
        authority.tableChanged(node.table, table.build(), () -> {});
    }

    private SlotTable.Builder withCopyHere(long epoch) {
        return SlotTable.builder(epoch, List.of(self, other)).owners(COPIED_HERE, List.of(other.id(), self.id()));
    }

    @Test
    void aSlotOfADeadMemberIsDueWhereItHasACopyUntilThereIsATableWithoutTheMember() {
        apply(withCopyHere(1));
        assertEquals(-1, authority.nextDue(0));
        clientRouting.suspected(Set.of(Identity.of(other)));
        assertEquals(COPIED_HERE, authority.nextDue(0));
        assertEquals(-1, authority.nextDue(COPIED_HERE + 1));

        node.table = SlotTable.builder(2, List.of(self))
                .owners(COPIED_HERE, List.of(self.id()))
                .born(COPIED_HERE)
                .build();
        assertFalse(clientRouting.isAnyoneGone(node.table));
        assertEquals(COPIED_HERE, authority.nextDue(0), "the table is not applied yet");
        node.roles.apply(node.table, SlotTable.NONE);
        assertEquals(-1, authority.nextDue(0));
    }

    @Test
    void nobodyWaitsForTheLockOfASlot() throws Exception {
        apply(withCopyHere(1));
        clientRouting.suspected(Set.of(Identity.of(other)));
        Slot slot = node.keyspace.slot(COPIED_HERE);
        slot.lock();
        try {
            assertEquals(
                    COPIED_HERE,
                    CompletableFuture.supplyAsync(() -> authority.nextDue(0)).get(1, TimeUnit.MINUTES));
        } finally {
            slot.unlock();
        }
    }
}
