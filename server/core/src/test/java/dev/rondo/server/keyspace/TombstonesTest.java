package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TombstonesTest {
    private static final long MAX_BYTES = 10_000;

    private final TombstoneBudget tombstoneBudget = new TombstoneBudget(MAX_BYTES);
    private final Slot slot = new Slot(
            0, 7, new TrackingTable(NodeRuntime.system()), new NodeMemory(NodeRuntime.system()), new SlotIndexes());

    @BeforeEach
    void lock() {
        slot.lock();
        slot.deletions().keepTombstones(tombstoneBudget);
    }

    @AfterEach
    void unlock() {
        slot.unlock();
    }

    private static byte[] key(int number) {
        return Ascii.bytes("key" + number);
    }

    private List<String> remembered() {
        Tombstones tombstones = present(slot.deletions().tombstones());
        List<String> all = new ArrayList<>();
        tombstones.visit(0, tombstones.end(), (key, version) -> all.add(Ascii.string(key) + "@" + version));
        return all;
    }

    private static Tombstones present(Tombstones tombstones) {
        assertNotNull(tombstones);
        return tombstones;
    }

    @Test
    void whatWasDeletedIsRememberedWithItsLastVersion() {
        slot.remove(key(1), 10);
        slot.remove(key(2), 11);
        assertEquals(10, slot.deletions().deletedAt(key(1)));
        slot.remove(key(1), 12);
        assertEquals(12, slot.deletions().deletedAt(key(1)));
        assertEquals(0, slot.deletions().deletedAt(key(3)));
        assertEquals(List.of("key1@10", "key2@11", "key1@12"), remembered());
    }

    @Test
    void oldDeletionsAreForgottenAndTheirMemoryIsGivenBack() {
        for (int i = 0; i < 100; i++) {
            slot.remove(key(i), i);
        }
        present(slot.deletions().tombstones()).dropBefore(90);
        assertEquals(0, slot.deletions().deletedAt(key(89)));
        assertEquals(90, slot.deletions().deletedAt(key(90)));
        assertEquals(10, remembered().size());
        present(slot.deletions().tombstones()).dropBefore(1000);
        assertEquals(0, tombstoneBudget.bytes());
        assertFalse(slot.deletions().hasAny());
        slot.remove(key(5), 2000);
        assertEquals(2000, slot.deletions().deletedAt(key(5)), "and it goes on");
    }

    @Test
    void memoryIsBoundedAndTheOldestGoFirst() {
        for (int i = 0; i < 10_000; i++) {
            slot.remove(key(i), i + 1);
            assertTrue(tombstoneBudget.bytes() <= MAX_BYTES);
        }
        assertEquals(0, slot.deletions().deletedAt(key(0)));
        assertEquals(10_000, slot.deletions().deletedAt(key(9_999)));
        assertEquals(10_000, tombstoneBudget.dropped() + remembered().size());
    }

    @Test
    void aKeyThatExceedsTheBudgetDisplacesNoOther() {
        slot.remove(key(1), 1);
        slot.remove(new byte[(int) MAX_BYTES], 2);
        assertEquals(List.of("key1@1"), remembered());
        assertEquals(1, tombstoneBudget.dropped());
    }

    @Test
    void aLargeBudgetIsKeptRoughlyAndTheNewestDeletionStays() {
        long maxBytes = 1 << 20;
        TombstoneBudget large = new TombstoneBudget(maxBytes);
        slot.deletions().keepTombstones(large);
        for (int i = 0; i < 100_000; i++) {
            slot.remove(key(i), i + 1);
            assertTrue(large.bytes() <= maxBytes * 1.002);
        }
        assertTrue(large.bytes() >= maxBytes * 0.998);
        assertEquals(100_000, slot.deletions().deletedAt(key(99_999)));
    }

    @Test
    void aVisitGoesOnWhereItStoppedEvenIfOlderOnesWereForgotten() {
        for (int i = 0; i < 10; i++) {
            slot.remove(key(i), i);
        }
        Tombstones tombstones = present(slot.deletions().tombstones());
        List<String> some = new ArrayList<>();
        long end = tombstones.end();
        long next = tombstones.visit(0, end, (key, version) -> {
            some.add(Ascii.string(key));
            return some.size() < 3;
        });
        tombstones.dropBefore(5);
        assertEquals(end, tombstones.visit(next, end, (key, version) -> some.add(Ascii.string(key))));
        assertEquals(List.of("key0", "key1", "key2", "key5", "key6", "key7", "key8", "key9"), some);
    }

    @Test
    void aFlushOfTheOtherSideRemovesWhatIsOlder() {
        slot.setVersion(slot.add(key(1), key(1)), 10);
        slot.setVersion(slot.add(key(2), key(2)), 20);
        SelectiveRemoval.flushUpTo(slot, 15);
        assertNull(slot.find(key(1)));
        assertNotNull(slot.find(key(2)));
        assertEquals(15, slot.deletions().deletedAt(key(3)), "whatever it was");
    }
}
