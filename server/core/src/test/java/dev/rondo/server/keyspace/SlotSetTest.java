package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SlotSetTest {
    private static final byte[] KEY = Ascii.bytes("key");

    private final Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, DataTypes.STRINGS_ONLY);
    private final SlotSet set = new SlotSet();

    private void add(int... slots) {
        for (int slot : slots) {
            Locked.lock(keyspace.slot(slot)).add(KEY, KEY);
            set.add(slot);
            keyspace.slot(slot).unlock();
        }
    }

    private List<Integer> found() {
        List<Integer> found = new ArrayList<>();
        for (Slot slot = next(0); slot != null; slot = next(slot.index() + 1)) {
            found.add(slot.index());
        }
        return found;
    }

    private @Nullable Slot next(int from) {
        return set.next(from, keyspace::slot, slot -> slot.size() > 0);
    }

    @Test
    void findsEachSlotInOrderUntilItHasLostTheProperty() {
        assertEquals(List.of(), found());
        add(16383, 0, 63, 64, 100);
        assertEquals(List.of(0, 63, 64, 100, 16383), found());
        Locked.lock(keyspace.slot(64)).clear();
        keyspace.slot(64).unlock();
        assertTrue(set.contains(64));
        assertEquals(List.of(0, 63, 100, 16383), found());
        assertFalse(set.contains(64));
        assertNull(next(KeySlot.SLOTS));
    }

    @Test
    void theServedSlotsFollowTheRoles() {
        for (Slot.Role from : Slot.Role.values()) {
            for (Slot.Role to : Slot.Role.values()) {
                Slot slot = keyspace.slot(64);
                slot.locked(() -> {
                    slot.become(from, true);
                    slot.become(to, true);
                });
                assertEquals(
                        slot.isServed() ? "{64}" : "{}", keyspace.servedSlots().toString(), from + ", " + to);
            }
        }
    }

    /** The thread that holds the lock may give the slot the property again. */
    @Test
    void aLockedSlotIsNotRemoved() {
        add(7);
        Slot slot = Locked.lock(keyspace.slot(7));
        try {
            slot.clear();
            assertEquals(List.of(), CompletableFuture.supplyAsync(this::found).join());
            assertTrue(set.contains(7));
        } finally {
            slot.unlock();
        }
    }

    @Test
    void aSlotThatTwoSearchesRemoveDoesNotHideTheOthers() {
        add(7, 8);
        Locked.lock(keyspace.slot(7)).clear();
        keyspace.slot(7).unlock();
        set.all(
                index -> {
                    assertEquals(List.of(8), found()); // overtakes the outer search
                    return keyspace.slot(index);
                },
                slot -> slot.size() > 0);
        assertEquals(List.of(8), found());
    }

    @Test
    void aSlotWithNothingIsNotVisited() {
        add(7);
        assertEquals(keyspace.slot(7), keyspace.nextWithKeys(0));
        assertNull(keyspace.nextWithExpired(0, 2));
        Slot slot = Locked.lock(keyspace.slot(7));
        slot.become(Slot.Role.PRIMARY, true);
        slot.setExpiry(slot.find(KEY), 1);
        slot.unlock();
        assertEquals(slot, keyspace.nextWithExpired(0, 2));
    }
}
