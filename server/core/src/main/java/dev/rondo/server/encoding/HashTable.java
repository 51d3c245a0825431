package dev.rondo.server.encoding;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A hash table from byte strings to nodes. It resizes a few buckets at a time, so no look-up or change takes time in
 * proportion to its size. The fields of a hash and the members of a set are such nodes. Not
 * thread-safe.
 *
 * <p>{@link #scan} visits every node that is present from start to end at least once, even if nodes are added or
 * removed or the table is resized between calls (the reverse-binary cursor of Redis's SCAN).
 *
 * @param <N> the type of the nodes
 */
public final class HashTable<N extends HashTable.Node<N>> {
    /** An element with a key. It can be in one table at a time. */
    public abstract static class Node<N extends Node<N>> {
        final byte[] bytes;
        final int hash;

        @Nullable N next;

        /** Takes ownership of the array. */
        protected Node(byte[] key) {
            this(key, HashTable.hash(key));
        }

        /** As {@link #Node(byte[])}, if the {@link HashTable#hash} of the key is known. */
        protected Node(byte[] key, int hash) {
            this.bytes = key;
            this.hash = hash;
        }

        /** The key, which must not be changed. */
        public final byte[] key() {
            return bytes;
        }

        /** The {@link HashTable#hash} of the key. */
        public final int hash() {
            return hash;
        }
    }

    private static final int FIRST_BUCKETS = 4;
    /**
     * A table of up to this many buckets grows when it is half full. The larger array takes at most one more cache
     * line, and each collision that it avoids saves a cache miss.
     */
    private static final int MAX_HALF_FILLED_BUCKETS = 16;

    /** A table shrinks to half when it has more than this many buckets for each node. */
    private static final int SHRINK_RATIO = 8;

    private static final int GROWING_BUCKETS_PER_STEP = 4;
    /**
     * A step moves about as many nodes as during growth. With fewer buckets, the nodes could run out before the move
     * ends. The table would then stay huge, and {@link #random} would search it for a long time.
     */
    private static final int SHRINKING_BUCKETS_PER_STEP = GROWING_BUCKETS_PER_STEP * SHRINK_RATIO;
    /**
     * A table of up to this many buckets is resized at once. Otherwise it could keep two arrays for ever, and search
     * both.
     */
    private static final int BUCKETS_MOVED_AT_ONCE = 64;
    /**
     * Number of places in a chain from which {@link #random} draws. A sparse table, with at least {@link #SPARSE}
     * buckets per node, uses {@link #SPARSE_PLACES} instead. Both numbers are powers of two.
     */
    private static final int PLACES = 4;

    private static final int SPARSE_PLACES = 2;
    private static final int SPARSE = 4;
    private static final Node<?>[] NO_BUCKETS = {};

    private @Nullable N[] buckets = noBuckets();
    private @Nullable N[] old = buckets; // while resizing: the table that is being emptied into buckets
    private int oldNext; // the first bucket of old that may hold nodes
    private int size;

    @SuppressWarnings({"unchecked", "rawtypes"}) // the arrays are private and hold only added nodes
    private @Nullable N[] newBuckets(int length) {
        return (N[]) new Node[length];
    }

    @SuppressWarnings("unchecked") // the array is empty
    private @Nullable N[] noBuckets() {
        return (N[]) NO_BUCKETS;
    }

    /** The number of nodes. Without the lock that guards the table, the result may be outdated. */
    public int size() {
        return size;
    }

    /** The hash that tables use for a key. */
    public static int hash(byte[] key) {
        return SeededHash.of(key);
    }

    public @Nullable N find(byte[] key) {
        return size == 0 ? null : find(key, hash(key));
    }

    /** As {@link #find(byte[])}, if the {@link #hash} of the key is known. */
    public @Nullable N find(byte[] key, int hash) {
        if (buckets.length == 0) {
            return null;
        }
        N found = in(buckets[hash & buckets.length - 1], key, hash);
        return found != null || old.length == 0 ? found : in(old[hash & old.length - 1], key, hash);
    }

    private @Nullable N in(@Nullable N first, byte[] key, int hash) {
        for (N node = first; node != null; node = node.next) {
            if (node.hash == hash && Arrays.equals(node.bytes, key)) {
                return node;
            }
        }
        return null;
    }

    /** Adds a node. Its key must not be present. */
    public void add(N node) {
        if (old.length != 0) {
            moveSome();
        } else if (size >= capacity()) {
            startResize(buckets.length == 0 ? FIRST_BUCKETS : 2 * buckets.length);
        }
        link(node);
        size++;
    }

    /** The number of nodes at which the table grows. */
    private int capacity() {
        return buckets.length <= MAX_HALF_FILLED_BUCKETS ? buckets.length / 2 : buckets.length;
    }

    private void link(N node) {
        int index = node.hash & buckets.length - 1;
        node.next = buckets[index];
        buckets[index] = node;
    }

    /** Removes and returns the node of the key; null if there is none. */
    public @Nullable N remove(byte[] key) {
        return size == 0 ? null : remove(key, hash(key));
    }

    /** As {@link #remove(byte[])}, if the {@link #hash} of the key is known. */
    public @Nullable N remove(byte[] key, int hash) {
        if (buckets.length == 0) {
            return null;
        }
        if (old.length != 0) {
            moveSome();
        }
        N removed = unlink(buckets, key, hash);
        if (removed == null && old.length != 0) {
            removed = unlink(old, key, hash);
        }
        if (removed != null) {
            size--;
            if (size == 0) {
                clear();
            } else if (old.length == 0 && buckets.length > FIRST_BUCKETS && size < buckets.length / SHRINK_RATIO) {
                startResize(buckets.length / 2);
            }
        }
        return removed;
    }

    private @Nullable N unlink(@Nullable N[] table, byte[] key, int hash) {
        int index = hash & table.length - 1;
        N previous = null;
        for (N node = table[index]; node != null; node = node.next) {
            if (node.hash == hash && Arrays.equals(node.bytes, key)) {
                if (previous == null) {
                    table[index] = node.next;
                } else {
                    previous.next = node.next;
                }
                node.next = null;
                return node;
            }
            previous = node;
        }
        return null;
    }

    public void clear() {
        buckets = noBuckets();
        old = buckets;
        oldNext = 0;
        size = 0;
    }

    private void startResize(int newLength) {
        old = buckets;
        oldNext = 0;
        buckets = newBuckets(newLength);
        while (old.length != 0 && old.length <= BUCKETS_MOVED_AT_ONCE) {
            moveSome();
        }
    }

    /** Moves a few buckets to the new array. */
    private void moveSome() {
        int step = old.length > buckets.length ? SHRINKING_BUCKETS_PER_STEP : GROWING_BUCKETS_PER_STEP;
        int end = Math.min(old.length, oldNext + step);
        for (; oldNext < end; oldNext++) {
            N node = old[oldNext];
            old[oldNext] = null;
            while (node != null) {
                N next = node.next;
                link(node);
                node = next;
            }
        }
        if (oldNext == old.length) {
            old = noBuckets();
            oldNext = 0;
        }
    }

    /**
     * Visits the nodes of one bucket position and returns the next cursor; 0 at the end. The visitor must not change
     * the table.
     */
    public long scan(long cursor, Consumer<N> visitor) {
        if (size == 0) {
            return 0;
        }
        if (old.length == 0) {
            visit(buckets[(int) cursor & buckets.length - 1], visitor);
            return nextCursor(cursor, buckets.length - 1);
        }
        boolean growing = buckets.length > old.length;
        @Nullable N[] small = growing ? old : buckets;
        @Nullable N[] large = growing ? buckets : old;
        visit(small[(int) cursor & small.length - 1], visitor);
        long next = cursor;
        do { // all buckets of the large table that correspond to this one of the small table
            visit(large[(int) next & large.length - 1], visitor);
            next = nextCursor(next, large.length - 1);
        } while ((next & (small.length - 1 ^ large.length - 1)) != 0);
        return next;
    }

    private void visit(@Nullable N first, Consumer<N> visitor) {
        for (N node = first; node != null; ) {
            N next = node.next;
            visitor.accept(node);
            node = next;
        }
    }

    /**
     * Whether a scan that has returned this cursor has passed the keys with this hash. A scan visits hashes in the
     * order of their reversed bits, at any size of the table. Always false for the cursor 0.
     */
    public static boolean hasPassed(long cursor, int hash) {
        return Integer.compareUnsigned(Integer.reverse(hash), Integer.reverse((int) cursor)) < 0;
    }

    /** Increments the masked bits of the cursor from the highest bit down. */
    public static long nextCursor(long cursor, int tableMask) {
        int highestZero = Integer.highestOneBit(~(int) cursor & tableMask);
        return highestZero == 0 ? 0 : cursor & highestZero - 1 | highestZero;
    }

    /** Visits all nodes. The visitor must not change the table. */
    public void forEach(Consumer<N> visitor) {
        for (N first : buckets) {
            visit(first, visitor);
        }
        for (N first : old) {
            visit(first, visitor);
        }
    }

    /**
     * A random node; null if the table is empty. Draws a bucket and a place in its chain until there is a node.
     *
     * <p>All nodes are equally likely, except in chains with more nodes than places. There, the last nodes share one
     * place. A sparse table has short chains, so it uses fewer places, and finds a node after fewer draws.
     */
    public @Nullable N random(RandomGenerator random) {
        if (size == 0) {
            return null;
        }
        int lengths = buckets.length + old.length;
        int indexMask = old.length == 0 ? lengths - 1 : Integer.highestOneBit(lengths) * 2 - 1;
        int lastPlace = size <= lengths / SPARSE ? SPARSE_PLACES - 1 : PLACES - 1;
        while (true) {
            long drawn = random.nextLong();
            int index = (int) drawn & indexMask;
            int place = (int) (drawn >>> Integer.SIZE) & lastPlace;
            if (index < lengths) {
                N found = in(index < buckets.length ? buckets[index] : old[index - buckets.length], place);
                if (found != null) {
                    return place == lastPlace ? anyFrom(found, random) : found;
                }
            }
        }
    }

    /** The node at a place of a chain; null if the chain is shorter. */
    private @Nullable N in(@Nullable N first, int place) {
        N node = first;
        for (int i = 0; i < place && node != null; i++) {
            node = node.next;
        }
        return node;
    }

    /** A random node of the rest of a chain. */
    private N anyFrom(N first, RandomGenerator random) {
        N chosen = first;
        int met = 1;
        for (N node = first.next; node != null; node = node.next) {
            if (random.nextInt(++met) == 0) {
                chosen = node;
            }
        }
        return chosen;
    }
}
