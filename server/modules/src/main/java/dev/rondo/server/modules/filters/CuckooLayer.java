package dev.rondo.server.modules.filters;

/**
 * A Cuckoo filter of fixed size. Each cell has a fingerprint from 1 to 255, or is empty. An item has two buckets. The
 * low bits of its hash select one. The other follows from that one and the fingerprint, and the other way round.
 */
final class CuckooLayer {
    static final int EMPTY = 0;

    private static final int FINGERPRINT_FACTOR = 0x5bd1e995;

    private final Table table;
    private final int bucketSize;
    private final int mask;

    CuckooLayer(Table table, int bucketSize) {
        this.table = table;
        this.bucketSize = bucketSize;
        this.mask = table.length() / bucketSize - 1;
    }

    Table table() {
        return table;
    }

    private static int other(int bucket, int fingerprint) {
        return bucket ^ fingerprint * FINGERPRINT_FACTOR;
    }

    private int firstCell(int bucket) {
        return (bucket & mask) * bucketSize;
    }

    int count(int bucket, int fingerprint) {
        return countIn(bucket, fingerprint) + countIn(other(bucket, fingerprint), fingerprint);
    }

    private int countIn(int bucket, int fingerprint) {
        int count = 0;
        for (int cell = firstCell(bucket), end = cell + bucketSize; cell < end; cell++) {
            count += table.get(cell) == fingerprint ? 1 : 0;
        }
        return count;
    }

    /** Uses an empty cell in one of the two buckets, if there is one. */
    boolean offer(int bucket, int fingerprint) {
        return replace(bucket, EMPTY, fingerprint) || replace(other(bucket, fingerprint), EMPTY, fingerprint);
    }

    boolean remove(int bucket, int fingerprint) {
        return replace(bucket, fingerprint, EMPTY) || replace(other(bucket, fingerprint), fingerprint, EMPTY);
    }

    private boolean replace(int bucket, int old, int replacement) {
        for (int cell = firstCell(bucket), end = cell + bucketSize; cell < end; cell++) {
            if (table.get(cell) == old) {
                table.set(cell, replacement);
                return true;
            }
        }
        return false;
    }

    /**
     * Makes room in a full bucket: one of its fingerprints moves to its other bucket, and so on. The victims are chosen
     * in turn, not at random. A failure leaves the layer as it was.
     */
    boolean displace(int fullBucket, int fingerprint, int maxMoves) {
        int[] path = new int[maxMoves];
        int bucket = fullBucket;
        int homeless = fingerprint;
        for (int move = 0; move < maxMoves; move++) {
            path[move] = firstCell(bucket) + move % bucketSize;
            homeless = exchange(path[move], homeless);
            bucket = other(bucket, homeless);
            if (replace(bucket, EMPTY, homeless)) {
                return true;
            }
        }
        for (int move = maxMoves - 1; move >= 0; move--) {
            homeless = exchange(path[move], homeless);
        }
        return false;
    }

    private int exchange(int cell, int fingerprint) {
        int old = table.get(cell);
        table.set(cell, fingerprint);
        return old;
    }
}
