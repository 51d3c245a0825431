package dev.rondo.server.jvm;

/**
 * The rule that relates three sizes: the memory of a container or machine, the heap in it, and the data in the heap.
 * All are in bytes. Pure functions.
 */
public final class Sizing {
    private static final long MB = 1 << 20;

    /** The least memory in which a node runs. */
    public static final long MIN_MEMORY_BYTES = 256 * MB;

    /** Outside the heap: classes, compiled code, thread stacks and network buffers. */
    private static final long NATIVE_BYTES = 160 * MB;
    /** One of so many parts of the memory is for the tables of the collector and of the kernel. */
    private static final int MEMORY_PARTS = 16;

    /** In the heap: the objects of an empty node, and its buffers. A small heap gives them a quarter. */
    private static final long NODE_BYTES = 32 * MB;
    /** One of so many parts of the remaining heap is for garbage, clients and logs. */
    private static final int HEAP_PARTS = 3;

    private Sizing() {}

    /** The largest heap with which the process stays within this memory. */
    public static long heapIn(long memoryBytes) {
        return memoryBytes - memoryBytes / MEMORY_PARTS - NATIVE_BYTES;
    }

    /** The most data that this heap holds without long pauses. */
    public static long dataIn(long heapBytes) {
        long bytes = heapBytes - Math.min(NODE_BYTES, heapBytes / 4);
        return bytes - bytes / HEAP_PARTS;
    }

    /** A heap that holds this data. */
    public static long heapFor(long dataBytes) {
        return (long) Math.ceil((double) dataBytes * HEAP_PARTS / (HEAP_PARTS - 1) + NODE_BYTES);
    }

    /** The memory that a node with this data needs, in whole megabytes. */
    public static long memoryFor(long dataBytes) {
        double bytes = ((double) heapFor(dataBytes) + NATIVE_BYTES) * MEMORY_PARTS / (MEMORY_PARTS - 1);
        return Math.max(MIN_MEMORY_BYTES, (long) (Math.ceil(bytes / MB) * MB));
    }
}
