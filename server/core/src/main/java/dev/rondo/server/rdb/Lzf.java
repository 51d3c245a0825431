package dev.rondo.server.rdb;

import com.ning.compress.BufferRecycler;
import com.ning.compress.lzf.ChunkDecoder;
import com.ning.compress.lzf.LZFChunk;
import com.ning.compress.lzf.LZFException;
import com.ning.compress.lzf.impl.VanillaChunkDecoder;
import com.ning.compress.lzf.impl.VanillaChunkEncoder;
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
     * Compresses {@code in[from..to)}, at least two bytes, and returns the compressed size.
     *
     * @param target has room for {@link #maxCompressed} bytes
     */
    int compress(byte[] in, int from, int to, byte[] target) {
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
            throw new RdbFormatException("invalid LZF data");
        }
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
