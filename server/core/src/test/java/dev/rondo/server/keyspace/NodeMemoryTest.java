package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.memory.SyncBudget;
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
        memory.rules(limit(0));
        add("a", 1000);
        long one = memory.usage().dataBytes();
        assertTrue(one > 1000);
        add("b", 1000);
        assertEquals(2 * one, memory.usage().dataBytes());
        slot.remove(Ascii.bytes("a"), 1);
        assertEquals(one, memory.usage().dataBytes());
        slot.clear();
        assertEquals(0, memory.usage().dataBytes());
        assertFalse(memory.policy().mayEvict());
    }

    /** Otherwise a sync could reserve room that the node does not have. */
    @Test
    void aSlotCountsAtEveryMomentWhileItsRoleChanges() {
        add("a", 1000);
        long bytes = memory.usage().dataBytes();
        CompletableFuture<Void> handovers = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 1_000_000; i++) {
                memory.usage().roleChanged(i % 2 == 1, bytes);
            }
        });
        while (!handovers.isDone()) {
            assertEquals(bytes, memory.usage().dataBytes());
        }
        assertEquals(bytes, memory.usage().servedBytes());
    }

    @Test
    void aVolatilePolicyMakesACacheOnlyIfMostBytesExpire() {
        memory.rules(new EvictionRules(0, EvictionPolicy.VOLATILE_LRU, 5, 10, 10, 1));
        add("permanent", 1000);
        Entry session = add("session", 10);
        slot.setExpiry(session, 5);
        assertTrue(memory.policy().mayEvict());
        assertFalse(memory.policy().isCache());

        slot.setValue(session, new byte[2000]);
        assertTrue(memory.policy().isCache());

        Slot other = Locked.lock(databases.get(1).slot(3));
        slot.swap(other);
        slot.clear();
        assertTrue(memory.policy().isCache());
        other.remove(Ascii.bytes("session"), 1);
        assertFalse(memory.policy().mayEvict());
    }

    @Test
    void aLargeLimitIsExactToTheByte() {
        add("a", 1000);
        memory.usage().otherBytes(1L << 30);
        memory.rules(limit(memory.usage().usedBytes()));
        assertFalse(memory.policy().isOverLimit());
        memory.rules(limit(memory.usage().usedBytes() - 1));
        assertTrue(memory.policy().isOverLimit());
    }

    @Test
    void swappedDatabasesKeepTheSum() {
        add("a", 1000);
        long bytes = slot.bytes();
        Slot other = Locked.lock(databases.get(1).slot(3));
        slot.swap(other);
        assertEquals(0, slot.bytes());
        assertEquals(bytes, other.bytes());
        assertEquals(bytes, memory.usage().dataBytes());
    }

    @Test
    void replicasCountForTheLimitButCannotBeEvicted() {
        slot.setExpiry(add("a", 1000), 5);
        memory.rules(new EvictionRules(500, EvictionPolicy.VOLATILE_LRU, 5, 10, 10, 1));
        assertTrue(memory.policy().isOverLimit());
        assertTrue(memory.policy().mayEvict());
        slot.become(Slot.Role.REPLICA, true);
        assertTrue(memory.policy().isFull());
        assertFalse(memory.policy().mayEvict());
        slot.become(Slot.Role.PRIMARY, true);
        assertTrue(memory.policy().mayEvict());
    }

    @Test
    void syncsUnderWayShareTheRoomBelowTheWatermark() {
        memory.limits().heapBytes(1000);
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
        memory.usage().otherBytes(1L << 30);
        memory.rules(limit(1L << 30));
        for (int i = 0; i < 64; i++) {
            add("k" + i, 1024);
        }
        assertTrue(memory.policy().needsRoom());
        memory.rules(limit(memory.usage().storedBytes() - 1));
        slot.remove(Ascii.bytes("k0"), 1);
        assertFalse(memory.policy().needsRoom());
    }
}
