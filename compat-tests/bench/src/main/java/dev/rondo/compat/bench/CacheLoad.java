package dev.rondo.compat.bench;

import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A cache in front of a database. Keys follow Zipf's law, and a read that misses stores the value. */
final class CacheLoad implements Load {
    /** What happens besides these reads. */
    enum Kind {
        /** One write for nine reads. Values have 100 bytes to 100 KB. */
        MIXED,
        /** Nothing. Values have 1 KB. */
        ZIPF,
        /** Like {@link #ZIPF}, but a scan regularly reads as many new keys as the cache holds. */
        SCAN
    }

    /** All values together are this many times as large as the cache. */
    private static final int DATA_PER_MEMORY = 4;
    /** A scan is the last of this many parts of a period. */
    private static final int PARTS = 5;
    /** Of 20 keys, 14 have 100 bytes to 1 KB, five have up to 10 KB, and one has up to 100 KB. */
    private static final int[] MIXED_SIZES =
            IntStream.range(0, 1000).map(CacheLoad::mixedSize).toArray();

    private final SplittableRandom random = new SplittableRandom(1);
    private final Kind kind;
    private final int[] sizes;
    private final long capacityKeys;
    private final Zipf keys;
    private long steps;
    private long reads; // without those of scans, like hits
    private long hits;

    CacheLoad(Kind kind, long memoryBytes) {
        this.kind = kind;
        sizes = kind == Kind.MIXED ? MIXED_SIZES : new int[] {1000};
        capacityKeys = memoryBytes * sizes.length / IntStream.of(sizes).sum();
        keys = new Zipf(DATA_PER_MEMORY * capacityKeys);
    }

    private static int mixedSize(int index) {
        int place = index % 20;
        int leastBytes = place < 14 ? 100 : place < 19 ? 1000 : 10_000;
        return (int) (leastBytes * Math.pow(10, index * 619 % 1000 / 1000.0)); // the prime spreads the sizes
    }

    /** The work so far, in periods. A period has five reads or writes for each key that fits, and at most one scan. */
    double periods() {
        return (double) steps / (PARTS * capacityKeys);
    }

    /** The cache is full, and has replaced a quarter of its keys. */
    @Override
    public boolean isFilled() {
        return reads - hits > capacityKeys + capacityKeys / 4;
    }

    @Override
    public Hits hits() {
        return new Hits(hits, reads);
    }

    @Override
    public User newUser() {
        return new CacheUser();
    }

    private final class CacheUser implements User {
        private long key; // negative in a scan
        private boolean isReading;

        @Override
        public Request next(Answer last) {
            if (isReading) {
                reads += key > 0 ? 1 : 0;
                if (last.isNull()) {
                    return write();
                }
                if (last.size() != valueBytes()) {
                    throw new IllegalStateException("item:" + key + " has a value of another size");
                }
                hits += key > 0 ? 1 : 0;
            }
            steps++;
            boolean isScan = kind == Kind.SCAN && steps / capacityKeys % PARTS == PARTS - 1;
            key = isScan ? -steps : keys.next(random);
            if (kind == Kind.MIXED && steps % 10 == 0) {
                return write();
            }
            isReading = true;
            return Request.of("GET", "item:" + key);
        }

        private Request write() {
            isReading = false;
            return Request.of("SET", "item:" + key).withValue(valueBytes());
        }

        private int valueBytes() {
            return sizes[Math.floorMod(key, sizes.length)];
        }
    }
}
