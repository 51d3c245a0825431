package dev.rondo.server.rdb;

import com.ning.compress.BufferRecycler;
import com.ning.compress.lzf.ChunkDecoder;
import com.ning.compress.lzf.LZFChunk;
import com.ning.compress.lzf.LZFException;
import com.ning.compress.lzf.impl.VanillaChunkDecoder;
import com.ning.compress.lzf.impl.VanillaChunkEncoder;
import dev.rondo.server.encoding.ChunkPool;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The LZF compression of RDB strings, by compress-lzf. Redis stores one block of any length, without the library's
 * chunk headers. The library's "vanilla" classes check all bounds and don't use Unsafe. Used by one thread at a time.
 */
final class Lzf {
    private static final int MAX_DISTANCE = 8192;
    /** A reference of three bytes stands for at most this many bytes. */
    private static final int MAX_MATCH = 264;

    private static final ChunkDecoder DECODER = new VanillaChunkDecoder();

    /** One encoder for each power of two of the length, so that a short string clears only a small hash table. */
    private final @Nullable BlockEncoder[] encoders = new BlockEncoder[log2(MAX_DISTANCE) + 1];

    /**
     * Compresses {@code in[from..to)}, at least one byte, and returns the compressed size.
     *
     * @param target has room for {@link #maxCompressed} bytes
     */
    int compress(byte[] in, int from, int to, byte[] target) {
        if (to - from == 1) { // too short for the library
            target[0] = 0;
            target[1] = in[from];
            return 2;
        }
        int power = log2(Math.min(to - from, MAX_DISTANCE));
        BlockEncoder encoder = encoders[power];
        if (encoder == null) {
            encoder = new BlockEncoder(1 << power);
            encoders[power] = encoder;
        }
        return encoder.encode(in, from, to, target);
    }

    private static int log2(int number) {
        return Integer.SIZE - 1 - Integer.numberOfLeadingZeros(number);
    }

    /** Returns the minimum compressed size of {@code length} bytes. */
    static long minCompressed(long length) {
        return length * 3 / MAX_MATCH;
    }

    /** Returns the maximum compressed size of {@code length} bytes. */
    static long maxCompressed(long length) {
        return length + length / LZFChunk.MAX_LITERAL + 1;
    }

    /**
     * Expands {@code in[from..to)} to exactly {@code target}.
     *
     * @throws RdbFormatException if the bytes are not LZF data, or expand to more or fewer bytes
     */
    static void expand(byte[] in, int from, int to, byte[] target) throws RdbFormatException {
        try {
            DECODER.decodeChunk(in, from, to, target, 0, target.length);
        } catch (LZFException e) {
            throw invalid();
        }
    }

    /** Expands the next bytes of a reader on demand. The library would need two whole arrays. */
    static final class Expansion implements RdbReader.Source {
        private final RdbReader in;
        private final long end; // what is left of the reader after the compressed bytes
        private final byte[] window = new byte[ChunkPool.LARGE_CHUNK_BYTES];
        private int at;
        private int size;
        private long remaining;

        Expansion(RdbReader in, long compressedBytes, long length) {
            this.in = in;
            this.end = in.remaining() - compressedBytes;
            this.remaining = length;
        }

        @Override
        public long remaining() {
            return remaining;
        }

        @Override
        public int read(byte[] into, int from, int length) throws RdbFormatException {
            if (at == size) {
                refill();
            }
            int count = Math.min(length, size - at);
            System.arraycopy(window, at, into, from, count);
            at += count;
            remaining -= count;
            return count;
        }

        private void refill() throws RdbFormatException {
            at = Math.min(size, MAX_DISTANCE);
            System.arraycopy(window, size - at, window, 0, at);
            size = at;
            while (size - at < remaining && size <= window.length - MAX_MATCH) {
                size += expandNext(in, window, size);
            }
            if (size - at > remaining || size - at == remaining && in.remaining() != end) {
                throw invalid();
            }
        }
    }

    /** Expands one literal or one reference to {@code window[at..]}, and returns the number of its bytes. */
    private static int expandNext(RdbReader in, byte[] window, int at) throws RdbFormatException {
        int control = in.readByte(); // three bits of a length, which are 0 for a literal, and five bits of a distance
        if (control < LZFChunk.MAX_LITERAL) {
            in.readInto(window, at, control + 1);
            return control + 1;
        }
        int shortLength = control >> 5;
        int count = 2 + shortLength + (shortLength == 7 ? in.readByte() : 0);
        int from = at - ((control & 0x1f) << 8 | in.readByte()) - 1;
        if (from < 0) {
            throw invalid();
        }
        for (int i = 0; i < count; i++) { // byte by byte, because a reference may repeat its own output
            window[at + i] = window[from + i];
        }
        return count;
    }

    private static RdbFormatException invalid() {
        return new RdbFormatException("invalid LZF data");
    }

    /** The library offers blocks without a header only to subclasses. */
    private static final class BlockEncoder extends VanillaChunkEncoder {
        BlockEncoder(int typicalBytes) {
            super(typicalBytes, new BufferRecycler());
        }

        int encode(byte[] in, int from, int to, byte[] target) {
            Arrays.fill(_hashTable, -1); // equal values must have equal dumps, whatever was compressed before
            return tryCompress(in, from, to, target, 0);
        }
    }
}
