package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes the RDB encoding of a large string chunk by chunk, so that it never has to be in one array. LZF blocks in a
 * row are one valid block. But the format needs their total size first. So a first pass compresses all chunks, and
 * keeps only the first few megabytes. Used by one thread at a time. The string must not change meanwhile.
 */
public final class LargeStringWriter {
    private static final int MAX_KEPT_BYTES = 4 << 20;

    private final ChunkedString string;
    private final RdbWriter out;
    private final @Nullable Lzf lzf; // null if the string is written as it is
    private final Queue<byte[]> firstBlocks = new ArrayDeque<>();
    private final byte[] block;
    private final int bodyBytes;
    private int position;

    /** Writes the header of the string. */
    public LargeStringWriter(ChunkedString string, RdbWriter out) {
        this.string = string;
        this.out = out;
        Lzf offered = out.lzf();
        block = new byte[offered == null ? 0 : (int) Lzf.maxCompressed(ChunkPool.LARGE_CHUNK_BYTES)];
        long compressedBytes = offered == null ? Long.MAX_VALUE : measure(offered);
        if (compressedBytes <= string.length() - RdbWriter.MIN_BYTES_SAVED) {
            lzf = offered;
            bodyBytes = (int) compressedBytes;
            out.writeByte(RdbReader.ENCODED | RdbReader.ENCODED_LZF);
            out.writeLength(bodyBytes);
        } else {
            lzf = null;
            bodyBytes = string.length();
            firstBlocks.clear();
        }
        out.writeLength(string.length());
    }

    private long measure(Lzf encoder) {
        long total = 0;
        for (int at = 0, count; at < string.length(); at += count) {
            count = string.runAt(at, string.length());
            int size = compress(encoder, at, count);
            total += size;
            if (total <= MAX_KEPT_BYTES) {
                firstBlocks.add(Arrays.copyOf(block, size));
            }
        }
        return total;
    }

    private int compress(Lzf encoder, int at, int count) {
        return encoder.compress(string.arrayAt(at), 0, count, block);
    }

    /** The number of bytes after the header. */
    int bodyBytes() {
        return bodyBytes;
    }

    public boolean hasNext() {
        return position < string.length();
    }

    /** Writes the next chunk. */
    public void writeNext() {
        int count = string.runAt(position, string.length());
        if (lzf == null) {
            out.writeBytes(string.arrayAt(position), 0, count);
        } else if (firstBlocks.isEmpty()) {
            out.writeBytes(block, 0, compress(lzf, position, count));
        } else {
            byte[] kept = firstBlocks.remove();
            out.writeBytes(kept, 0, kept.length);
        }
        position += count;
    }
}
