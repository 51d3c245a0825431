package dev.rondo.server.slab;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Numbers the slabs in use, and keeps some empty arrays for any size class. Thread-safe; look-ups take no lock. */
final class SlabPool {
    private static final int MAX_SLABS = 1 << (Slabs.HANDLE_BITS - Slab.OFFSET_BITS);
    /** The pool keeps up to 4 MB of empty arrays, or a part of the slabs in use if that is more. */
    private static final int MIN_KEPT = 64;

    private static final int KEPT_DIVISOR = 32;
    /** Stands for the array of a slab that is gone. */
    private static final byte[] GONE = new byte[Slab.ARRAY_LENGTH];

    private final ArrayDeque<byte[]> empty = new ArrayDeque<>();
    private final BitSet indexes = new BitSet();
    private final AtomicInteger active = new AtomicInteger();
    private final AtomicLong taken = new AtomicLong();
    private volatile @Nullable Slab[] slabs = {};
    private volatile byte[][] arrays = {}; // those of the slabs; saves a cache miss for each access to a record
    private int firstFreeIndex; // no lower index is free
    private int unneeded; // the lowest number of empty arrays since the last decay

    byte[] array(long handle) {
        byte[][] all = arrays;
        int index = Slab.indexOf(handle);
        return index < all.length ? all[index] : GONE;
    }

    Slab slabInUse(long handle) {
        Slab slab = slabs[Slab.indexOf(handle)];
        if (slab == null) {
            throw new IllegalStateException("The slab of the record " + handle + " is gone");
        }
        return slab;
    }

    Slab take(SizeClass sizeClass) {
        byte[] bytes = pollEmpty();
        return register(bytes != null ? bytes : new byte[Slab.ARRAY_LENGTH], sizeClass);
    }

    private synchronized byte @Nullable [] pollEmpty() {
        byte[] bytes = empty.pollLast();
        unneeded = Math.min(unneeded, empty.size());
        return bytes;
    }

    private synchronized Slab register(byte[] bytes, SizeClass sizeClass) {
        int index = indexes.nextClearBit(firstFreeIndex);
        if (index == slabs.length) {
            grow();
        }
        Slab slab = new Slab(index, bytes, sizeClass);
        indexes.set(index);
        firstFreeIndex = index + 1;
        arrays[index] = bytes;
        slabs[index] = slab;
        active.incrementAndGet();
        taken.incrementAndGet();
        return slab;
    }

    private void grow() {
        int before = slabs.length;
        if (before == MAX_SLABS) {
            throw new OutOfMemoryError("Handles can't address more slabs");
        }
        byte[][] more = Arrays.copyOf(arrays, Math.max(1, 2 * before));
        Arrays.fill(more, before, more.length, GONE);
        arrays = more;
        slabs = Arrays.copyOf(slabs, more.length);
    }

    synchronized void giveBack(Slab slab) {
        slabs[slab.index] = null;
        arrays[slab.index] = GONE;
        indexes.clear(slab.index);
        firstFreeIndex = Math.min(firstFreeIndex, slab.index);
        int remaining = active.decrementAndGet();
        empty.addLast(slab.bytes);
        keepOnly(Math.max(MIN_KEPT, remaining / KEPT_DIVISOR));
    }

    /** Leaves the arrays that nobody has needed since the last call to the garbage collector. */
    synchronized void decay() {
        keepOnly(empty.size() - unneeded);
        unneeded = empty.size();
    }

    synchronized void keepOnly(int count) {
        while (empty.size() > count) {
            empty.removeFirst();
        }
        unneeded = Math.min(unneeded, empty.size());
    }

    List<Slab> inUse() {
        return Arrays.stream(slabs).filter(Objects::nonNull).toList();
    }

    /** The number of slabs in use. */
    int active() {
        return active.get();
    }

    /** The same, plus the empty arrays. */
    synchronized int resident() {
        return active.get() + empty.size();
    }

    /** How often a size class has taken a slab. */
    long taken() {
        return taken.get();
    }
}
