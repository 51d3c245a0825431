package dev.rondo.server.persistence;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The LZF compression of RDB strings. Compressed data consists of runs of up to 32 literal bytes, and of references to
 * up to 264 bytes that begin at most 8192 bytes back. An instance keeps its hash table between calls. Used by one
 * thread at a time.
 */
final class Lzf {
    private static final int MAX_LITERALS = 32;
    private static final int MAX_DISTANCE = 8192;
    private static final int MAX_MATCH = 264;
    /** A match is stored as its length - 2. This value means that another byte must be added. */
    private static final int LONG_MATCH = 7;

    /** After this many bytes without a match, the search takes steps that are one byte longer, as in LZ4. */
    private static final int LITERALS_PER_STEP = 128;

    private static final int MAX_STEP = 32;

    private static final int MIN_TABLE_BITS = 8;
    private static final int MAX_TABLE_BITS = 14;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /** Positions by the hash of three bytes. It grows as needed, since DUMP makes an instance for one value. */
    private int[] lastSeen = {};

    private byte[] out = {};
    private int outSize;
    private int outLimit;

    /**
     * Compresses {@code in[from..to)} into {@code target}. Returns the compressed size; 0 if it would be more than
     * {@code maxBytes}.
     */
    int compress(byte[] in, int from, int to, byte[] target, int maxBytes) {
        int length = to - from;
        int bits =
                Math.max(MIN_TABLE_BITS, Math.min(MAX_TABLE_BITS, Integer.SIZE - Integer.numberOfLeadingZeros(length)));
        if (lastSeen.length < 1 << bits) {
            lastSeen = new int[1 << bits];
        }
        Arrays.fill(lastSeen, 0, 1 << bits, from);
        out = target;
        outSize = 0;
        outLimit = maxBytes;
        int literals = 0; // number of bytes before the current one that are not written yet
        int at = from;
        while (at + Integer.BYTES <= to) {
            int three = three(in, at);
            int hash = three * 0x9E3779B1 >>> Integer.SIZE - bits;
            int seen = lastSeen[hash];
            lastSeen[hash] = at;
            // Empty entries mean the first position. The bytes are compared first, which helps branch prediction.
            if (three(in, seen) != three || seen == at || at - seen > MAX_DISTANCE) {
                int step = Math.min(MAX_STEP, 1 + literals / LITERALS_PER_STEP);
                at += step;
                literals += step;
                continue;
            }
            int match = matchLength(in, seen, at, to);
            if (!writeLiterals(in, at, literals) || !writeReference(at - seen, match)) {
                return 0;
            }
            literals = 0;
            at += match;
        }
        return writeLiterals(in, to, literals + to - at) ? outSize : 0;
    }

    /** The three bytes at a position. A fourth one must follow. */
    private static int three(byte[] in, int at) {
        return (int) INTS.get(in, at) & 0xffffff;
    }

    private static int matchLength(byte[] in, int earlier, int at, int to) {
        int most = Math.min(MAX_MATCH, to - at);
        int mismatch = Arrays.mismatch(in, earlier, earlier + most, in, at, at + most);
        return mismatch < 0 ? most : mismatch;
    }

    /** Writes the {@code count} bytes before {@code end}. */
    private boolean writeLiterals(byte[] in, int end, int count) {
        int from = end - count;
        while (from < end) {
            int run = Math.min(MAX_LITERALS, end - from);
            if (outLimit - outSize < run + 1) {
                return false;
            }
            out[outSize++] = (byte) (run - 1);
            System.arraycopy(in, from, out, outSize, run);
            outSize += run;
            from += run;
        }
        return true;
    }

    private boolean writeReference(int distance, int match) {
        if (outLimit - outSize < 3) {
            return false;
        }
        int offset = distance - 1;
        int stored = match - 2;
        if (stored < LONG_MATCH) {
            out[outSize++] = (byte) (stored << 5 | offset >>> 8);
        } else {
            out[outSize++] = (byte) (LONG_MATCH << 5 | offset >>> 8);
            out[outSize++] = (byte) (stored - LONG_MATCH);
        }
        out[outSize++] = (byte) offset;
        return true;
    }

    /** Returns the minimum compressed size of {@code length} bytes. */
    static long minCompressed(long length) {
        return length * 3 / MAX_MATCH;
    }

    /**
     * Expands {@code in[from..to)} to exactly {@code target}.
     *
     * @throws RdbFormatException if the bytes are not LZF data, or expand to more or fewer bytes
     */
    static void expand(byte[] in, int from, int to, byte[] target) throws RdbFormatException {
        int at = from;
        int size = 0;
        while (at < to) {
            int control = in[at++] & 0xff;
            if (control < MAX_LITERALS) {
                int run = control + 1;
                require(run <= to - at && run <= target.length - size);
                System.arraycopy(in, at, target, size, run);
                at += run;
                size += run;
                continue;
            }
            int match = control >>> 5;
            if (match == LONG_MATCH) {
                require(at < to);
                match += in[at++] & 0xff;
            }
            require(at < to);
            int distance = ((control & 0x1f) << 8 | in[at++] & 0xff) + 1;
            match += 2;
            require(distance <= size && match <= target.length - size);
            for (int end = size + match; size < end; size++) { // source and target may overlap
                target[size] = target[size - distance];
            }
        }
        require(size == target.length);
    }

    private static void require(boolean valid) throws RdbFormatException {
        if (!valid) {
            throw new RdbFormatException("invalid LZF data");
        }
    }
}
