package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyQueuesTest {
    private static final byte[] KEY = Ascii.bytes("key");
    private static final byte[] OTHER = Ascii.bytes("other");

    private final Slot slot = new Slot(
            0, 0, new TrackingTable(NodeRuntime.system()), new NodeMemory(NodeRuntime.system()), new SlotIndexes());
    private final List<String> told = new ArrayList<>();

    private final class Waiter implements KeyWaiter {
        final String name;
        final boolean waitsForDeletion;

        Waiter(String name, boolean waitsForDeletion) {
            this.name = name;
            this.waitsForDeletion = waitsForDeletion;
        }

        @Override
        public boolean waitsForDeletion() {
            return waitsForDeletion;
        }

        @Override
        public void keysTouched(Slot touched) {
            told.add(name + " touched");
        }

        @Override
        public void slotChanged(Slot changed) {
            told.add(name + " " + changed.role());
        }
    }

    private final Waiter first = new Waiter("first", false);
    private final Waiter second = new Waiter("second", false);
    private final Waiter heeding = new Waiter("heeding", true);

    @BeforeEach
    void lock() {
        slot.lock();
        slot.become(Slot.Role.PRIMARY, true);
    }

    @AfterEach
    void unlock() {
        slot.unlock();
    }

    private void write(byte[] key) {
        if (slot.find(key) == null) {
            slot.add(key, 1L);
        }
        slot.listeners().touched(key);
    }

    private void relock() {
        slot.unlock();
        slot.lock();
    }

    @Test
    void waitersQueueInTheOrderInWhichTheyCame() {
        slot.listeners().join(KEY, first);
        slot.listeners().join(KEY, second);
        slot.listeners().join(KEY, first);
        assertEquals(List.of(first, second), List.copyOf(slot.listeners().waiters(KEY)));
        slot.listeners().leave(KEY, first);
        slot.listeners().leave(KEY, first);
        assertEquals(List.of(second), List.copyOf(slot.listeners().waiters(KEY)));
        slot.listeners().leave(KEY, second);
        assertEquals(List.of(), List.copyOf(slot.listeners().waiters(KEY)));
    }

    @Test
    void aWriteToAnotherKeyConcernsNobody() {
        for (int i = 0; i < 10_000; i++) {
            slot.listeners().join(KEY, new Waiter("waiter " + i, false));
        }
        write(OTHER);
        assertFalse(slot.listeners().hasTouchedQueues());
        relock();
        assertEquals(List.of(), told);
    }

    @Test
    void queuesAreMarkedInTheOrderOfTheChangesAndOnce() {
        slot.listeners().join(KEY, first);
        slot.listeners().join(OTHER, second);
        write(OTHER);
        write(KEY);
        write(OTHER);
        assertEquals(2, slot.listeners().touchedQueues().size());
        assertArrayEquals(OTHER, slot.listeners().pollTouchedQueue());
        assertArrayEquals(KEY, slot.listeners().pollTouchedQueue());
        assertNull(slot.listeners().pollTouchedQueue());
        relock();
        assertEquals(List.of(), told, "somebody has looked after them");
    }

    @Test
    void aMarkThatNobodyLookedAfterIsAnnouncedToTheFirstInTheQueueOnce() {
        slot.listeners().join(KEY, first);
        slot.listeners().join(KEY, second);
        write(KEY);
        relock();
        relock();
        assertEquals(List.of("first touched"), told);
        assertArrayEquals(KEY, slot.listeners().pollTouchedQueue());
        write(KEY);
        relock();
        assertEquals(List.of("first touched", "first touched"), told);
    }

    @Test
    void aMarkGoesWithTheLastOfTheQueue() {
        slot.listeners().join(KEY, first);
        write(KEY);
        slot.listeners().leave(KEY, first);
        assertFalse(slot.listeners().hasTouchedQueues());
        relock();
        assertEquals(List.of(), told);
    }

    @Test
    void onlyThoseWhoHeedItAreToldOfADeletion() {
        write(KEY);
        slot.listeners().join(KEY, first);
        slot.remove(KEY, 1);
        slot.listeners().touched(KEY);
        slot.clear();
        assertFalse(slot.listeners().hasTouchedQueues());
        slot.listeners().join(KEY, heeding);
        assertTrue(slot.listeners().hasDeletionWaiter(KEY));
        slot.listeners().touched(KEY);
        assertArrayEquals(KEY, slot.listeners().pollTouchedQueue());
        slot.flush(2, false);
        assertArrayEquals(KEY, slot.listeners().pollTouchedQueue());
        slot.listeners().leave(KEY, heeding);
        slot.listeners().touched(KEY);
        assertFalse(slot.listeners().hasTouchedQueues());
    }

    @Test
    void everyWaiterIsToldOnceThatTheRoleChanged() {
        slot.listeners().join(KEY, first);
        slot.listeners().join(OTHER, first);
        slot.listeners().join(OTHER, second);
        slot.become(Slot.Role.PARKED, true);
        assertEquals(2, told.size());
        assertTrue(told.containsAll(List.of("first PARKED", "second PARKED")));
    }
}
