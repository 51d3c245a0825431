package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.SlotTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.SlotState.Phase;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which slots commands on the whole keyspace wait for. */
class DueSlotsTest {
    private static final int GROUP = SimulatedAuthority.SLOTS_PER_GROUP;
    private static final int COPIED_HERE = 700;

    private final Random random = new Random(1);
    private final Member self = SimulatedMembers.member(1);
    private final Member other = SimulatedMembers.member(2);
    private final SimulatedNode node =
            new SimulatedNode(self, new SimulatedBus(random), random, () -> 0, new SimulationTrace(false));
    private final ClientRouting clientRouting = new ClientRouting(self, () -> node.table, node.roles, () -> 0);
    private final DueSlots dueSlots =
            new DueSlots(node.keyspace, self.id(), () -> node.table, node.roles, clientRouting);
    private final SimulatedAuthority groups = new SimulatedAuthority();

    // ---- the slot tables decide ----

    private void apply(SlotTable.Builder table) {
        node.table = table.build();
        node.roles.apply(node.table, SlotTable.NONE);
    }

    private SlotTable.Builder withCopyHere(long epoch) {
        return SlotTable.builder(epoch, List.of(self, other)).owners(COPIED_HERE, List.of(other.id(), self.id()));
    }

    @Test
    void aSlotOfADeadMemberIsDueWhereItHasACopyUntilThereIsATableWithoutTheMember() {
        apply(withCopyHere(1));
        assertEquals(-1, dueSlots.next(0));
        clientRouting.suspected(Set.of(Identity.of(other)));
        assertEquals(COPIED_HERE, dueSlots.next(0));
        assertEquals(-1, dueSlots.next(COPIED_HERE + 1));

        node.table = SlotTable.builder(2, List.of(self))
                .owners(COPIED_HERE, List.of(self.id()))
                .born(COPIED_HERE)
                .build();
        assertFalse(clientRouting.isAnyoneGone(node.table));
        assertEquals(COPIED_HERE, dueSlots.next(0), "the table is not applied yet");
        node.roles.apply(node.table, SlotTable.NONE);
        assertEquals(-1, dueSlots.next(0));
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
                    CompletableFuture.supplyAsync(() -> dueSlots.next(0)).get(1, TimeUnit.MINUTES));
        } finally {
            slot.unlock();
        }
    }

    // ---- another authority decides ----

    private void role(int from, int to, Phase phase) {
        for (int i = from; i < to; i++) {
            Slot slot = node.keyspace.slot(i);
            slot.lock();
            node.replication.states().of(slot).replicate(phase, null);
            slot.unlock();
        }
    }

    /** The time for which requests may wait for a group begins with the first question. */
    @Test
    void withoutAnyLeaderAllGroupsAreAskedForAtOnce() {
        dueSlots.governBy(groups);
        assertEquals(0, dueSlots.next(0));
        assertEquals(KeySlot.SLOTS / GROUP, groups.askedGroups.size());
    }

    @Test
    void aGroupIsDueThatThisNodeHasStoppedLeadingAlthoughTheTableStillNamesIt() {
        dueSlots.governBy(groups);
        node.table = SlotTable.ofOne(1, self);
        role(0, KeySlot.SLOTS, Phase.PRIMARY);
        assertEquals(-1, dueSlots.next(0));
        assertTrue(groups.askedGroups.isEmpty());

        role(2 * GROUP, 3 * GROUP, Phase.ORPHANED);
        assertEquals(2 * GROUP, dueSlots.next(0));
        assertEquals(Set.of(2), groups.askedGroups);
        role(2 * GROUP, 3 * GROUP - 1, Phase.PRIMARY);
        assertEquals(3 * GROUP - 1, dueSlots.next(0), "the last slot does not have its role yet");
    }
}
