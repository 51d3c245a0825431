package dev.rondo.server.keyspace;

/**
 * Remembers the keys that S3-FIFO has lately evicted from its small queue, in two bytes each. Such a key enters the
 * main queue if it returns. Each bucket is a FIFO queue of four fingerprints.
 *
 * <p>Any thread may use it. It takes no lock, because a lost or wrong fingerprint only puts one key in the other queue.
 */
public final class GhostQueue {
    private static final int PER_BUCKET = Long.SIZE / Character.SIZE;
    /** 16 MB. An event loop allocates the table while memory is full. */
    private static final int MAX_BUCKETS = 1 << 21;

    private static final long[] EMPTY = {};

    private volatile long[] buckets = EMPTY;

    /** Makes room for about so many keys. Forgets all keys if the present size is off by a factor of two. */
    public void fit(long keys) {
        int wanted = (int) Math.min(MAX_BUCKETS, keys / PER_BUCKET + 1);
        int present = buckets.length;
        if (wanted > 2 * present || present > 2 * wanted) {
            buckets = new long[wanted];
        }
    }

    /** Remembers the key with this {@link Entry#hash}. */
    public void add(int hash) {
        long[] table = buckets;
        if (table.length > 0) {
            int index = indexOf(hash, table);
            table[index] = table[index] << Character.SIZE | fingerprint(hash);
        }
    }

    boolean contains(int hash) {
        long[] table = buckets;
        for (long rest = table.length == 0 ? 0 : table[indexOf(hash, table)]; rest != 0; rest >>>= Character.SIZE) {
            if ((char) rest == fingerprint(hash)) {
                return true;
            }
        }
        return false;
    }

    void clear() {
        buckets = EMPTY;
    }

    public long sizeBytes() {
        return (long) buckets.length * Long.BYTES;
    }

    private static int indexOf(int hash, long[] table) {
        return (int) (Integer.toUnsignedLong(hash) * table.length >>> Integer.SIZE);
    }

    private static int fingerprint(int hash) {
        return Math.max(1, (char) hash);
    }
}
