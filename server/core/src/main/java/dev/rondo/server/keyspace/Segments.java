package dev.rondo.server.keyspace;

import dev.rondo.server.slab.Slabs;
import java.util.function.LongConsumer;

/**
 * The parts of a {@link HandleTable}: small hash tables with linear probing. A segment is a bare array, because an
 * object around it would cost a cache miss. Its first element counts the handles. Each other element is a place with a
 * handle and the low bits of its tag, or with 0. So a search rarely reads a record of another key.
 *
 * <p>Places count modulo their number, which is a power of two. The <em>home</em> of a handle is the place with the
 * number of its tag. No place between the home and the handle is free.
 */
final class Segments {
    static final int NOWHERE = -1;

    /** Has no room, so it never changes. */
    static final long[] EMPTY = new long[2];

    private static final int MIN_PLACES = 4;
    /** A segment shrinks when it has more than this many places for each handle. */
    private static final int SHRINK_RATIO = 8;

    private static final long HANDLE_MASK = (1L << Slabs.HANDLE_BITS) - 1;

    private Segments() {}

    static long[] withRoomFor(int handles) {
        int places = MIN_PLACES;
        while (capacity(places) < handles) {
            places *= 2;
        }
        return new long[1 + places];
    }

    /** A copy of the smallest size that has room for one more handle. */
    static long[] resized(long[] segment) {
        long[] copy = withRoomFor(size(segment) + 1);
        for (int place = 0; place < places(segment); place++) {
            long word = wordAt(segment, place);
            if (word != 0) {
                add(copy, tagOf(word), word & HANDLE_MASK);
            }
        }
        return copy;
    }

    private static int capacity(int places) {
        return places / 4 * 3;
    }

    static int places(long[] segment) {
        return segment.length - 1;
    }

    static int size(long[] segment) {
        return (int) segment[0];
    }

    static boolean isFull(long[] segment) {
        return size(segment) == capacity(places(segment));
    }

    static boolean isSparse(long[] segment) {
        return size(segment) < places(segment) / SHRINK_RATIO;
    }

    private static int wrap(long[] segment, int place) {
        return place & places(segment) - 1;
    }

    private static long wordAt(long[] segment, int place) {
        return segment[1 + wrap(segment, place)];
    }

    private static void setWord(long[] segment, int place, long word) {
        segment[1 + wrap(segment, place)] = word;
    }

    private static long word(int tag, long handle) {
        return (long) tag << Slabs.HANDLE_BITS | handle;
    }

    private static int tagOf(long word) {
        return (int) (word >>> Slabs.HANDLE_BITS);
    }

    /** The handle at a place; {@link Slabs#NONE} if the place is free. */
    static long handleAt(long[] segment, int place) {
        return wordAt(segment, place) & HANDLE_MASK;
    }

    /** The first place with this tag between {@code from} and the next free place, or {@link #NOWHERE}. */
    static int seek(long[] segment, int tag, int from) {
        for (int place = from; ; place++) {
            long word = wordAt(segment, place);
            if (word == 0) {
                return NOWHERE;
            }
            if ((word & ~HANDLE_MASK) == word(tag, 0)) {
                return wrap(segment, place);
            }
        }
    }

    /** The place of a handle, or {@link #NOWHERE}. */
    static int placeOf(long[] segment, int tag, long handle) {
        int place = seek(segment, tag, tag);
        while (place != NOWHERE && handleAt(segment, place) != handle) {
            place = seek(segment, tag, place + 1);
        }
        return place;
    }

    private static int placeOfPresent(long[] segment, int tag, long handle) {
        int place = placeOf(segment, tag, handle);
        if (place == NOWHERE) {
            throw new IllegalStateException("the entry is not in this slot");
        }
        return place;
    }

    static void add(long[] segment, int tag, long handle) {
        assert !isFull(segment);
        int place = tag;
        while (wordAt(segment, place) != 0) {
            place++;
        }
        setWord(segment, place, word(tag, handle));
        segment[0]++;
    }

    static void replace(long[] segment, int tag, long handle, long newHandle) {
        setWord(segment, placeOfPresent(segment, tag, handle), word(tag, newHandle));
    }

    /** Removes a handle, and closes the gap with later ones (Knuth, TAOCP 6.4, algorithm R). */
    static void remove(long[] segment, int tag, long handle) {
        int gap = placeOfPresent(segment, tag, handle);
        for (int place = gap + 1; wordAt(segment, place) != 0; place++) {
            long word = wordAt(segment, place);
            if (wrap(segment, place - tagOf(word)) >= place - gap) {
                setWord(segment, gap, word);
                gap = place;
            }
        }
        setWord(segment, gap, 0);
        segment[0]--;
    }

    static int countOddTags(long[] segment) {
        int odd = 0;
        for (int place = 0; place < places(segment); place++) {
            odd += tagOf(wordAt(segment, place)) & 1;
        }
        return odd;
    }

    static void forEachWithHome(long[] segment, int home, LongConsumer visitor) {
        for (int place = home; wordAt(segment, place) != 0; place++) {
            if (wrap(segment, tagOf(wordAt(segment, place)) - home) == 0) {
                visitor.accept(handleAt(segment, place));
            }
        }
    }

    static void forEach(long[] segment, LongConsumer visitor) {
        forEach(segment, 0, places(segment), visitor);
    }

    /** Visits the handles at the places {@code [from..to)}. */
    static void forEach(long[] segment, int from, int to, LongConsumer visitor) {
        for (int place = from; place < to; place++) {
            long handle = handleAt(segment, place);
            if (handle != Slabs.NONE) {
                visitor.accept(handle);
            }
        }
    }
}
