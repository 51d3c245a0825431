package dev.rondo.server.encoding;

import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The chunks that deleted strings have left, for the next strings. A full cache frees about as much as it writes, so a
 * few megabytes are enough to keep its chunks from the garbage collector. The collector gets what exceeds them, and
 * any chunk that nobody gives back. So no chunk can leak. Thread-safe.
 */
public final class ChunkPool {
    /** Keeps nothing. For strings that are built before they reach a slot. */
    public static final ChunkPool NONE = new ChunkPool(0);

    /** With its header, a chunk takes a power of two, and so leaves no gap in the regions of the heap. */
    public static final int SMALL_CHUNK_BYTES = 4 * 1024 - 16;

    /** Replies can refer to chunks of this size instead of copying them. */
    public static final int LARGE_CHUNK_BYTES = ReplyWriter.LARGE_BYTES;

    private static final long MAX_IDLE_BYTES = 16 << 20;
    private static final int HEAP_DIVISOR = 64;
    private static final boolean POISONS = ChunkPool.class.desiredAssertionStatus();
    private static final byte POISON = (byte) 0xdb;

    private final long maxBytesOfEachSize;
    private final ArrayList<byte[]> small = new ArrayList<>(); // guarded by this
    private final ArrayList<byte[]> large = new ArrayList<>(); // guarded by this

    public ChunkPool() {
        this(Math.min(MAX_IDLE_BYTES, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR));
    }

    ChunkPool(long maxIdleBytes) {
        this.maxBytesOfEachSize = maxIdleBytes / 2;
    }

    /** Returns chunks with any content. */
    byte[][] take(int count, int chunkBytes) {
        byte[][] chunks = new byte[count][];
        int taken = 0;
        synchronized (this) {
            ArrayList<byte[]> idle = chunkBytes == SMALL_CHUNK_BYTES ? small : large;
            idle.ensureCapacity((int) (maxBytesOfEachSize / chunkBytes)); // so that a deletion needs no memory
            while (taken < count && !idle.isEmpty()) {
                chunks[taken++] = idle.removeLast();
            }
        }
        while (taken < count) {
            chunks[taken++] = new byte[chunkBytes];
        }
        return chunks;
    }

    /** Takes back the first {@code count} chunks. Nobody may use them any more. */
    synchronized void give(byte[][] chunks, int count, int chunkBytes) {
        List<byte[]> idle = chunkBytes == SMALL_CHUNK_BYTES ? small : large;
        int room = (int) (maxBytesOfEachSize / chunkBytes) - idle.size();
        for (int i = Math.min(count, room) - 1; i >= 0; i--) { // backwards, so that they are taken in the same order
            if (POISONS) {
                Arrays.fill(chunks[i], POISON);
            }
            idle.add(chunks[i]);
        }
    }

    /** The memory of the chunks that wait here. */
    public synchronized long idleBytes() {
        return small.size() * ObjectSize.ofArray(SMALL_CHUNK_BYTES)
                + large.size() * ObjectSize.ofArray(LARGE_CHUNK_BYTES);
    }

    /** Leaves all idle chunks to the garbage collector. */
    public synchronized void clear() {
        small.clear();
        large.clear();
    }
}
