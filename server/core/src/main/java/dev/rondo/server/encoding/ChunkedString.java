package dev.rondo.server.encoding;

import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A long string in chunks of one size. It changes and grows in place. Not thread-safe.
 *
 * <table>
 *   <caption>The two sizes</caption>
 *   <tr><th>length</th><th>chunks</th><th>a reader that outlives the slot's lock</th></tr>
 *   <tr><td>up to 256 KB</td><td>4 KB</td><td>copies the bytes</td></tr>
 *   <tr><td>more: {@linkplain #isLarge large}</td><td>64 KB</td><td>shares the chunks</td></tr>
 * </table>
 *
 * <p>A shared chunk never changes and never returns to the pool. A write replaces it with a copy. So readers have
 * nothing to release. The last chunk has any bytes after the end of the string, and no method shows them.
 */
public final class ChunkedString extends StringBytes {
    /** The longest string in small chunks. At most a fifth of the memory of a longer one is unused. */
    public static final int MAX_SMALL_BYTES = 4 * ChunkPool.LARGE_CHUNK_BYTES;

    private static final long OBJECT_BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE + 2 * Integer.BYTES);
    private static final int RELEASED = -1;
    private static final byte[][] NO_CHUNKS = {};

    private byte[][] chunks = NO_CHUNKS;
    private @Nullable BitSet shared; // by the index of the chunk; null until one is shared
    private int length;
    private int accountedLength;

    /** Creates an empty string. */
    public ChunkedString() {}

    private static int chunkBytes(int length) {
        return length > MAX_SMALL_BYTES ? ChunkPool.LARGE_CHUNK_BYTES : ChunkPool.SMALL_CHUNK_BYTES;
    }

    private static int chunksFor(int length) {
        return length == 0 ? 0 : (length - 1) / chunkBytes(length) + 1;
    }

    // ---- access ----

    @Override
    public int length() {
        if (length == RELEASED) {
            throw new IllegalStateException("a string was used after its key had lost it");
        }
        return length;
    }

    /** Whether the string is too long to be copied under a lock. */
    public boolean isLarge() {
        return length() > MAX_SMALL_BYTES;
    }

    private int chunkAt(int index) {
        Objects.checkIndex(index, length());
        return isLarge() ? index / ChunkPool.LARGE_CHUNK_BYTES : index / ChunkPool.SMALL_CHUNK_BYTES;
    }

    @Override
    public byte[] arrayAt(int index) {
        return chunks[chunkAt(index)];
    }

    @Override
    public byte[] writableArrayAt(int index) {
        return unshare(chunkAt(index));
    }

    @Override
    public int offsetAt(int index) {
        return index - chunkAt(index) * chunkBytes(length);
    }

    @Override
    public int copyTo(byte[] target, int offset) {
        int chunkBytes = chunkBytes(length());
        for (int chunk = 0, done = 0, count; done < length; chunk++, done += count) {
            count = Math.min(chunkBytes, length - done);
            System.arraycopy(chunks[chunk], 0, target, offset + done, count);
        }
        return offset + length;
    }

    // ---- growing ----

    public void append(StringBytes more, ChunkPool pool) {
        int end = length();
        extend(Math.addExact(end, more.length()), pool);
        write(end, more);
    }

    /** Appends zero bytes until the string has at least {@code minLength} bytes. */
    public void growTo(int minLength, ChunkPool pool) {
        int end = length();
        extend(minLength, pool);
        for (int at = end, count; at < minLength; at += count) {
            count = runAt(at, minLength);
            Arrays.fill(writableArrayAt(at), offsetAt(at), offsetAt(at) + count, (byte) 0);
        }
    }

    /**
     * Adds bytes that the caller must overwrite. All allocations come before the new length. So even after an {@link
     * OutOfMemoryError}, the string shows nothing of what its chunks held before.
     */
    private void extend(int newLength, ChunkPool pool) {
        if (newLength <= length) {
            return;
        }
        if (length > 0 && chunkBytes(newLength) != chunkBytes(length)) {
            ChunkedString large = new ChunkedString();
            large.extend(newLength, pool);
            large.write(0, this);
            release(pool);
            chunks = large.chunks;
        } else {
            addChunks(newLength, pool);
        }
        length = newLength;
    }

    private void addChunks(int newLength, ChunkPool pool) {
        int present = chunksFor(length);
        int needed = chunksFor(newLength);
        if (present == 0) {
            chunks = pool.take(needed, chunkBytes(newLength));
            return;
        }
        unshare(present - 1);
        if (needed > chunks.length) {
            chunks = Arrays.copyOf(chunks, Math.max(needed, present + present / 4));
        }
        if (needed > present) {
            System.arraycopy(pool.take(needed - present, chunkBytes(newLength)), 0, chunks, present, needed - present);
        }
    }

    // ---- sharing ----

    private void share(int fromChunk, int toChunk) {
        if (shared == null) {
            shared = new BitSet();
        }
        shared.set(fromChunk, toChunk);
    }

    private byte[] unshare(int chunk) {
        if (shared != null && shared.get(chunk)) {
            chunks[chunk] = chunks[chunk].clone();
            shared.clear(chunk);
        }
        return chunks[chunk];
    }

    /** An independent string with the same chunks. Another thread may use it. */
    public ChunkedString share() {
        int count = chunksFor(length());
        ChunkedString copy = new ChunkedString();
        copy.chunks = Arrays.copyOf(chunks, count);
        copy.length = length;
        copy.share(0, count);
        share(0, count);
        return copy;
    }

    /** The bytes of a string that is not empty, as arrays that never change. Only the last one is a copy. */
    public List<byte[]> sharePieces() {
        int last = chunkAt(length() - 1);
        share(0, last);
        byte[][] pieces = Arrays.copyOf(chunks, last + 1);
        pieces[last] = Arrays.copyOf(chunks[last], offsetAt(length - 1) + 1);
        return List.of(pieces);
    }

    @Override
    public void reply(ReplyWriter reply, int from, int to) {
        reply.beginBulk(to - from, shares(reply, to - from) ? 0 : to - from);
        writeRaw(reply, from, to);
        reply.endBulk();
    }

    private static boolean shares(ReplyWriter reply, int bytes) {
        return bytes > MAX_SMALL_BYTES && reply.isReferring();
    }

    /** Writes the bytes of a range without a header. A referring writer shares the chunks of a long range. */
    public void writeRaw(ReplyWriter reply, int from, int to) {
        boolean shares = shares(reply, to - from);
        for (int at = from, count; at < to && !reply.isCut(); at += count) {
            count = runAt(at, to);
            int chunk = chunkAt(at);
            if (shares && count == ChunkPool.LARGE_CHUNK_BYTES) {
                share(chunk, chunk + 1);
                reply.raw(chunks[chunk]);
            } else {
                reply.raw(chunks[chunk], offsetAt(at), count);
            }
        }
    }

    /**
     * Visits all chunks, unless none was ever shared. Any thread may call it. The chunks can be a moment old, so the
     * visitor may use only their identity.
     */
    public void peekChunksIfShared(Consumer<byte[]> visitor) {
        for (byte[] chunk : shared == null ? NO_CHUNKS : chunks) {
            if (chunk != null) {
                visitor.accept(chunk);
            }
        }
    }

    /** Gives the chunks that are not shared to the pool. Any further access to the bytes throws. */
    void release(ChunkPool pool) {
        int count = chunksFor(length());
        int chunkBytes = chunkBytes(length);
        byte[][] own = chunks;
        if (shared != null) {
            int kept = 0;
            for (int i = shared.nextClearBit(0); i < count; i = shared.nextClearBit(i + 1)) {
                own[kept++] = own[i];
            }
            count = kept;
        }
        chunks = NO_CHUNKS;
        shared = null;
        length = RELEASED;
        pool.give(own, count, chunkBytes);
    }

    // ---- memory ----

    /** Bytes of memory that a string of this length takes. A shared chunk counts for each string that has it. */
    public static long footprintBytes(int length) {
        long count = chunksFor(length);
        return OBJECT_BYTES
                + ObjectSize.ofArray(count * ObjectSize.REFERENCE)
                + count * ObjectSize.ofArray(chunkBytes(length));
    }

    /** Bytes of memory as last recorded in the account of the slot. */
    public long accountedBytes() {
        return footprintBytes(accountedLength);
    }

    /** Records the present size in memory and returns it. */
    public long account() {
        accountedLength = length();
        return accountedBytes();
    }
}
