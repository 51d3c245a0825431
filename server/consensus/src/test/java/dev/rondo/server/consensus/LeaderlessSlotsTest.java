package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LeaderlessSlotsTest {
    private static final int GROUP = SlotGroups.SLOTS_PER_GROUP;

    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
    private final Set<Integer> askedGroups = new TreeSet<>();
    private final LeaderlessSlots slots = new LeaderlessSlots(keyspace, slot -> false, group -> {
        askedGroups.add(group);
        return true;
    });

    private void role(int from, int to, Slot.Role role) {
        for (int i = from; i < to; i++) {
            Slot slot = keyspace.slot(i);
            slot.lock();
            slot.become(role, true);
            slot.unlock();
        }
    }

    /** The time for which requests may wait for a group begins with the first question. */
    @Test
    void withoutAnyLeaderAllGroupsAreAskedForAtOnce() {
        assertEquals(0, slots.nextDue(0));
        assertEquals(KeySlot.SLOTS / GROUP, askedGroups.size());
    }

    @Test
    void aGroupIsDueThatThisNodeHasStoppedLeadingAlthoughTheTableStillNamesIt() {
        role(0, KeySlot.SLOTS, Slot.Role.PRIMARY);
        assertEquals(-1, slots.nextDue(0));
        assertTrue(askedGroups.isEmpty());

        role(2 * GROUP, 3 * GROUP, Slot.Role.REPLICA);
        assertEquals(2 * GROUP, slots.nextDue(0));
        assertEquals(Set.of(2), askedGroups);
        role(2 * GROUP, 3 * GROUP - 1, Slot.Role.PRIMARY);
        assertEquals(3 * GROUP - 1, slots.nextDue(0), "the last slot does not have its role yet");
    }
}
