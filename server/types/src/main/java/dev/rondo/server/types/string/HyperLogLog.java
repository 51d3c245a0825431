package dev.rondo.server.types.string;

import dev.rondo.server.encoding.MurmurHash;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A string that estimates how many distinct elements were added to it. It has 2^14 registers. A register holds the
 * longest run of zero bits, plus one, in the hashes of its elements (Flajolet et al., 2007; Heule et al., "HyperLogLog
 * in Practice", 2013).
 *
 * <p>The string equals that of Redis, byte for byte:
 *
 * <ul>
 *   <li>"HYLL"
 *   <li>the encoding of the registers ({@link DenseRegisters} or {@link SparseRegisters})
 *   <li>three unused bytes
 *   <li>the last estimate, with a bit that marks it as outdated
 *   <li>the registers
 * </ul>
 *
 * <p>This class is a view of a string, and changes dense registers in place. It works on a {@linkplain #isCopy copy} of
 * sparse ones. Not thread-safe.
 */
public final class HyperLogLog {
    /** The result of {@link #count} for corrupt registers. */
    public static final long CORRUPT = -1;

    static final int HEADER_BYTES = 16;
    static final int REGISTERS = 1 << 14;

    private static final int INDEX_BITS = 14;
    private static final int RUN_BITS = 64 - INDEX_BITS;
    private static final int POSSIBLE_VALUES = 64;
    private static final long SEED = 0xadc83b19L;

    private static final byte[] MAGIC = Ascii.bytes("HYLL");
    private static final int FORM_AT = 4;
    private static final int DENSE = 0;
    private static final int SPARSE = 1;
    private static final int ESTIMATE_AT = 8;
    private static final int OUT_OF_DATE_AT = 15;
    private static final int OUT_OF_DATE = 0x80;

    /** What happened to an element or a register. */
    public enum Update {
        /** The registers did not change. */
        NONE,
        /** A register was raised. */
        DONE,
        /** The string does not have this register. */
        CORRUPT
    }

    private final StringBytes original;
    private @Nullable SketchBuffer copy;

    /** A view of a string that passes {@link #isOne}. */
    public HyperLogLog(StringBytes string) {
        this.original = string;
    }

    /** A new HyperLogLog without elements. */
    public static HyperLogLog empty() {
        byte[] runs = SparseRegisters.none();
        byte[] bytes = new byte[HEADER_BYTES + runs.length];
        System.arraycopy(MAGIC, 0, bytes, 0, MAGIC.length);
        bytes[FORM_AT] = SPARSE;
        System.arraycopy(runs, 0, bytes, HEADER_BYTES, runs.length);
        return new HyperLogLog(StringBytes.of(bytes));
    }

    /** Whether a string looks like a HyperLogLog. Checks the header and, if the registers are dense, the length. */
    public static boolean isOne(StringBytes string) {
        if (string.length() < HEADER_BYTES) {
            return false;
        }
        for (int i = 0; i < MAGIC.length; i++) {
            if (string.get(i) != MAGIC[i]) {
                return false;
            }
        }
        int form = string.get(FORM_AT);
        return form == SPARSE || form == DENSE && string.length() == DenseRegisters.STRING_BYTES;
    }

    /** The present string. */
    public StringBytes string() {
        return copy == null ? original : copy.view();
    }

    /** Whether changes have gone to a copy of the string, so that the caller must store {@link #string}. */
    public boolean isCopy() {
        return copy != null;
    }

    /** Returns the copy. Each use of the sparse form scans the runs, which takes longer than copying them. */
    SketchBuffer buffer() {
        if (copy == null) {
            copy = new SketchBuffer(original);
        }
        return copy;
    }

    public boolean isDense() {
        return string().get(FORM_AT) == DENSE;
    }

    // ---- changing ----

    /**
     * Adds an element.
     *
     * @param maxSparseBytes maximum length of a sparse string; a string that would grow beyond this becomes dense
     */
    public Update add(byte[] element, long maxSparseBytes) {
        long hash = MurmurHash.hash64(element, SEED);
        int index = (int) hash & REGISTERS - 1;
        int value = Long.numberOfTrailingZeros(hash >>> INDEX_BITS | 1L << RUN_BITS) + 1;
        return raise(index, value, maxSparseBytes);
    }

    private Update raise(int index, int value, long maxSparseBytes) {
        if (!isDense()) {
            switch (SparseRegisters.raise(buffer(), index, value, maxSparseBytes)) {
                case HIGH_ENOUGH -> {
                    return Update.NONE;
                }
                case RAISED -> {
                    markOutOfDate();
                    return Update.DONE;
                }
                case CORRUPT -> {
                    return Update.CORRUPT;
                }
                case TOO_LARGE -> {
                    if (!makeDense()) {
                        return Update.CORRUPT;
                    }
                }
            }
        }
        if (!DenseRegisters.raise(string(), index, value)) {
            return Update.NONE;
        }
        markOutOfDate();
        return Update.DONE;
    }

    /** Makes the registers dense, if they are not. Returns false and changes nothing if they are corrupt. */
    public boolean makeDense() {
        if (isDense()) {
            return true;
        }
        byte[] registers = new byte[REGISTERS];
        if (!SparseRegisters.mergeInto(registers, buffer())) {
            return false;
        }
        byte[] header = Arrays.copyOf(buffer().array(), HEADER_BYTES);
        header[FORM_AT] = DENSE;
        StringBytes bytes = StringBytes.of(Arrays.copyOf(header, DenseRegisters.STRING_BYTES));
        for (int i = 0; i < REGISTERS; i++) {
            DenseRegisters.set(bytes, i, registers[i]);
        }
        copy = new SketchBuffer(bytes);
        return true;
    }

    // ---- merging ----

    /** Empty registers, one byte each, as a target for {@link #mergeInto}. */
    public static byte[] newRegisters() {
        return new byte[REGISTERS];
    }

    /** Raises {@code registers} to the values of this string. Returns false if the string is corrupt. */
    public boolean mergeInto(byte[] registers) {
        if (isDense()) {
            DenseRegisters.mergeInto(registers, string().toByteArray());
            return true;
        }
        return SparseRegisters.mergeInto(registers, buffer());
    }

    /** Raises the registers of this string to {@code registers}. The string must not be corrupt. */
    public void mergeFrom(byte[] registers, long maxSparseBytes) {
        for (int i = 0; i < REGISTERS; i++) {
            if (registers[i] != 0) {
                raise(i, registers[i], maxSparseBytes);
            }
        }
        markOutOfDate();
    }

    // ---- estimating ----

    /** Whether the stored estimate is valid for the present registers. */
    public boolean isUpToDate() {
        return (string().get(OUT_OF_DATE_AT) & OUT_OF_DATE) == 0;
    }

    /** Marks the stored estimate as outdated. */
    public void markOutOfDate() {
        StringBytes string = string();
        string.set(OUT_OF_DATE_AT, string.get(OUT_OF_DATE_AT) | OUT_OF_DATE);
    }

    /** The stored estimate. */
    public long remembered() {
        long estimate = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            estimate |= (string().get(ESTIMATE_AT + i) & 0xffL) << 8 * i;
        }
        return estimate;
    }

    public void remember(long estimate) {
        for (int i = 0; i < Long.BYTES; i++) {
            string().set(ESTIMATE_AT + i, (int) (estimate >>> 8 * i));
        }
    }

    /** The estimate for the registers; {@link #CORRUPT} if they are corrupt. */
    public long count() {
        int[] counts = new int[POSSIBLE_VALUES];
        if (isDense()) {
            DenseRegisters.count(string().toByteArray(), counts);
        } else if (!SparseRegisters.count(buffer(), counts)) {
            return CORRUPT;
        }
        return Cardinality.estimate(counts, REGISTERS, RUN_BITS + 1);
    }

    /** The estimate for merged registers. */
    public static long count(byte[] registers) {
        int[] counts = new int[POSSIBLE_VALUES];
        for (byte value : registers) {
            counts[value]++;
        }
        return Cardinality.estimate(counts, REGISTERS, RUN_BITS + 1);
    }

    // ---- looking inside ----

    /** The value of a register of a dense string. */
    public int register(int index) {
        return DenseRegisters.get(string(), index);
    }

    public static int registers() {
        return REGISTERS;
    }

    /** The runs of a sparse string, as PFDEBUG DECODE shows them. */
    public String runs() {
        return SparseRegisters.text(buffer());
    }
}
