package dev.rondo.server.consensus.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotGroupsTest {
    @Test
    void eachSlotBelongsToOneGroup() {
        Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
        List<Slot> all = new ArrayList<>();
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            List<Slot> slots = SlotGroups.slots(keyspace, group);
            assertEquals(KeySlot.SLOTS / SlotGroups.GROUPS, slots.size());
            assertEquals(SlotGroups.first(group), slots.get(0).index());
            for (Slot slot : slots) {
                assertEquals(group, SlotGroups.of(slot.index()));
            }
            all.addAll(slots);
        }
        assertEquals(keyspace.slots(), all);
    }
}
