package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Small values are packed behind their keys, and nobody can tell. */
class EntryTest {
    private static final byte[] KEY = Ascii.bytes("key:000000000001");
    private static final Limits LIMITS = Limits.DEFAULT;

    private final Slot slot = Locked.lock(new Slot(
            0, 7, new TrackingTable(NodeRuntime.system()), new NodeMemory(NodeRuntime.system()), new SlotIndexes()));

    enum Shape {
        LIST,
        SET,
        INTEGERS,
        ZSET,
        HASH;

        Value empty() {
            return switch (this) {
                case LIST -> new ListValue();
                case SET, INTEGERS -> new SetValue();
                case ZSET -> new SortedSetValue();
                case HASH -> new HashValue();
            };
        }

        /** Adds, replaces or removes an element. The same seed makes the same change. */
        void change(Value value, long seed, boolean mayRemove) {
            Random random = new Random(seed);
            int number = random.nextInt(40);
            long wide = (number % 2 == 0 ? 1L : -1L) << number * 63 / 39;
            byte[] element = Ascii.bytes(this == INTEGERS ? Long.toString(wide) : "e".repeat(20 + number) + number);
            boolean removes = mayRemove && value.size() > 1 && random.nextInt(3) > 0;
            if (value instanceof ListValue list) {
                changeList(list, element, removes, random);
            } else if (value instanceof SetValue set) {
                var _ = removes ? set.remove(element) : set.add(element, LIMITS);
            } else if (value instanceof SortedSetValue set) {
                double score = random.nextBoolean() ? (double) wide : random.nextGaussian();
                var _ = removes ? set.remove(element) : set.put(element, score, LIMITS);
            } else if (value instanceof HashValue hash) {
                var _ = removes ? hash.remove(element) : hash.put(element, bytes(random, 40), LIMITS);
            }
        }

        private static void changeList(ListValue list, byte[] element, boolean removes, Random random) {
            int way = list.size() == 0 ? 0 : random.nextInt(3);
            switch (removes ? way + 3 : way) {
                case 0 -> list.addFirst(element, LIMITS);
                case 1 -> list.addLast(element, LIMITS);
                case 2 -> list.set(0, bytes(random, list.get(0).length), LIMITS);
                case 3 -> list.removeFirst(1, LIMITS);
                case 4 -> list.removeLast(1, LIMITS);
                default -> list.remove(list.get(list.size() / 2), 1, LIMITS);
            }
        }
    }

    private static byte[] bytes(Random random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns the only entry; null if there is none. */
    private Entry unlockAndLock() {
        slot.unlock();
        slot.lock();
        return slot.size() == 0 ? null : slot.snapshot()[0];
    }

    private void assertHas(Object expected, Entry entry) {
        assertArrayEquals(DumpPayload.of(expected), DumpPayload.of(entry.value()));
        assertEquals(DataType.encoding(expected, 0), DataType.encoding(entry.value(), 0));
        assertEquals(DataType.of(expected), entry.type());
        assertEquals(Footprint.of(entry), slot.bytes());
    }

    @Property(tries = 40)
    void aCollectionIsTheSameWhetherItWasPackedOrNot(@ForAll Shape shape, @ForAll long seed) {
        slot.clear();
        Random random = new Random(seed);
        Value model = shape.empty();
        Entry entry = slot.add(KEY, shape.empty());
        for (int step = 0; step < 300; step++) {
            long change = random.nextLong();
            boolean mayRemove = step % 150 > 60; // so that it outgrows the record, and fits again
            shape.change(model, change, mayRemove);
            slot.changing(entry);
            shape.change((Value) entry.value(), change, mayRemove);
            slot.changed(entry);
            if (random.nextBoolean()) {
                entry = unlockAndLock();
                assertFalse(entry.mayPack());
                shape.change(unownedCopy(entry, model), random.nextLong(), true);
            }
            assertArrayEquals(KEY, entry.key());
            assertHas(model, entry);
        }
    }

    /** The value of a packed entry, which anybody may change without an effect on the entry. */
    private static Value unownedCopy(Entry entry, Value model) {
        return entry.isPackedCollection() ? (Value) entry.value() : model.copy();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 255, 256, 1023, 1024, 100_000})
    void aKeyOfAnyLengthTakesAnyValueAfterAnyOther(int keyLength) {
        Random random = new Random(keyLength);
        byte[] key = bytes(random, keyLength);
        Value list = Shape.LIST.empty();
        Shape.LIST.change(list, 1, false);
        List<Object> values = List.of(
                new byte[0],
                Long.MIN_VALUE,
                bytes(random, Long.BYTES),
                bytes(random, Long.BYTES),
                bytes(random, Packing.MAX_STRING_BYTES),
                bytes(random, Packing.MAX_STRING_BYTES + 1),
                list);
        for (Object first : values) {
            for (Object second : values) {
                slot.clear();
                slot.add(key, DataType.copy(first));
                Entry entry = unlockAndLock();
                Object before = DataType.copy(entry.value());
                slot.setValue(entry, DataType.copy(second));
                entry = unlockAndLock();
                assertArrayEquals(DumpPayload.of(first), DumpPayload.of(before));
                assertHas(second, entry);
                assertArrayEquals(key, entry.key());
                assertTrue(entry.hasKey(key));
                assertFalse(entry.hasKey(Arrays.copyOf(key, keyLength + 1)));
            }
        }
    }

    @Test
    void aCollectionThatWasReadOutlivesAStringOfItsLength() {
        Value list = Shape.LIST.empty();
        Shape.LIST.change(list, 1, false);
        slot.add(KEY, list.copy());
        Entry entry = unlockAndLock();
        Object read = entry.value();

        slot.setValue(entry, new byte[entry.valueEnd() - entry.keyEnd()]);

        assertArrayEquals(DumpPayload.of(list), DumpPayload.of(read));
    }

    @Test
    void aCollectionStaysOpenUntilTheOutermostUnlock() {
        SetValue set = new SetValue();
        Entry entry = slot.add(KEY, set);
        set.add(Ascii.bytes("1"), LIMITS);
        slot.changed(entry);
        slot.lock();
        slot.unlock();
        set.add(Ascii.bytes("2"), LIMITS);
        slot.changed(entry);
        entry = unlockAndLock();

        assertTrue(entry.isPackedCollection());
        assertEquals(2, ((Value) entry.value()).size());
    }

    @Test
    void aCollectionThatIsRemovedBeforeTheUnlockLeavesNothingInTheAccount() {
        Value hash = Shape.HASH.empty();
        Shape.HASH.change(hash, 1, false);
        slot.add(KEY, hash);
        slot.remove(KEY, 0);

        assertNull(unlockAndLock());
        assertEquals(0, slot.bytes());
    }

    @Test
    void aPackedCollectionCanHaveHundredsOfElements() {
        ListValue list = new ListValue();
        for (int i = 0; i < 300; i++) {
            list.addLast(Ascii.decimal(i), LIMITS);
        }
        slot.add(KEY, list.copy());
        Entry entry = unlockAndLock();

        assertTrue(entry.isPackedCollection());
        assertHas(list, entry);
    }

    @Test
    void aHashWithAnExpiringFieldIsNotPacked() {
        HashValue hash = new HashValue();
        hash.put(KEY, KEY, LIMITS);
        hash.expireAt(KEY, 5);
        slot.add(KEY, hash);
        Entry entry = unlockAndLock();

        assertEquals(5, entry.earliestPartExpiryMs());
    }
}
