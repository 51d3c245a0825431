package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotObserver;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What a node says about a slot between the arrival of a table and the slot's new role. */
class SlotTableApplierTest {
    private static final int SLOT = 7;

    private final Random random = new Random(1);
    private final Member self = SimulatedMembers.member(1);
    private final Member other = SimulatedMembers.member(2);
    private final SimulatedNode node = new SimulatedNode(self, new SimulatedBus(random), random, () -> 0);
    private final Slot slot = node.keyspace.slot(SLOT);

    private static SlotTable table(long epoch, List<NodeId> owners, boolean born, Member... members) {
        SlotTable.Builder builder = SlotTable.builder(epoch, List.of(members)).owners(SLOT, owners);
        return (born ? builder.born(SLOT) : builder).build();
    }

    private boolean isDue() {
        slot.lock();
        try {
            return node.roles.isDue(slot);
        } finally {
            slot.unlock();
        }
    }

    /** Event loops see a new table before the membership thread has applied it to every slot. */
    @Test
    void aSlotIsDueFromItsTableUntilItsRole() {
        SlotTable next = table(1, List.of(self.id()), true, self);
        assertFalse(isDue());
        node.table = next;
        assertTrue(isDue());
        node.roles.apply(next, SlotTable.NONE);
        assertFalse(isDue());
        assertEquals(Slot.Role.PRIMARY, slot.role());
    }

    @Test
    void whoWaitsForADueSlotIsHeardAlsoWhenNoRoleComesOfIt() {
        SlotTable next = table(1, List.of(self.id()), false, self); // this node has no copy
        node.table = next;
        int[] retried = {0};
        slot.lock();
        slot.park(() -> retried[0]++);
        slot.unlock();
        node.roles.apply(next, SlotTable.NONE);
        assertEquals(1, retried[0]);
        assertFalse(isDue());
        assertEquals(Slot.Role.ABSENT, slot.role());
    }

    @Test
    void aSlotThatFailsKeepsNoOtherFromItsRoleAndIsTriedAgain() {
        List<NodeId> owners = List.of(self.id());
        SlotTable next = SlotTable.builder(1, List.of(self))
                .owners(SLOT, owners)
                .born(SLOT)
                .owners(SLOT + 1, owners)
                .born(SLOT + 1)
                .build();
        node.table = next;
        SlotObserver broken = new SlotObserver() {
            @Override
            public void touched(byte[] key) {}

            @Override
            public void cleared() {
                throw new IllegalStateException("as the test wants");
            }
        };
        slot.lock();
        slot.listeners().observe(broken);
        slot.unlock();
        assertThrows(IllegalStateException.class, () -> node.roles.apply(next, SlotTable.NONE));
        assertEquals(Slot.Role.PRIMARY, node.keyspace.slot(SLOT + 1).role());

        slot.lock();
        slot.listeners().unobserve(broken);
        slot.unlock();
        node.roles.apply(next, SlotTable.NONE);
        assertFalse(isDue());
        assertEquals(Slot.Role.PRIMARY, slot.role());
    }

    @Test
    void anothersSlotIsNeverDue() {
        node.table = table(1, List.of(other.id(), self.id()), true, self, other);
        assertFalse(isDue());
    }

    /** If the winner never serves the slot, the cluster must not lose the only copy, even if the copy is empty. */
    @Test
    void alsoAnEmptySlotIsKeptUntilItsWinnerServesIt() {
        node.table = table(1, List.of(self.id()), true, self);
        node.roles.apply(node.table, SlotTable.NONE);
        node.table = table(2, List.of(other.id()), false, self, other);
        node.roles.apply(node.table, SlotTable.NONE);
        assertFalse(slot.isPrimary());
        assertTrue(node.slotInventory().isUnmerged(SLOT));

        node.table = table(3, List.of(self.id()), false, self, other);
        node.roles.apply(node.table, SlotTable.NONE);
        assertTrue(slot.isPrimary());
    }
}
