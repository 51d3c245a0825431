package dev.rondo.server.replication.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringValue.RawString;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.stream.StreamGroup;
import dev.rondo.server.types.stream.StreamId;
import dev.rondo.server.types.stream.StreamValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SlotDigestTest {
    private static final long SEED = 5;
    private static final int BUCKETS = 16;

    private SlotDigest of(Slot slot) {
        SlotDigest digest = new SlotDigest(SEED, BUCKETS);
        slot.forEach(entry -> digest.add(entry));
        return digest;
    }

    /** A slot with 100 keys. */
    private static Slot filled() {
        Slot slot = Locked.slot(0);
        for (int i = 0; i < 100; i++) {
            put(slot, "key" + i, "value" + i, i, Entry.NO_EXPIRY);
        }
        return slot;
    }

    private static void put(Slot slot, String key, Object value, long version, long expireAtMs) {
        byte[] bytes = Ascii.bytes(key);
        Object held = value instanceof String text ? Ascii.bytes(text) : value;
        Entry entry = slot.find(bytes);
        if (entry == null) {
            entry = slot.add(bytes, held);
        } else {
            slot.setValue(entry, held);
        }
        slot.setVersion(entry, version);
        slot.setExpiry(entry, expireAtMs);
    }

    private void assertOnlyDiffers(String key, Slot other) {
        BitSet expected = new BitSet();
        expected.set(SlotDigest.bucketOf(SEED, Ascii.bytes(key), BUCKETS));
        assertEquals(expected, of(filled()).differences(of(other)));
    }

    @Test
    void equalEntriesHaveEqualSums() {
        assertTrue(of(filled()).differences(of(filled())).isEmpty());
    }

    @Test
    void anotherValueOfTheSameVersionDiffers() {
        Slot other = filled();
        put(other, "key7", "other", 7, Entry.NO_EXPIRY);
        assertOnlyDiffers("key7", other);
    }

    @Test
    void anotherVersionDiffers() {
        Slot other = filled();
        put(other, "key7", "value7", 8, Entry.NO_EXPIRY);
        assertOnlyDiffers("key7", other);
    }

    @Test
    void anotherExpiryDiffers() {
        Slot other = filled();
        put(other, "key7", "value7", 7, 1);
        assertOnlyDiffers("key7", other);
    }

    @Test
    void aKeyMoreOrLessDiffers() {
        Slot other = filled();
        put(other, "key100", "value", 100, Entry.NO_EXPIRY);
        assertOnlyDiffers("key100", other);
        Slot less = filled();
        less.remove(Ascii.bytes("key7"), 200);
        assertOnlyDiffers("key7", less);
    }

    @Test
    void swappedValuesDiffer() {
        Slot other = filled();
        put(other, "key7", "value8", 7, Entry.NO_EXPIRY);
        put(other, "key8", "value7", 8, Entry.NO_EXPIRY);
        BitSet differing = of(filled()).differences(of(other));
        assertTrue(differing.get(SlotDigest.bucketOf(SEED, Ascii.bytes("key7"), BUCKETS)));
        assertTrue(differing.get(SlotDigest.bucketOf(SEED, Ascii.bytes("key8"), BUCKETS)));
    }

    @Test
    void theFormInWhichAStringIsHeldDoesNotCount() {
        Slot other = filled();
        Slot same = filled();
        put(other, "n", 12345L, 1, Entry.NO_EXPIRY);
        put(same, "n", "12345", 1, Entry.NO_EXPIRY);
        put(other, "s", new RawString(Ascii.bytes("grown")), 1, Entry.NO_EXPIRY);
        put(same, "s", "grown", 1, Entry.NO_EXPIRY);
        assertTrue(of(same).differences(of(other)).isEmpty());
    }

    @Test
    void theOrderOfAHashDoesNotCountAndItsFieldsDo() {
        Slot slot = filled();
        Slot same = filled();
        Slot other = filled();
        put(slot, "h", hash(300, 0, 1), 1, Entry.NO_EXPIRY);
        put(same, "h", hash(300, 299, -1), 1, Entry.NO_EXPIRY);
        put(other, "h", hash(299, 0, 1), 1, Entry.NO_EXPIRY);
        assertTrue(of(slot).differences(of(same)).isEmpty());
        assertEquals(1, of(slot).differences(of(other)).cardinality());
    }

    @Test
    void theTimesOfFieldsCount() {
        Slot slot = filled();
        Slot other = filled();
        put(slot, "h", hash(3, 0, 1), 1, Entry.NO_EXPIRY);
        HashValue expiring = hash(3, 0, 1);
        expiring.expireAt(Ascii.bytes("field1"), 5000);
        put(other, "h", expiring, 1, Entry.NO_EXPIRY);
        assertEquals(1, of(slot).differences(of(other)).cardinality());
    }

    @Test
    void theOrderOfASetDoesNotCountAndItsMembersDo() {
        Slot slot = filled();
        Slot same = filled();
        Slot other = filled();
        put(slot, "s", set(300, 0, 1), 1, Entry.NO_EXPIRY);
        put(same, "s", set(300, 299, -1), 1, Entry.NO_EXPIRY);
        put(other, "s", set(299, 0, 1), 1, Entry.NO_EXPIRY);
        assertTrue(of(slot).differences(of(same)).isEmpty());
        assertEquals(1, of(slot).differences(of(other)).cardinality());
    }

    private static SortedSetValue sortedSet(double lastScore, Limits limits) {
        SortedSetValue value = new SortedSetValue();
        value.put(Ascii.bytes("a"), 1, limits);
        value.put(Ascii.bytes("b"), lastScore, limits);
        return value;
    }

    /** Nodes may have different limits for the compact form. */
    @Test
    void theFormOfASortedSetDoesNotCountAndItsScoresDo() {
        Limits none = new Limits(0, 0, 0, 0, 0, 0, 0, -2, 4096, 100, 3000, 100, 100);
        Slot slot = filled();
        Slot same = filled();
        Slot other = filled();
        put(slot, "z", sortedSet(0.5, Limits.DEFAULT), 1, Entry.NO_EXPIRY);
        put(same, "z", sortedSet(0.5, none), 1, Entry.NO_EXPIRY);
        put(other, "z", sortedSet(0.25, Limits.DEFAULT), 1, Entry.NO_EXPIRY);
        assertTrue(of(slot).differences(of(same)).isEmpty());
        assertEquals(1, of(slot).differences(of(other)).cardinality());
    }

    @Test
    void theNodesOfAListDoNotMatterButTheOrderOfItsElements() {
        Slot slot = Locked.slot(0);
        Slot same = Locked.slot(0);
        Slot other = Locked.slot(0);
        put(slot, "l", list(3000, false), 1, Entry.NO_EXPIRY);
        put(same, "l", list(3000, true), 1, Entry.NO_EXPIRY);
        ListValue turned = list(3000, false);
        turned.set(0, Ascii.bytes("1"), Limits.DEFAULT);
        turned.set(1, Ascii.bytes("0"), Limits.DEFAULT);
        put(other, "l", turned, 1, Entry.NO_EXPIRY);
        assertTrue(of(slot).differences(of(same)).isEmpty());
        assertEquals(1, of(slot).differences(of(other)).cardinality());
    }

    @Test
    void theNodesOfAStreamDoNotMatterAndWhatItHoldsDoes() {
        Slot slot = Locked.slot(0);
        put(slot, "s", stream(Limits.DEFAULT), 1, Entry.NO_EXPIRY);
        Slot same = Locked.slot(0);
        StreamValue seenLater = stream(new Limits(0, 0, 0, 0, 0, 0, 0, 0, 0, 3, 0, 100, 100));
        seenLater.group(Ascii.bytes("g")).consumer(Ascii.bytes("c")).seen(9);
        put(same, "s", seenLater, 1, Entry.NO_EXPIRY);
        assertTrue(of(slot).differences(of(same)).isEmpty());
        List<Consumer<StreamValue>> changes = List.of(
                stream -> stream.lastId(new StreamId(5000, 0)),
                stream -> stream.entriesAdded(5000),
                stream -> stream.maxDeletedId(new StreamId(5, 6)),
                stream -> stream.delete(new StreamId(500, 0)),
                stream -> stream.addGroup(Ascii.bytes("h"), StreamId.MIN, 0),
                stream -> stream.group(Ascii.bytes("g")).lastId(new StreamId(3, 0)),
                stream -> stream.group(Ascii.bytes("g")).entriesRead(7),
                stream -> stream.group(Ascii.bytes("g")).addConsumer(Ascii.bytes("d"), 1),
                stream -> stream.group(Ascii.bytes("g")).acknowledge(new StreamId(1, 0)),
                stream -> stream.group(Ascii.bytes("g")).release(new StreamId(3, 0), 1),
                stream -> stream.editProducers().added(1),
                stream -> deliverAgain(stream, 8, 1),
                stream -> deliverAgain(stream, 1, 2));
        for (Consumer<StreamValue> change : changes) {
            StreamValue changed = stream(Limits.DEFAULT);
            change.accept(changed);
            Slot other = Locked.slot(0);
            put(other, "s", changed, 1, Entry.NO_EXPIRY);
            assertEquals(1, of(slot).differences(of(other)).cardinality(), "change " + changes.indexOf(change));
        }
    }

    private static void deliverAgain(StreamValue stream, long atMs, long deliveries) {
        StreamGroup group = stream.group(Ascii.bytes("g"));
        group.assign(new StreamId(1, 0), group.consumer(Ascii.bytes("c")), atMs, deliveries);
    }

    /** A thousand entries, of which one was deleted and one is pending. */
    private static StreamValue stream(Limits limits) {
        StreamValue stream = new StreamValue();
        for (int i = 1; i <= 1000; i++) {
            stream.add(new StreamId(i, 0), new byte[][] {Ascii.bytes("f"), Ascii.bytes("v" + i)}, 0, limits);
        }
        stream.delete(new StreamId(2, 0));
        StreamGroup group = stream.addGroup(Ascii.bytes("g"), new StreamId(1, 0), 1);
        group.assign(new StreamId(1, 0), group.addConsumer(Ascii.bytes("c"), 1), 1, 1);
        return stream;
    }

    private static SetValue set(int members, int first, int step) {
        SetValue set = new SetValue();
        for (int i = 0; i < members; i++) {
            set.add(Ascii.bytes("member" + (first + i * step)), Limits.DEFAULT);
        }
        return set;
    }

    /** The elements 0, 1, 2..., pushed on one side or the other: so the nodes begin elsewhere. */
    private static ListValue list(int size, boolean fromTail) {
        ListValue list = new ListValue();
        for (int i = 0; i < size; i++) {
            if (fromTail) {
                list.addFirst(Ascii.bytes(Integer.toString(size - 1 - i)), Limits.DEFAULT);
            } else {
                list.addLast(Ascii.bytes(Integer.toString(i)), Limits.DEFAULT);
            }
        }
        return list;
    }

    private static HashValue hash(int fields, int first, int step) {
        HashValue hash = new HashValue();
        for (int i = 0; i < fields; i++) {
            int field = first + i * step;
            hash.put(Ascii.bytes("field" + field), Ascii.bytes("value" + field), Limits.DEFAULT);
        }
        return hash;
    }

    @Test
    void anEntryThatIsVisitedTwiceMakesItsBucketDiffer() {
        Slot slot = filled();
        SlotDigest twice = of(slot);
        slot.forEach(entry -> {
            if (Ascii.string(entry.key()).equals("key7")) {
                twice.add(entry);
            }
        });
        assertEquals(1, of(slot).differences(twice).cardinality());
    }

    @Test
    void bucketsAreAPowerOfTwoAndBounded() {
        assertEquals(1, SlotDigest.buckets(1, 0, 8));
        assertEquals(1, SlotDigest.buckets(15, 0, 8));
        assertEquals(2, SlotDigest.buckets(16, 0, 8));
        assertEquals(128, SlotDigest.buckets(1000, 0, 8));
        assertEquals(SlotDigest.MAX_BUCKETS, SlotDigest.buckets(Integer.MAX_VALUE, 0, 8));
    }

    @Test
    void largeEntriesRarelyShareABucket() {
        assertEquals(16, SlotDigest.buckets(3, 30_000, 8));
        assertEquals(32, SlotDigest.buckets(2, 1L << 30, 8));
    }

    @Test
    void aDigestTravels() {
        SlotDigest digest = of(filled());
        RecordWriter scratch = new RecordWriter();
        scratch.begin(RecordKind.SYNC_REQUEST);
        new SyncRequest(3, SEED, 17, 18, SyncRequest.Form.DIGEST, null, digest).write(scratch);
        new SyncRequest(4, 0, 1, 2, SyncRequest.Form.EMPTY, null, null).write(scratch);
        scratch.end();
        RecordReader reader = new RecordReader(scratch.array(), 5, scratch.size());
        SyncRequest read = SyncRequest.readAll(reader).get(0);
        assertEquals(SEED, read.number());
        assertEquals(17, read.sequence());
        SlotDigest travelled = read.digest();
        assertTrue(travelled != null && digest.differences(travelled).isEmpty());
        assertTrue(of(filled()).differences(travelled.like()).cardinality() > 1);
    }

    @Test
    void aDigestLongerThanItsRecordIsRefused() {
        RecordWriter scratch = new RecordWriter();
        scratch.begin(RecordKind.SYNC_REQUEST).number(1 << 20).fixed(1);
        scratch.end();
        RecordReader reader = new RecordReader(scratch.array(), 5, scratch.size());
        assertThrows(IllegalArgumentException.class, () -> SlotDigest.read(SEED, reader));
    }

    @Test
    void aLongStringIsHashedInStepsAsItWasWhenTheScanFoundIt() {
        byte[] bytes = Ascii.bytes("abcdefghijk".repeat(272_727));
        Slot slot = Locked.slot(0);
        put(slot, "k", bytes, 1, Entry.NO_EXPIRY);
        SlotDigest digest = new SlotDigest(SEED, 1);
        assertFalse(digest.addNext(slot, Integer.MAX_VALUE));
        put(slot, "k", "other", 2, Entry.NO_EXPIRY);
        assertFalse(digest.addNext(slot, 1000));
        assertFalse(digest.addNext(slot, 1000));
        assertTrue(digest.addNext(slot, 1000));
        assertEquals(0xaad1eb047c519364L, digest.total(), "as in versions that keep the string in one array");
    }
}
