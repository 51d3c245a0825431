package dev.rondo.server.replication.digest;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.stream.LongStream;

/**
 * Summarizes the entries of a slot, so that two nodes can compare their replicas. The keys are divided into buckets by
 * a hash that is the same on every node. Each bucket has the sum of the hashes of its entries.
 *
 * <ul>
 *   <li>The hash of an entry covers its key, version, expiry, type and value. The value is included because two sides
 *       of a split may give the same version to different values.
 *   <li>The hashes are added because entries come in any order. A scan may visit an entry twice. With a sum, this makes
 *       equal buckets differ. With an exclusive or, it would make different buckets equal.
 *   <li>The hashes depend on a seed, which is new for each comparison. So a collision can't hide a difference forever.
 * </ul>
 *
 * <p>Confined to one thread.
 */
public final class SlotDigest {
    /** Maximum number of buckets. Their sums take 512 KB. */
    static final int MAX_BUCKETS = 1 << 16;

    /** A bucket of large entries has about this size. Its sum then takes less than a hundredth of that. */
    private static final int BUCKET_BYTES = 2048;
    /** With so many buckets for each entry, most entries are alone in theirs. */
    private static final int MAX_BUCKETS_PER_ENTRY = 16;

    /** Hashing so many bytes takes about half a millisecond. */
    private static final int MAX_LOCKED_STRING_BYTES = 1 << 20;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long seed;
    private final long[] sums;
    private final long[] bytes; // approximate size of the entries; not sent
    private final Queue<Postponed> postponed = new ArrayDeque<>(0);
    private long cursor;
    private boolean isScanned;

    /** A string that is too long to be hashed under one hold of the lock. */
    private record Postponed(int bucket, StringHash hash) {}

    /** Starts without entries. The number of buckets must be a power of two. */
    public SlotDigest(long seed, int buckets) {
        this(seed, new long[buckets]);
    }

    private SlotDigest(long seed, long[] sums) {
        this.seed = seed;
        this.sums = sums;
        this.bytes = new long[sums.length];
    }

    /**
     * The number of buckets for a slot with {@code entries} entries of {@code bytes} in all. Large entries get more
     * buckets, because a changed key brings all others of its bucket along.
     */
    public static int buckets(int entries, long bytes, int bucketEntries) {
        long bySize = Math.min(bytes / BUCKET_BYTES, (long) entries * MAX_BUCKETS_PER_ENTRY);
        int wanted = (int) Math.min(MAX_BUCKETS, Math.max(entries / bucketEntries, bySize));
        return wanted < 2 ? 1 : Integer.highestOneBit(wanted - 1) << 1;
    }

    /** A new digest without entries that can be compared with this one. */
    SlotDigest like() {
        return new SlotDigest(seed, sums.length);
    }

    public int buckets() {
        return sums.length;
    }

    /** The sum of all buckets. First hashes the long strings that {@link #add} has left, which needs no lock. */
    public long total() {
        while (!postponed.isEmpty()) {
            hashPostponed(Integer.MAX_VALUE);
        }
        return LongStream.of(sums).sum();
    }

    int bucketOf(byte[] key) {
        return bucketOf(seed, key, sums.length);
    }

    /** The bucket of a key in a digest with this seed and this number of buckets. */
    public static int bucketOf(long seed, byte[] key, int buckets) {
        return bucket(hash(seed, key, key.length), buckets);
    }

    private static int bucket(long hashOfKey, int buckets) {
        return (int) (hashOfKey >>> 32) & buckets - 1;
    }

    /** Adds about {@code maxBytes} more of a locked slot. Returns true when the digest has all of it. */
    public boolean addNext(Slot slot, int maxBytes) {
        if (!postponed.isEmpty()) {
            hashPostponed(Math.max(maxBytes, MAX_LOCKED_STRING_BYTES));
        } else if (!isScanned) {
            cursor = new ChunkedScan(maxBytes).scan(slot, cursor, this::add);
            isScanned = cursor == 0;
        }
        return isScanned && postponed.isEmpty();
    }

    private void hashPostponed(int maxBytes) {
        Postponed first = postponed.element();
        if (first.hash.addNext(maxBytes)) {
            sums[first.bucket] += mixed(first.hash.result());
            postponed.remove();
        }
    }

    /** Adds an entry of a locked slot, but postpones a long string. Returns the approximate size in bytes. */
    public int add(Entry entry) {
        byte[] key = entry.key();
        long ofKey = hash(seed, key, key.length);
        long hash = mixed(mixed(ofKey ^ entry.version()) ^ entry.expireAtMs());
        Object value = entry.value();
        ValueHash content = new ValueHash(mixed(hash ^ entry.type().redisName().hashCode()));
        int bucket = bucket(ofKey, sums.length);
        if (value instanceof ChunkedString string && string.length() > MAX_LOCKED_STRING_BYTES) {
            postponed.add(new Postponed(bucket, new StringHash(content.sequence, string.share())));
            content.bytes = string.length();
        } else {
            DataType.of(value).digest(value, content);
            sums[bucket] += mixed(content.sequence ^ content.sum);
        }
        int size = (int) Math.min(key.length + content.bytes + Long.BYTES, Integer.MAX_VALUE / 2);
        bytes[bucket] += size;
        return size;
    }

    /** The hash of a value with its type and metadata, such as consumer groups. It does not depend on the encoding. */
    public static long hashOf(Object value) {
        ValueHash content = new ValueHash(DataType.of(value).redisName().hashCode());
        DataType.of(value).digest(value, content);
        return mixed(content.sequence ^ content.sum);
    }

    /** Computes {@link #hash} run by run. All runs of a string but the last consist of whole words. */
    private static final class StringHash {
        private final StringBytes string;
        private long hash;
        private long tail;
        private int position;

        StringHash(long start, StringBytes string) {
            this.string = string;
            this.hash = mixed(start ^ string.length());
        }

        /** Adds about so many bytes. Returns true after the last ones. */
        boolean addNext(int maxBytes) {
            long end = Math.min(string.length(), (long) position + maxBytes);
            while (position < end) {
                int count = string.runAt(position, string.length());
                hash = withWords(hash, string.arrayAt(position), string.offsetAt(position), count);
                tail = tail(string.arrayAt(position), string.offsetAt(position), count);
                position += count;
            }
            return position == string.length();
        }

        long result() {
            return mixed(hash ^ tail);
        }
    }

    /** The hash and the size of one value. */
    private static final class ValueHash implements ValueDigest {
        private final long seed;
        private long sequence;
        private long sum; // of the parts without an order
        private long bytes;

        ValueHash(long seed) {
            this.seed = seed;
            this.sequence = seed;
        }

        @Override
        public boolean includesMetadata() {
            return true;
        }

        @Override
        public void bytes(byte[] array, int offset, int length) {
            sequence = hash(sequence, array, offset, length);
            bytes += length;
        }

        @Override
        public void string(StringBytes string) {
            StringHash hash = new StringHash(sequence, string);
            hash.addNext(Integer.MAX_VALUE);
            sequence = hash.result();
            bytes += string.length();
        }

        @Override
        public void unordered(byte[] member) {
            sum += hash(seed, member, member.length);
            bytes += member.length;
        }

        @Override
        public void unordered(byte[] name, byte[] value) {
            sum += hash(hash(seed, name, name.length), value, value.length);
            bytes += (long) name.length + value.length;
        }

        @Override
        public void unordered(byte[] name, double value) {
            long bits = Double.doubleToLongBits(value + 0.0); // the same for 0.0 and -0.0
            sum += hash(mixed(seed ^ bits), name, name.length);
            bytes += (long) name.length + Double.BYTES;
        }
    }

    /** The buckets with different sums in this digest and another one with the same seed and number of buckets. */
    BitSet differences(SlotDigest other) {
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

    public void write(RecordWriter record) {
        record.number(sums.length);
        for (long sum : sums) {
            record.fixed(sum);
        }
    }

    /** Reads what {@link #write} wrote. */
    public static SlotDigest read(long seed, RecordReader record) {
        long buckets = record.number();
        if (buckets < 1 || Long.bitCount(buckets) != 1 || buckets > record.remaining() / Long.BYTES) {
            throw new IllegalArgumentException("digest of " + buckets + " buckets");
        }
        long[] sums = new long[(int) buckets];
        for (int i = 0; i < sums.length; i++) {
            sums[i] = record.fixed();
        }
        return new SlotDigest(seed, sums);
    }

    private static long hash(long start, byte[] bytes, int length) {
        return hash(start, bytes, 0, length);
    }

    private static long hash(long start, byte[] bytes, int offset, int length) {
        return mixed(withWords(mixed(start ^ length), bytes, offset, length) ^ tail(bytes, offset, length));
    }

    /** Mixes all whole words into a hash. */
    private static long withWords(long start, byte[] bytes, int offset, int length) {
        long hash = start;
        for (int at = offset; at + Long.BYTES <= offset + length; at += Long.BYTES) {
            hash = mixed(hash ^ (long) LONGS.get(bytes, at));
        }
        return hash;
    }

    /** The bytes after the last whole word. */
    private static long tail(byte[] bytes, int offset, int length) {
        long tail = 0;
        for (int at = offset + length - length % Long.BYTES; at < offset + length; at++) {
            tail = tail << 8 | bytes[at] & 0xff;
        }
        return tail;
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
