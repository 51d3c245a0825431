package dev.rondo.server.slab;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.BitSet;

/**
 * An array that is divided into places of one size. Each place begins with the number of its owner, which is negative
 * if the place has no record. An array that is used again gets a new object of this class.
 *
 * <p>The {@link SizeClass} guards the account of the places. The owner of a record guards its bytes.
 */
final class Slab {
    /** The size on the heap. It divides the regions of all collectors, and is far from a humongous object. */
    static final int BYTES = 64 << 10;
    /** The rest is the JVM's header of the array. */
    static final int ARRAY_LENGTH = BYTES - 16;

    static final int HEADER_BYTES = Integer.BYTES;
    /** The first place begins late, so that the bytes after each header are aligned. */
    static final int USABLE_BYTES = ARRAY_LENGTH - (RecordSizes.ALIGNMENT - HEADER_BYTES);

    static final int NO_OWNER = -1;
    /** A handle is the index of its slab, and then the offset divided by the alignment in this many bits. */
    static final int OFFSET_BITS = 13;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    final int index;
    final byte[] bytes;
    final SizeClass sizeClass;
    /** Whether compaction is emptying this slab. Its free places are then not given out. */
    volatile boolean isDraining;

    // the position in SlabsByFullness
    int level = SlabsByFullness.UNLISTED;
    int position;

    private final BitSet taken; // places that have a record or wait in a stripe
    private int takenCount;

    Slab(int index, byte[] bytes, SizeClass sizeClass) {
        this.index = index;
        this.bytes = bytes;
        this.sizeClass = sizeClass;
        this.taken = new BitSet(sizeClass.places);
        for (int place = 0; place < sizeClass.places; place++) {
            setOwner(bytes, handleAt(place), NO_OWNER);
        }
    }

    static int indexOf(long handle) {
        return (int) (handle >>> OFFSET_BITS);
    }

    /** The offset after the header. So no handle is 0. */
    static int offsetOf(long handle) {
        return ((int) handle & ((1 << OFFSET_BITS) - 1)) * RecordSizes.ALIGNMENT;
    }

    static int owner(byte[] bytes, long handle) {
        return (int) INT.get(bytes, offsetOf(handle) - HEADER_BYTES);
    }

    static void setOwner(byte[] bytes, long handle, int owner) {
        INT.set(bytes, offsetOf(handle) - HEADER_BYTES, owner);
    }

    long handleAt(int place) {
        return ((long) index << OFFSET_BITS) | (place * sizeClass.recordBytes / RecordSizes.ALIGNMENT + 1);
    }

    private int placeOf(long handle) {
        return offsetOf(handle) / sizeClass.recordBytes;
    }

    /** Whether a record begins there. A handle from an earlier use of the array may point into the middle of one. */
    boolean hasRecord(long handle) {
        int place = placeOf(handle);
        return place < sizeClass.places && handleAt(place) == handle && owner(bytes, handle) != NO_OWNER;
    }

    int takenCount() {
        return takenCount;
    }

    long take() {
        int place = taken.nextClearBit(0);
        taken.set(place);
        takenCount++;
        return handleAt(place);
    }

    void giveBack(long handle) {
        int place = placeOf(handle);
        if (!taken.get(place)) {
            throw new IllegalStateException("The record " + handle + " was freed twice");
        }
        taken.clear(place);
        takenCount--;
    }
}
