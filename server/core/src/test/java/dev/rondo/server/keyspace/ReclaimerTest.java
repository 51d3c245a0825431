package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.slab.Slabs;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReclaimerTest {
    private static final int KEYS = 8000;
    private static final int VALUE_BYTES = 2000;
    private static final int SLOTS = 4;
    private static final long AMPLE_NS = TimeUnit.HOURS.toNanos(1);

    private final Databases databases =
            new Databases(NodeRuntime.system(), 2, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY);
    private final NodeMemory memory = databases.memory();
    private final Slabs slabs = memory.allocator().slabs();
    private long nowNs;
    private final Reclaimer reclaimer = new Reclaimer(memory, () -> nowNs++);

    ReclaimerTest() {
        for (int i = 0; i < KEYS; i++) {
            byte[] key = key(i);
            locked(0, i % SLOTS, slot -> slot.add(key, Arrays.copyOf(key, VALUE_BYTES)));
        }
    }

    @Test
    void scatteredDeletionsLeaveFewGapsWithoutTheBackgroundTask() {
        for (int i = 0; i < KEYS; i += 2) {
            byte[] key = key(i);
            locked(0, i % SLOTS, slot -> slot.remove(key, 1));
            assertTrue(slabs.activeBytes() - slabs.liveBytes() < 2 << 20);
        }
        assertIntact(0, 1);
    }

    @Test
    void spaceOfDroppedSlotsIsGivenBackAlsoAfterASwap() {
        locked(0, 1, slot -> locked(1, 1, slot::swap));
        locked(0, 0, Slot::clear);
        locked(0, 2, Slot::clear);

        for (int i = 0; i < 2; i++) {
            nowNs += Reclaimer.IDLE_NS;
            reclaimer.run(AMPLE_NS);
        }

        assertTrue(slabs.residentBytes() < memory.usage().dataBytes() + (256 << 10));
        assertFalse(memory.allocator().takePurgeRequest());
        assertIntact(1, 1);
        assertIntact(0, 3);
    }

    @Test
    void purgeKeepsItsTimeLimitAndAsksForACollectionAtItsEnd() {
        locked(0, 0, Slot::clear);
        memory.allocator().lazyFree().run(AMPLE_NS);
        slabs.compactor().request();

        reclaimer.run(10);
        assertFalse(memory.allocator().takePurgeRequest());
        reclaimer.run(AMPLE_NS);

        assertTrue(memory.allocator().takePurgeRequest());
        assertTrue(slabs.residentBytes() < memory.usage().dataBytes() + (256 << 10));
    }

    @Test
    void purgeEndsAlthoughNoSlabCanBeFreed() {
        locked(0, 0, Slot::clear);
        slabs.compactor().request();

        locked(0, 1, slot -> reclaimer.run(AMPLE_NS));

        assertTrue(memory.allocator().takePurgeRequest());
        assertTrue(slabs.compactor().misses() > 0);
    }

    @Test
    void requestWaitsForFlushedKeysOnlyIfItNeedsTheirMemory() {
        memory.limits().heapBytes(memory.usage().dataBytes() + (2 << 20));
        locked(0, 0, Slot::clear);

        assertTrue(memory.reservations().tryReserve(1 << 20));
        assertEquals(KEYS / SLOTS, memory.allocator().lazyFree().pendingKeys());

        assertTrue(memory.reservations().tryReserve(2 << 20));
        assertEquals(0, memory.allocator().lazyFree().pendingKeys());
    }

    @Test
    void testsCanMoveEveryRecord() {
        slabs.compactor().moveAll();

        assertTrue(slabs.compactor().hits() >= KEYS);
        assertIntact(0, 2);
    }

    private void assertIntact(int database, int index) {
        locked(database, index, slot -> {
            assertEquals(KEYS / SLOTS, slot.size());
            slot.forEach(entry -> assertArrayEquals(Arrays.copyOf(entry.key(), VALUE_BYTES), (byte[]) entry.value()));
        });
    }

    private static byte[] key(int number) {
        return ("key" + number).getBytes(StandardCharsets.US_ASCII);
    }

    private void locked(int database, int index, Consumer<Slot> action) {
        Slot slot = databases.get(database).slot(index);
        slot.lock();
        try {
            action.accept(slot);
        } finally {
            slot.unlock();
        }
    }
}
