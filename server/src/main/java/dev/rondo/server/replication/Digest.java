package dev.rondo.server.replication;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue;
import dev.rondo.server.types.list.ListValue;
import dev.rondo.server.types.set.SetValue;
import dev.rondo.server.types.stream.StreamConsumer;
import dev.rondo.server.types.stream.StreamGroup;
import dev.rondo.server.types.stream.StreamId;
import dev.rondo.server.types.stream.StreamValue;
import dev.rondo.server.types.zset.SortedSetValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.stream.LongStream;

/**
 * Summarizes the entries of a slot, so that two nodes can compare their copies. The keys are divided into buckets by a
 * hash that is the same on every node. Each bucket has the sum of the hashes of its entries.
 *
 * <ul>
 *   <li>The hash of an entry covers its key, version, expiry and value. The value is included because two sides of a
 *       split may give the same version to different values.
 *   <li>The hashes are added because entries come in any order. A scan may visit an entry twice. With a sum, this makes
 *       equal buckets differ. With an exclusive or, it would make different buckets equal.
 *   <li>The hashes depend on a seed, which is new for each comparison. So a collision can't hide a difference forever.
 * </ul>
 *
 * <p>Confined to one thread.
 */
final class Digest {
    /** Maximum number of buckets. Their sums take 512 KB. */
    static final int MAX_BUCKETS = 1 << 16;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long seed;
    private final long[] sums;
    private final long[] bytes; // approximate size of the entries; not sent

    /** The hashes and sizes of one value's elements. */
    private static final class Sum {
        long hashes;
        long bytes;

        void add(long hash, int size) {
            hashes += hash;
            bytes += size;
        }
    }

    /** Starts without entries. The number of buckets must be a power of two. */
    Digest(long seed, int buckets) {
        this(seed, new long[buckets]);
    }

    private Digest(long seed, long[] sums) {
        this.seed = seed;
        this.sums = sums;
        this.bytes = new long[sums.length];
    }

    /** The number of buckets for a slot with {@code entries} entries. */
    static int buckets(int entries, int bucketEntries) {
        int wanted = Math.min(MAX_BUCKETS, entries / bucketEntries);
        return wanted < 2 ? 1 : Integer.highestOneBit(wanted - 1) << 1;
    }

    /** A new digest without entries that can be compared with this one. */
    Digest like() {
        return new Digest(seed, sums.length);
    }

    int buckets() {
        return sums.length;
    }

    /** The sum of all buckets. */
    long total() {
        return LongStream.of(sums).sum();
    }

    int bucketOf(byte[] key) {
        return bucketOf(seed, key, sums.length);
    }

    /** The bucket of a key in a digest with this seed and this number of buckets. */
    static int bucketOf(long seed, byte[] key, int buckets) {
        return bucket(hash(seed, key, key.length), buckets);
    }

    private static int bucket(long hashOfKey, int buckets) {
        return (int) (hashOfKey >>> 32) & buckets - 1;
    }

    /**
     * Adds an entry of a locked slot. Returns its approximate size in bytes.
     *
     * @param scratch a buffer that is overwritten
     */
    int add(Entry entry, RecordWriter scratch) {
        byte[] key = entry.key();
        long ofKey = hash(seed, key, key.length);
        long hash = mixed(mixed(ofKey ^ entry.version()) ^ entry.expireAtMs());
        Object value = entry.value();
        int length;
        if (value instanceof HashValue || value instanceof SetValue || value instanceof SortedSetValue) {
            Sum sum = new Sum(); // the other node may have the elements in another order or form
            if (value instanceof SortedSetValue sorted) {
                sorted.forEach((member, score) -> {
                    long ofScore = Double.doubleToLongBits(score + 0.0); // the same for 0.0 and -0.0
                    sum.add(hash(mixed(ofKey ^ ofScore), member, member.length), member.length + Double.BYTES);
                    return true;
                });
            } else if (value instanceof HashValue hashValue) {
                hashValue.forEach((field, content) -> sum.add(
                        hash(
                                mixed(hash(ofKey, field, field.length) ^ hashValue.expiryOf(field)),
                                content,
                                content.length),
                        field.length + content.length));
            } else {
                ((SetValue) value).forEach(member -> sum.add(hash(ofKey, member, member.length), member.length));
            }
            length = (int) Math.min(sum.bytes, Integer.MAX_VALUE / 2);
            hash = mixed(hash ^ sum.hashes);
        } else if (value instanceof ListValue list) { // the other node may have split it into other chunks
            ListHash elements = new ListHash(hash);
            list.forEach(0, list.size(), elements);
            length = (int) Math.min(elements.bytes, Integer.MAX_VALUE / 2);
            hash = elements.hash;
        } else if (value instanceof StreamValue stream) { // likewise
            ListHash parts = new ListHash(hash);
            add(stream, parts);
            length = (int) Math.min(parts.bytes, Integer.MAX_VALUE / 2);
            hash = parts.hash;
        } else if (value instanceof Value) {
            scratch.begin(RecordKind.SYNC_ENTRIES).value(value);
            length = scratch.size();
            hash = hash(hash, scratch.array(), length);
        } else if (value instanceof Long) {
            byte[] digits = StringValue.bytes(value); // the other node may store the number as bytes
            length = digits.length;
            hash = hash(hash, digits, length);
        } else {
            length = StringValue.length(value);
            hash = hash(hash, StringValue.array(value), length);
        }
        int size = key.length + length + Long.BYTES;
        int bucket = bucket(ofKey, sums.length);
        sums[bucket] += hash;
        bytes[bucket] += size;
        return size;
    }

    /**
     * Adds a stream, except for the times at which its consumers were last seen. Replicas don't get every update of
     * these times.
     */
    private static void add(StreamValue stream, ListHash parts) {
        stream.forEach(StreamId.MIN, StreamId.MAX, false, entry -> {
            parts.id(entry.id());
            parts.word(entry.fields());
            entry.forEach(parts);
            return true;
        });
        parts.id(stream.lastId());
        parts.id(stream.maxDeletedId());
        parts.word(stream.entriesAdded());
        for (StreamGroup group : stream.groups()) {
            parts.bytes(group.name(), 0, group.name().length);
            parts.id(group.lastId());
            parts.word(group.entriesRead());
            for (StreamConsumer consumer : group.consumers()) {
                parts.bytes(consumer.name(), 0, consumer.name().length);
                consumer.pending().forEach(StreamId.MIN, entry -> {
                    parts.id(entry.id());
                    parts.word(entry.deliveredAtMs());
                    parts.word(entry.deliveries());
                    return true;
                });
            }
        }
    }

    /** A hash over the elements of a list, in their order. */
    private static final class ListHash implements ListValue.Visitor {
        private long hash;
        private long bytes;

        ListHash(long start) {
            hash = start;
        }

        @Override
        public void bytes(byte[] array, int offset, int length) {
            hash = hash(hash, array, offset, length);
            bytes += length;
        }

        @Override
        public void number(long value) {
            byte[] digits = Ascii.decimal(value);
            bytes(digits, 0, digits.length);
        }

        void word(long value) {
            hash = mixed(hash ^ value);
            bytes += Long.BYTES;
        }

        void id(StreamId id) {
            word(id.ms());
            word(id.sequence());
        }
    }

    /** The buckets with different sums in this digest and another one with the same seed and number of buckets. */
    BitSet differences(Digest other) {
        BitSet differing = new BitSet();
        for (int i = 0; i < sums.length; i++) {
            differing.set(i, sums[i] != other.sums[i]);
        }
        return differing;
    }

    /** The approximate size in bytes of the entries in equal buckets. */
    long equalBytes(BitSet differing) {
        long sum = 0;
        for (int i = 0; i < bytes.length; i++) {
            sum += differing.get(i) ? 0 : bytes[i];
        }
        return sum;
    }

    void write(RecordWriter record) {
        record.number(sums.length);
        for (long sum : sums) {
            record.fixed(sum);
        }
    }

    /** Reads what {@link #write} wrote. */
    static Digest read(long seed, RecordReader record) {
        long buckets = record.number();
        if (buckets < 1 || Long.bitCount(buckets) != 1 || buckets > record.remaining() / Long.BYTES) {
            throw new IllegalArgumentException("digest of " + buckets + " buckets");
        }
        long[] sums = new long[(int) buckets];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = record.fixed();
        }
        return new Digest(seed, sums);
    }

    private static long hash(long start, byte[] bytes, int length) {
        return hash(start, bytes, 0, length);
    }

    private static long hash(long start, byte[] bytes, int offset, int length) {
        long hash = mixed(start ^ length);
        int at = offset;
        int end = offset + length;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            hash = mixed(hash ^ (long) LONGS.get(bytes, at));
        }
        long tail = 0;
        for (; at < end; at++) {
            tail = tail << 8 | bytes[at] & 0xff;
        }
        return mixed(hash ^ tail);
    }

    /**
     * Mixes the bits of a word. Different inputs have different outputs, and each input bit affects both halves of the
     * output.
     */
    private static long mixed(long word) {
        long spread = (word ^ word >>> 32) * 0xd6e8feb86659fd93L;
        spread = (spread ^ spread >>> 32) * 0xd6e8feb86659fd93L;
        return spread ^ spread >>> 32;
    }
}
