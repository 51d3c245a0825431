package dev.rondo.server.keyspace;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.slab.Slabs;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The hash table of a slot. It has the handles of records, in arrays that the collector need not read. Not thread-safe.
 *
 * <p>The table consists of {@link Segments}; most slots need only one. It grows by splitting one segment and shrinks by
 * merging two, so no change moves more than about a thousand handles (Litwin, "Linear Hashing", VLDB 1980). The lowest
 * bits of a hash choose the segment. Their number is the <em>depth</em> of the segment. The next bits are the
 * <em>tag</em>, which chooses the place in the segment. So {@link #scan} has the cursor of {@link HashTable#scan}.
 */
final class HandleTable {
    /** What a key takes on average: a segment is about half full. */
    static final int BYTES_PER_KEY = 2 * Long.BYTES;

    /** The table gets one more segment above this average of keys, and loses one below half of it. */
    private static final int KEYS_PER_SEGMENT = 512;

    private static final long[][] NO_SEGMENTS = {};

    private final Slabs slabs;
    private long[] first = Segments.EMPTY; // not in the array, which would cost a cache miss
    private long[][] others = NO_SEGMENTS; // by their numbers, from 1 on
    private int segments = 1;
    private int maxPlaces; // no segment has more
    private int size;

    HandleTable(Slabs slabs) {
        this.slabs = slabs;
    }

    /** The number of handles. Without the lock that guards the table, the result may be outdated. */
    int size() {
        return size;
    }

    // ---- segments ----

    /** The depth of the segment for a hash, or of the segment with this number. */
    private int depthOf(int hash) {
        if (segments == 1) {
            return 0;
        }
        int half = Integer.highestOneBit(segments);
        boolean isSplit = (hash & half - 1) < segments - half;
        return Integer.numberOfTrailingZeros(half) + (isSplit ? 1 : 0);
    }

    private static int numberOf(int hash, int depth) {
        return hash & (1 << depth) - 1;
    }

    private long[] segment(int number) {
        return number == 0 ? first : others[number];
    }

    private void setSegment(int number, long[] segment) {
        if (number == 0) {
            first = segment;
        } else {
            others[number] = segment;
        }
        maxPlaces = Math.max(segments == 1 ? 0 : maxPlaces, Segments.places(segment));
    }

    // ---- searching ----

    /** The entry of a key; null if there is none. */
    @Nullable Entry find(byte[] key, int hash, Records records) {
        int depth = depthOf(hash);
        long[] segment = segment(numberOf(hash, depth));
        int tag = hash >>> depth;
        for (int place = Segments.seek(segment, tag, tag);
                place != Segments.NOWHERE;
                place = Segments.seek(segment, tag, place + 1)) {
            Entry entry = records.view(Segments.handleAt(segment, place));
            if (entry.hasKey(key)) {
                return entry;
            }
        }
        return null;
    }

    boolean contains(int hash, long handle) {
        int depth = depthOf(hash);
        return Segments.placeOf(segment(numberOf(hash, depth)), hash >>> depth, handle) != Segments.NOWHERE;
    }

    /** Reads the length that {@link #loadPlace} needs in most tables. Requires no lock. */
    int loadFirstSegment() {
        return first.length;
    }

    /** Reads the place at which a search begins. The result has no meaning. Requires no lock. */
    int loadPlace(int hash) {
        int depth = depthOf(hash);
        return (int) Segments.handleAt(peekSegment(numberOf(hash, depth)), hash >>> depth);
    }

    /** The handle that {@link #find} probably reads, or {@link Slabs#NONE}. Requires no lock, so it may be stale. */
    long peek(int hash) {
        int depth = depthOf(hash);
        long[] segment = peekSegment(numberOf(hash, depth));
        int place = Segments.seek(segment, hash >>> depth, hash >>> depth);
        return place == Segments.NOWHERE ? Slabs.NONE : Segments.handleAt(segment, place);
    }

    private long[] peekSegment(int number) {
        if (number == 0) {
            return first;
        }
        long[][] present = others;
        long[] segment = number < present.length ? present[number] : null;
        return segment == null ? Segments.EMPTY : segment;
    }

    // ---- changing ----

    /** Gives an empty table room for this many handles, as far as one segment goes. They may never come. */
    void expect(long handles) {
        if (size == 0) {
            setSegment(0, Segments.withRoomFor((int) Math.min(handles, KEYS_PER_SEGMENT)));
        }
    }

    /** Makes sure that the next {@link #add} with this hash needs no memory. */
    void makeRoom(int hash) {
        if (size / KEYS_PER_SEGMENT >= segments) {
            split();
        }
        int number = numberOf(hash, depthOf(hash));
        long[] segment = segment(number);
        if (Segments.isFull(segment)) {
            setSegment(number, Segments.resized(segment));
        }
    }

    /** Adds a handle after {@link #makeRoom}. */
    void add(int hash, long handle) {
        int depth = depthOf(hash);
        Segments.add(segment(numberOf(hash, depth)), hash >>> depth, handle);
        size++;
    }

    /** Replaces a handle that is present. A visitor may do this. */
    void replace(int hash, long handle, long newHandle) {
        int depth = depthOf(hash);
        Segments.replace(segment(numberOf(hash, depth)), hash >>> depth, handle, newHandle);
    }

    /** Removes a handle that is present. Never fails for lack of memory. */
    void remove(int hash, long handle) {
        int depth = depthOf(hash);
        int number = numberOf(hash, depth);
        long[] segment = segment(number);
        Segments.remove(segment, hash >>> depth, handle);
        size--;
        try {
            if (size < (segments - 1) * (KEYS_PER_SEGMENT / 2)) {
                merge();
            } else if (Segments.isSparse(segment)) {
                setSegment(number, Segments.resized(segment));
            }
        } catch (OutOfMemoryError _) {
            // The table is valid as it is, and the next removal tries again.
        }
    }

    private void split() {
        int number = segments - Integer.highestOneBit(segments);
        int depth = depthOf(number);
        long[] both = segment(number);
        int odd = Segments.countOddTags(both);
        long[] low = Segments.withRoomFor(Segments.size(both) - odd);
        long[] high = Segments.withRoomFor(odd);
        Segments.forEach(both, handle -> {
            int tag = hashOf(handle) >>> depth;
            Segments.add((tag & 1) == 0 ? low : high, tag >>> 1, handle);
        });
        if (segments >= others.length) {
            others = Arrays.copyOf(others, 2 * segments);
        }
        setSegment(number, low);
        setSegment(segments++, high);
    }

    private void merge() {
        int last = segments - 1;
        int number = last - Integer.highestOneBit(last);
        int depth = depthOf(last) - 1;
        long[] both = Segments.withRoomFor(Segments.size(segment(number)) + Segments.size(segment(last)));
        LongConsumer take = handle -> Segments.add(both, hashOf(handle) >>> depth, handle);
        Segments.forEach(segment(number), take);
        Segments.forEach(segment(last), take);
        setSegment(last, Segments.EMPTY);
        segments--;
        setSegment(number, both);
        if (segments == 1) {
            others = NO_SEGMENTS;
        }
    }

    private int hashOf(long handle) {
        return RecordLayout.hash(slabs.array(handle), Slabs.offset(handle));
    }

    // ---- visiting: a visitor must not add or remove ----

    /** Visits the handles that belong to one place, and returns the next cursor; 0 at the end. Reads no record. */
    long scan(long cursor, LongConsumer visitor) {
        if (size == 0) {
            return 0;
        }
        int depth = depthOf((int) cursor);
        long[] segment = segment(numberOf((int) cursor, depth));
        Segments.forEachWithHome(segment, (int) cursor >>> depth, visitor);
        return HashTable.nextCursor(cursor, (Segments.places(segment) << depth) - 1);
    }

    /** Visits one of several parts of about equal size. They cover all handles unless the table changes in between. */
    void forEachInPart(int part, int parts, LongConsumer visitor) {
        long from = (long) segments * part; // a segment has the length "parts" on this scale
        long to = from + segments;
        for (long start = from - from % parts; start < to; start += parts) {
            long[] segment = segment((int) (start / parts));
            int places = Segments.places(segment);
            Segments.forEach(
                    segment,
                    (int) (Math.max(from - start, 0) * places / parts),
                    (int) (Math.min(to - start, parts) * places / parts),
                    visitor);
        }
    }

    /** A random handle of a table that is not empty. Draws places until one has a handle, so all are equally likely. */
    long random(RandomGenerator random) {
        while (true) {
            long[] segment = segments == 1 ? first : segment(random.nextInt(segments));
            int place = random.nextInt(maxPlaces);
            if (place < Segments.places(segment) && Segments.handleAt(segment, place) != Slabs.NONE) {
                return Segments.handleAt(segment, place);
            }
        }
    }
}
