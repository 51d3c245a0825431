package dev.rondo.server.slab;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The allocator of a node. A record is a range of an array, and a handle names it. Thread-safe, but the owner of a
 * record must guard its bytes and its handle.
 *
 * <ul>
 *   <li>The bytes of a new record are not cleared. The owner keeps the length.
 *   <li>A handle is stale after {@link #free} or {@link #move}, and may then name another record.
 *   <li>A record moves only when the {@link Mover} agrees.
 *   <li>With assertions on, freed bytes are overwritten.
 * </ul>
 */
public final class Slabs {
    /** No record has this handle. */
    public static final long NONE = 0;
    /** The higher bits of a handle are 0. */
    public static final int HANDLE_BITS = 40;
    /** The most bytes that a record can hold. */
    public static final int MAX_LENGTH = RecordSizes.MAX_BYTES - Slab.HEADER_BYTES;

    private static final int MAX_STRIPES = 64;
    static final byte POISON = (byte) 0xdb;
    private static final boolean POISONS = Slabs.class.desiredAssertionStatus();

    private final SlabPool pool = new SlabPool();
    private final SizeClass[] classes = new SizeClass[RecordSizes.count()];
    private final Stripe[] stripes;
    private final Compactor compactor;

    public Slabs() {
        AtomicInteger surplus = new AtomicInteger();
        Arrays.setAll(classes, index -> new SizeClass(index, pool, surplus));
        int cores = Runtime.getRuntime().availableProcessors();
        stripes = new Stripe[Math.min(MAX_STRIPES, 4 * Integer.highestOneBit(cores))];
        Arrays.setAll(stripes, index -> new Stripe());
        compactor = new Compactor(pool, classes, stripes, surplus);
    }

    /** The usable bytes of a record that is allocated for this length. */
    public static int capacityFor(int length) {
        return footprint(length) - Slab.HEADER_BYTES;
    }

    /** The memory that such a record takes. */
    public static int footprint(int length) {
        return RecordSizes.bytesOf(RecordSizes.classFor(length));
    }

    // ---- life of a record ----

    /** Allocates a record. The number of the owner helps the {@link Mover} to find it, and must not be negative. */
    public long allocate(int length, int owner) {
        assert owner >= 0;
        long handle = stripe().allocate(classes[RecordSizes.classFor(length)]);
        Slab.setOwner(array(handle), handle, owner);
        return handle;
    }

    /**
     * Frees a record. Any thread may do so.
     *
     * @throws IllegalStateException if there is no such record
     */
    public void free(long handle) {
        Slab slab = slabOfRecord(handle);
        erase(slab, handle);
        stripe().free(slab, handle);
    }

    /** Copies a record to another place, frees the old place, and returns the new handle. */
    public long move(long handle) {
        Slab slab = slabOfRecord(handle);
        long moved = slab.sizeClass.take();
        System.arraycopy(
                slab.bytes,
                offset(handle) - Slab.HEADER_BYTES,
                array(moved),
                offset(moved) - Slab.HEADER_BYTES,
                slab.sizeClass.recordBytes);
        erase(slab, handle);
        slab.sizeClass.giveBack(handle);
        return moved;
    }

    private void erase(Slab slab, long handle) {
        Slab.setOwner(slab.bytes, handle, Slab.NO_OWNER);
        if (POISONS) {
            Arrays.fill(slab.bytes, offset(handle), offset(handle) + capacity(handle), POISON);
        }
    }

    private Slab slabOfRecord(long handle) {
        Slab slab = pool.slabInUse(handle);
        if (!slab.hasRecord(handle)) {
            throw new IllegalStateException("The record " + handle + " was freed");
        }
        return slab;
    }

    /** Event loops are created together. So they have successive ids, and different stripes. */
    @SuppressWarnings("deprecation") // the simulator overrides getId(), so that seeds repeat; threadId() is final
    private Stripe stripe() {
        return stripes[(int) Thread.currentThread().getId() & (stripes.length - 1)];
    }

    // ---- access ----

    /** The array with the record. For a stale handle, it is some array of the same length. */
    public byte[] array(long handle) {
        return pool.array(handle);
    }

    /** Where the usable bytes begin in the {@link #array}; a multiple of 8. */
    public static int offset(long handle) {
        return Slab.offsetOf(handle);
    }

    /** The number of usable bytes. */
    public int capacity(long handle) {
        return pool.slabInUse(handle).sizeClass.recordBytes - Slab.HEADER_BYTES;
    }

    /** The number of the owner. For a stale handle, it can be any number. */
    public int owner(long handle) {
        return Slab.owner(array(handle), handle);
    }

    // ---- compaction ----

    /** Sets who agrees to moves. Until then, no record moves. */
    public void moveWith(Mover mover) {
        compactor.moveWith(mover);
    }

    public Compactor compactor() {
        return compactor;
    }

    /**
     * Compacts if the background task is behind, and otherwise costs a few reads. Writers must call this after they
     * have unlocked an owner. The work is in proportion to the change, or to the slabs taken since the last call.
     *
     * @param bytes what the writer has added and removed
     */
    public void keepPace(long bytes) {
        compactor.keepPace(bytes);
    }

    /** Leaves the empty slabs that nobody has needed since the last call to the garbage collector. */
    public void releaseIdle() {
        flushStripes();
        pool.decay();
    }

    /** Leaves all empty slabs to the garbage collector. */
    public void releaseEmpty() {
        flushStripes();
        pool.keepOnly(0);
    }

    private void flushStripes() {
        for (Stripe stripe : stripes) {
            stripe.flushAll(classes);
        }
    }

    // ---- figures; their cost does not depend on the data ----

    /** The {@link #footprint} of all records. Visits all stripes, so it is too slow for each request. */
    public long liveBytes() {
        long sum = 0;
        for (Stripe stripe : stripes) {
            sum += stripe.liveBytes();
        }
        return Math.max(0, sum);
    }

    /** The memory of the slabs in use. */
    public long activeBytes() {
        return (long) pool.active() * Slab.BYTES;
    }

    /** The memory of all slabs, including the empty ones that are kept for new records. */
    public long residentBytes() {
        return (long) pool.resident() * Slab.BYTES;
    }
}
