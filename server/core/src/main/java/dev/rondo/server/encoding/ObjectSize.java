package dev.rondo.server.encoding;

import static dev.rondo.server.jvm.JvmOptions.isOn;

import dev.rondo.server.jvm.JvmOptions;

/**
 * Estimates the memory of objects from their layout in a 64-bit JVM with compressed references and without compact
 * object headers. Pure functions.
 *
 * <p>G1 and Shenandoah divide the heap into regions. An array never crosses the border of a region, unless it has its
 * regions for itself. The size of a large array includes the gap that this leaves. Otherwise the heap could be full
 * when the data seems to take half of it.
 */
public final class ObjectSize {
    public static final int REFERENCE = 4;

    private static final int HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    /** Without compressed class pointers. */
    private static final int MAX_ARRAY_HEADER_BYTES = 24;
    /** The fields of {@link HashTable.Node}: two references and an int. */
    private static final int NODE_FIELD_BYTES = 2 * REFERENCE + 4;
    /** A node's share of the buckets. A table is between half full and full. */
    private static final int BUCKET_BYTES = 2 * REFERENCE;

    /** About the most that a member of a large collection takes besides its own bytes. For estimates in advance. */
    public static final long MEMBER_BYTES = 80;

    /** Up to this size, arrays leave at most a sixteenth of the smallest region empty. */
    private static final int SMALL_BYTES = 16 * 1024;

    private static final int SLAB_BYTES = 64 * 1024;
    private static final int NO_REGIONS = 0;
    private static final long REGION_BYTES = regionBytes();

    private ObjectSize() {}

    /** The size of the regions of this JVM's heap, or {@link #NO_REGIONS}. */
    private static long regionBytes() {
        if (isOn("UseShenandoahGC")) {
            // No option tells the size. The rule is that of ShenandoahHeapRegion::setup_sizes.
            long wanted = Runtime.getRuntime().maxMemory() / option("ShenandoahTargetNumRegions", 2048);
            long least = isOn("UseLargePages") || isOn("UseTransparentHugePages")
                    ? 2 << 20
                    : option("ShenandoahMinRegionSize", 256 << 10);
            return Long.highestOneBit(Math.min(Math.max(wanted, least), 32 << 20));
        }
        return isOn("UseG1GC")
                ? Long.parseLong(JvmOptions.value("G1HeapRegionSize").orElseThrow())
                : NO_REGIONS;
    }

    /** The JVM hides experimental options unless they are unlocked. They have their defaults then. */
    private static long option(String name, long defaultValue) {
        return JvmOptions.value(name).map(Long::parseLong).orElse(defaultValue);
    }

    /** Bytes of an object with {@code fieldBytes} of fields. */
    public static long of(int fieldBytes) {
        return aligned(HEADER_BYTES + (long) fieldBytes);
    }

    /**
     * Bytes of a {@link HashTable} node with {@code fieldBytes} of its own fields. Includes its share of the table, but
     * not its key.
     */
    public static long ofNode(int fieldBytes) {
        return of(NODE_FIELD_BYTES + fieldBytes) + BUCKET_BYTES;
    }

    /** Length of a byte array that fills so many regions of the heap; 0 if the heap has no regions. */
    public static int lengthFilling(int regions) {
        return REGION_BYTES == NO_REGIONS ? 0 : Math.toIntExact(regions * REGION_BYTES - MAX_ARRAY_HEADER_BYTES);
    }

    /** Bytes of a byte array, with its share of the gaps in the heap. */
    public static long ofArray(long bytes) {
        long size = aligned(ARRAY_HEADER_BYTES + bytes);
        return size <= SMALL_BYTES || REGION_BYTES == NO_REGIONS ? size : inRegions(size, REGION_BYTES);
    }

    /**
     * What an object takes of the heap. Slabs and chunks lie among objects of their own size. A larger object counts
     * with its worst case: it just fails to fit behind smaller objects, and leaves a gap of its own size.
     */
    static long inRegions(long objectBytes, long regionBytes) {
        if (objectBytes <= SLAB_BYTES) {
            return regionBytes / (regionBytes / objectBytes);
        }
        if (objectBytes <= regionBytes) {
            long leastFilledBytes = Math.max(regionBytes - objectBytes, regionBytes / 2); // on average
            return objectBytes * regionBytes / leastFilledBytes;
        }
        return Math.ceilDiv(objectBytes, regionBytes) * regionBytes;
    }

    /** Bytes of an array of byte arrays, such as a command. */
    public static long ofArrays(byte[][] arrays) {
        long sum = aligned(ARRAY_HEADER_BYTES + (long) REFERENCE * arrays.length);
        for (byte[] array : arrays) {
            sum += ofArray(array.length);
        }
        return sum;
    }

    private static long aligned(long bytes) {
        return bytes + 7 & ~7L;
    }
}
