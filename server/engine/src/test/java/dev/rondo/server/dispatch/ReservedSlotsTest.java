package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.IdleScript;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.types.BuiltIns;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a script has seen in a slot that was taken from it. */
class ReservedSlotsTest {
    private final Slot slot = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES)
            .get(0)
            .slot(7);
    private final ReservedSlots kept = new ReservedSlots(new IdleScript());

    private void takeSlot() {
        slot.lock();
        slot.become(Slot.Role.REPLICA, true);
        slot.displace();
        assertFalse(kept.keep(slot), "the script would see two states");
        slot.unlock();
    }

    private void keepSlot() {
        slot.lock();
        kept.keep(slot);
        slot.unlock();
    }

    private void assertKept(List<Slot> present, List<Slot> lost) {
        kept.lock();
        assertEquals(present, kept.present());
        assertEquals(lost, kept.lost());
        kept.release();
        kept.unlock();
        assertFalse(slot.isOccupied());
    }

    @Test
    void aSlotStaysUntilTheEnd() {
        keepSlot();
        assertKept(List.of(slot), List.of());
    }

    @Test
    void aSlotIsLostWhenTheNodeStopsServingIt() {
        keepSlot();
        takeSlot();
        assertKept(List.of(), List.of(slot));
    }

    /** In commit mode raft, the reply would be a redirection to the primary instead of what the script has returned. */
    @Test
    void whatWasReadFromACopyStaysValidWhenTheCopyChanges() {
        slot.lock();
        slot.become(Slot.Role.REPLICA, true);
        slot.unlock();
        keepSlot();
        takeSlot();
        assertKept(List.of(), List.of());
    }
}
