package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StoredKeyTest {
    private static final byte[] NAME = Ascii.bytes("session:{42}");

    private final Keyspace keyspace = Keyspace.ofSlots(NodeRuntime.system(), DataTypes.STRINGS_ONLY, 0);
    private final Slot slot = Locked.lock(keyspace.slot(0));

    @Test
    void aKeyOfDatabaseZeroIsStoredAsItIs() {
        assertSame(NAME, StoredKey.of(0, NAME));
    }

    @Test
    void noNameReachesAnotherDatabase() {
        byte[] forged = StoredKey.of(1, NAME);
        for (byte[] name :
                List.of(NAME, new byte[0], new byte[250], forged, StoredKey.of(0, forged), StoredKey.wildcard(1))) {
            for (int database : List.of(0, 1, (int) '{', StoredKey.MAX_DATABASES - 1)) {
                byte[] key = StoredKey.of(database, name);
                assertNull(slot.find(key));
                assertFalse(StoredKey.isWildcard(key));
                assertEquals(KeySlot.of(name), StoredKey.slotOf(key));
                Entry entry = slot.add(key, NAME);
                assertEquals(database, entry.prefix());
                assertArrayEquals(name, entry.name());
            }
        }
    }

    @Test
    void theOnlyKeyOfADatabaseIsFoundAmongManyOthers() {
        for (int i = 0; i < 10_000; i++) {
            slot.add(Ascii.decimal(i), 1L);
        }
        Entry only = slot.add(StoredKey.of(7, NAME), 1L);

        assertTrue(only.isSameAs(new Database(keyspace, 7).random(slot, new Random(1))));
        assertNull(new Database(keyspace, 6).random(slot, new Random(1)));
        assertEquals(
                List.of(0, 7),
                keyspace.databases().stream().map(Database::number).toList());
    }

    @Test
    void aFlushOfOneDatabaseKeepsTheDeletionsOfTheOthers() {
        slot.deletions().keepTombstones(new TombstoneBudget());
        slot.remove(NAME, 5);
        slot.add(StoredKey.of(1, NAME), 1L);

        SelectiveRemoval.flush(slot, 1, 9, false);

        assertEquals(0, slot.bytes());
        assertEquals(5, slot.deletions().deletedAt(NAME));
        assertEquals(9, slot.deletions().deletedAt(StoredKey.of(1, NAME)));
        assertEquals(0, slot.deletions().deletedAt(StoredKey.of(2, NAME)));
    }
}
