package dev.rondo.server.rdb;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.StringBytes.RunVisitor;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the RDB encoding of a large string block by block, so that it never has to be in one array. LZF blocks in a
 * row are one valid block. But the format needs their total size first. So a first pass compresses all blocks, and
 * keeps only the first few megabytes. Used by one thread at a time.
 */
final class LargeStringWriter {
    private static final int BLOCK_BYTES = ChunkPool.LARGE_CHUNK_BYTES;
    private static final int MAX_KEPT_BYTES = 4 << 20;

    private final Consumer<RunVisitor> string;
    private final RdbWriter out;
    private final Queue<byte[]> firstBlocks = new ArrayDeque<>();
    private final byte[] block;
    private @Nullable Lzf lzf; // null if the string is written as it is
    private long length;
    private long bodyBytes;

    /** Writes the header of the string; see {@link RdbWriter#writeRuns}. */
    LargeStringWriter(Consumer<RunVisitor> string, RdbWriter out) {
        this.string = string;
        this.out = out;
        lzf = out.lzf();
        block = new byte[lzf == null ? 0 : (int) Lzf.maxCompressed(BLOCK_BYTES)];
        forEachBlock(this::measure);
        if (lzf != null && bodyBytes <= length - RdbWriter.MIN_BYTES_SAVED && length <= RdbReader.MAX_ARRAY) {
            out.writeByte(RdbReader.ENCODED | RdbReader.ENCODED_LZF);
            out.writeLength(bodyBytes);
        } else {
            lzf = null;
            bodyBytes = length;
            firstBlocks.clear();
        }
        out.writeLength(length);
    }

    private void forEachBlock(RunVisitor visitor) {
        string.accept((array, offset, count) -> {
            for (int left = count; left > 0; left -= BLOCK_BYTES) {
                visitor.run(array, offset + count - left, Math.min(left, BLOCK_BYTES));
            }
        });
    }

    private void measure(byte[] array, int offset, int count) {
        length += count;
        if (lzf != null) {
            int size = lzf.compress(array, offset, offset + count, block);
            bodyBytes += size;
            if (bodyBytes <= MAX_KEPT_BYTES) {
                firstBlocks.add(Arrays.copyOf(block, size));
            }
        }
    }

    /** The number of bytes after the header. */
    long bodyBytes() {
        return bodyBytes;
    }

    void writeBody() {
        forEachBlock(this::write);
    }

    private void write(byte[] array, int offset, int count) {
        if (lzf == null) {
            out.writeBytes(array, offset, count);
        } else if (firstBlocks.isEmpty()) {
            out.writeBytes(block, 0, lzf.compress(array, offset, offset + count, block));
        } else {
            byte[] kept = firstBlocks.remove();
            out.writeBytes(kept, 0, kept.length);
        }
    }
}
