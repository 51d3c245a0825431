package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.resp.Ascii;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodeMemoryTest {
    private final Databases databases =
            new Databases(NodeRuntime.system(), 2, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY);
    private final NodeMemory memory = databases.memory();
    private final Slot slot = Locked.lock(databases.get(0)).slot(3);

    private static EvictionRules limit(long bytes) {
        return new EvictionRules(bytes, EvictionPolicy.ALLKEYS_LRU, 5, 10, 10, 1);
    }

    private Entry add(String key, int bytes) {
        return slot.add(Ascii.bytes(key), new byte[bytes]);
    }

    @Test
    void whatIsRemovedIsNoLongerCounted() {
        add("a", 1000);
        long one = memory.dataBytes();
        assertTrue(one > 1000);
        add("b", 1000);
        assertEquals(2 * one, memory.dataBytes());
        slot.remove(Ascii.bytes("a"), 1);
        assertEquals(one, memory.dataBytes());
        slot.clear();
        assertEquals(0, memory.dataBytes());
        assertFalse(memory.hasKeys(false));
    }

    /** Otherwise a sync could reserve room that the node does not have. */
    @Test
    void aSlotCountsAtEveryMomentWhileItsRoleChanges() {
        add("a", 1000);
        long bytes = memory.dataBytes();
        CompletableFuture<Void> handovers = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 1_000_000; i++) {
                memory.roleChanged(i % 2 == 1, bytes);
            }
        });
        while (!handovers.isDone()) {
            assertEquals(bytes, memory.dataBytes());
        }
        assertEquals(bytes, memory.servedBytes());
    }

    @Test
    void aVolatilePolicyMakesACacheOnlyIfMostBytesExpire() {
        memory.rules(new EvictionRules(0, EvictionPolicy.VOLATILE_LRU, 5, 10, 10, 1));
        add("permanent", 1000);
        Entry session = add("session", 10);
        slot.setExpiry(session, 5);
        assertTrue(memory.mayEvict());
        assertFalse(memory.isCache());

        slot.setValue(session, new byte[2000]);
        assertTrue(memory.isCache());

        Slot other = Locked.lock(databases.get(1).slot(3));
        slot.swap(other);
        slot.clear();
        assertTrue(memory.isCache());
        other.remove(Ascii.bytes("session"), 1);
        assertFalse(memory.mayEvict());
    }

    @Test
    void aLargeLimitIsExactToTheByte() {
        add("a", 1000);
        memory.other(1L << 30);
        memory.rules(limit(memory.usedBytes()));
        assertFalse(memory.isOver());
        memory.rules(limit(memory.usedBytes() - 1));
        assertTrue(memory.isOver());
    }

    @Test
    void swappedDatabasesKeepTheSum() {
        add("a", 1000);
        long bytes = slot.bytes();
        Slot other = Locked.lock(databases.get(1).slot(3));
        slot.swap(other);
        assertEquals(0, slot.bytes());
        assertEquals(bytes, other.bytes());
        assertEquals(bytes, memory.dataBytes());
    }

    @Test
    void replicasCountForTheLimitButCannotBeEvicted() {
        slot.setExpiry(add("a", 1000), 5);
        memory.rules(limit(500));
        assertTrue(memory.isOver());
        assertTrue(memory.hasKeys(true));
        slot.become(Slot.Role.REPLICA, true);
        assertTrue(memory.isFull());
        assertFalse(memory.hasKeys(true));
        slot.become(Slot.Role.PRIMARY, true);
        assertTrue(memory.hasKeys(true));
    }

    @Test
    void syncsUnderWayShareTheRoomBelowTheWatermark() {
        memory.heapBytes(1000);
        SyncBudget budget = memory.syncBudget();
        try (SyncBudget.Reservation first = budget.tryReserve(600, true)) {
            assertNotNull(first);
            assertNull(budget.tryReserve(301, true));
            assertTrue(budget.roomBytes(false) >= 400, "a replica that catches up may pass the watermark");
        }
        assertEquals(900, budget.roomBytes(true));
    }

    @Test
    void aLargeCacheNoticesItsLimitWithinAStepOfTheEstimate() {
        memory.other(1L << 30);
        memory.rules(limit(1L << 30));
        for (int i = 0; i < 64; i++) {
            add("k" + i, 1024);
        }
        assertTrue(memory.needsRoom());
        memory.rules(limit(memory.storedBytes() - 1));
        slot.remove(Ascii.bytes("k0"), 1);
        assertFalse(memory.needsRoom());
    }
}
