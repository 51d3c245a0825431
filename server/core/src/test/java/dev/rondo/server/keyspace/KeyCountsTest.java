package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.KeyCounts.Holding;
import dev.rondo.server.resp.Ascii;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyCountsTest {
    private final Keyspace keyspace = Locked.lock(Keyspace.ofSlots(NodeRuntime.system(), DataTypes.STRINGS_ONLY, 1, 2));
    private final KeyCounts keyCounts = keyspace.keyCounts();
    private final Slot first = keyspace.slot(1);
    private final Slot second = keyspace.slot(2);

    private static void add(Slot slot, String key, long expireAtMs) {
        slot.setExpiry(slot.add(Ascii.bytes(key), Ascii.bytes("value")), expireAtMs);
    }

    private void assertKeys(long served, long expiring, long all) {
        assertEquals(served, keyspace.primaryKeys());
        assertEquals(expiring, new Database(keyspace, 0).primaryExpiring());
        assertEquals(all, keyspace.keysAndCopies());
    }

    @Test
    void keysCountAsServedOnlyWhileTheirSlotIsServed() {
        first.become(Slot.Role.PRIMARY, true);
        second.become(Slot.Role.REPLICA, false);
        add(first, "a", 1000);
        add(first, "b", Entry.NO_EXPIRY);
        add(second, "c", 1000);
        assertKeys(2, 1, 3);
        assertEquals(1, keyCounts.slots(Holding.INCOMPLETE_REPLICA));

        first.become(Slot.Role.REPLICA, true);
        second.become(Slot.Role.PARKED, true);
        assertKeys(1, 1, 3);
        assertEquals(1, keyCounts.slots(Holding.COMPLETE_REPLICA));
        assertEquals(1, keyCounts.slots(Holding.SERVED));
        assertSame(second, new Database(keyspace, 0).randomSlot(new Random(1)));
    }

    @Test
    void theSearchForExpiringKeysFindsOnlyServedSlots() {
        Keyspace sparse =
                Locked.lock(Keyspace.ofSlots(NodeRuntime.system(), DataTypes.STRINGS_ONLY, 255, 700, 1024, 16383));
        for (int index : new int[] {255, 700, 1024, 16383}) {
            sparse.slot(index).become(index == 700 ? Slot.Role.REPLICA : Slot.Role.PRIMARY, true);
            add(sparse.slot(index), "a", 1000);
        }
        Database database = new Database(sparse, 0);

        assertEquals(3, database.primaryExpiring());
        assertEquals(255, database.nextExpiring(0));
        assertEquals(1024, database.nextExpiring(256));
        assertEquals(16383, database.nextExpiring(1025));
        assertEquals(KeySlot.SLOTS, database.nextExpiring(16384));
    }

    @Test
    void removedKeysNoLongerCount() {
        first.become(Slot.Role.PRIMARY, true);
        add(first, "a", 1000);
        add(first, "b", 1000);
        first.remove(Ascii.bytes("a"), 1);
        assertKeys(1, 1, 1);
        first.clear();
        assertKeys(0, 0, 0);
    }

    @Test
    void swappedKeysCountInTheirNewDatabase() {
        Keyspace other = Locked.lock(
                new Keyspace(1, DataTypes.STRINGS_ONLY, new TrackingTable(NodeRuntime.system()), keyspace.memory()));
        first.become(Slot.Role.PRIMARY, true);
        other.slot(1).become(Slot.Role.PRIMARY, true);
        add(other.slot(1), "a", 1000);
        first.swap(other.slot(1));
        assertKeys(1, 1, 1);
        assertEquals(0, other.primaryKeys());
    }
}
