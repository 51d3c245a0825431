package dev.rondo.server.replication.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.Packing;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Packable;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.zset.SortedSetType;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class KeyStateTest {
    private static final int HEAD_BYTES = 5; // length and kind

    private final Slot source = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES).slot(0);
    private final Slot copy = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES).slot(0);

    @BeforeEach
    void lock() {
        source.lock();
        copy.lock();
    }

    @AfterEach
    void unlock() {
        copy.unlock();
        source.unlock();
    }

    @Test
    void aStringOfAnyLengthArrivesAsItWasAndNeedsItsRecordNoLonger() {
        for (int length = 0; length <= 20_000; length += length < 500 ? 1 : 97) {
            for (String prefix : new String[] {"short", "long".repeat(300)}) {
                Entry entry = source.add(Ascii.bytes(prefix + length), StringValue.of(Ascii.bytes("1".repeat(length))));
                source.setVersion(entry, length + 1);
                source.setExpiry(entry, 1000L + length);
                assertArrives(entry);
                source.setValue(entry, Ascii.bytes("x".repeat(length)));
                assertArrives(entry); // replaces the first value
            }
        }
        assertEquals(source.bytes(), copy.bytes());
    }

    @Test
    void aCollectionOfAnySizeArrivesAsItWasAndNeedsItsRecordNoLonger() {
        HashValue hash = new HashValue();
        SetValue set = new SetValue();
        SortedSetValue sorted = new SortedSetValue();
        ListValue list = new ListValue();
        SortedSetValue halves = new SortedSetValue(); // larger in memory than in a record
        double[] scores = {0, -1, 4096, 1e15, 0x1p62, 0.1, -Double.MIN_NORMAL, Double.POSITIVE_INFINITY};
        for (int size = 1; size <= Limits.DEFAULT.setEntries(); size++) {
            byte[] member = Ascii.bytes("m".repeat(size % 7) + size);
            hash.put(member, Ascii.decimal(size), Limits.DEFAULT);
            set.add(member, Limits.DEFAULT);
            sorted.put(member, scores[size % scores.length], Limits.DEFAULT);
            list.addLast(member, Limits.DEFAULT);
            halves.put(member, 0.5, Limits.DEFAULT);
            for (Value value : List.of(hash, set, sorted, halves, list)) {
                for (String prefix : new String[] {"short", "long".repeat(300)}) {
                    Entry entry = source.add(Ascii.bytes(prefix + source.size()), value.copy());
                    assertArrives(entry);
                    assertArrives(entry); // replaces the first value
                }
            }
        }
    }

    @Test
    void aPackedCollectionIsWrittenLikeOneWithObjectsOfItsOwn() {
        for (int size = 1; size <= Limits.DEFAULT.setEntries(); size++) {
            for (Value value : collectionsOf(size)) {
                Entry entry = source.add(Ascii.bytes("key" + source.size()), value);
                byte[] unpacked = recordOf(entry);
                entry = packed(entry);
                assertArrayEquals(unpacked, recordOf(entry));
                assertArrives(entry);
            }
        }
    }

    @Test
    void aPackedSortedSetWithTheLongestScoresArrives() {
        SortedSetValue sorted = new SortedSetValue();
        for (int i = 0;
                i < Math.min(Limits.DEFAULT.zsetEntries(), (Packing.MAX_COLLECTION_BYTES - Packable.COUNT_BYTES) / 11);
                i++) {
            sorted.put(new byte[] {(byte) i}, -1.2345678901234568e-300, Limits.DEFAULT);
        }
        Entry entry = source.add(Ascii.bytes("key"), sorted);
        entry = packed(entry);

        assertEquals(SortedSetType.ZSET, entry.packing().type());
        assertArrives(entry);
    }

    private static List<Value> collectionsOf(int size) {
        HashValue hash = new HashValue();
        SetValue set = new SetValue();
        SortedSetValue sorted = new SortedSetValue();
        ListValue list = new ListValue();
        for (int i = 0; i < size; i++) {
            byte[] member = Ascii.bytes(i % 2 == 0 ? "m" + i : Integer.toString(i));
            hash.put(member, member, Limits.DEFAULT);
            set.add(member, Limits.DEFAULT);
            sorted.put(member, (double) (-3L << i % 60), Limits.DEFAULT);
            list.addLast(member, Limits.DEFAULT);
        }
        return List.of(hash, set, sorted, list);
    }

    /** A slot packs its new entries when it is unlocked. */
    private Entry packed(Entry entry) {
        byte[] key = entry.key();
        unlock();
        lock();
        return source.find(key);
    }

    private static byte[] recordOf(Entry entry) {
        RecordWriter record = new RecordWriter().begin(RecordKind.SYNC_ENTRIES);
        KeyState.write(record, entry);
        return Arrays.copyOf(record.array(), record.size());
    }

    @Test
    void aDamagedListpackIsRefused() {
        SetValue set = new SetValue();
        set.add(Ascii.bytes("member"), Limits.DEFAULT);
        RecordWriter record = new RecordWriter().begin(RecordKind.SYNC_ENTRIES);
        KeyState.write(record, source.add(Ascii.bytes("key"), set));
        record.array()[record.size() - 2]++; // the length after the member

        RecordReader damaged = new RecordReader(record.array(), HEAD_BYTES, record.size());
        assertThrows(IllegalArgumentException.class, () -> KeyState.read(damaged, BuiltIns.TYPES));
    }

    private void assertArrives(Entry entry) {
        RecordWriter record = new RecordWriter().begin(RecordKind.SYNC_ENTRIES);
        KeyState.write(record, entry);
        KeyState state = KeyState.read(new RecordReader(record.array(), HEAD_BYTES, record.size()), BuiltIns.TYPES);
        state.copyTo(copy);
        Arrays.fill(record.array(), (byte) 0);

        Entry arrived = copy.find(entry.key());
        assertNotNull(arrived);
        assertEquals(entry.value().getClass(), arrived.value().getClass());
        assertArrayEquals(DumpPayload.uncompressed(entry.value()), DumpPayload.uncompressed(arrived.value()));
        assertEquals(digestOf(entry), digestOf(arrived));
        assertEquals(entry.version(), arrived.version());
        assertEquals(entry.expireAtMs(), arrived.expireAtMs());
    }

    /** Depends on the elements, and not on how they are encoded. */
    private static long digestOf(Entry entry) {
        SlotDigest digest = new SlotDigest(1, 1);
        digest.add(entry);
        return digest.total();
    }
}
