package dev.rondo.server.types.string;

import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.encoding.StringValue.RawString;
import dev.rondo.server.resp.Ascii;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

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
 * <p>This class is a view of a string, which it changes in place. Not thread-safe.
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
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** What happened to an element or a register. */
    public enum Update {
        /** The registers did not change. */
        NONE,
        /** A register was raised. */
        DONE,
        /** The string does not have this register. */
        CORRUPT
    }

    private final RawString string;

    /** A view of a string that passes {@link #isOne}. */
    public HyperLogLog(RawString string) {
        this.string = string;
    }

    /** A new HyperLogLog without elements. */
    public static HyperLogLog empty() {
        byte[] runs = SparseRegisters.none();
        byte[] bytes = new byte[HEADER_BYTES + runs.length];
        System.arraycopy(MAGIC, 0, bytes, 0, MAGIC.length);
        bytes[FORM_AT] = SPARSE;
        System.arraycopy(runs, 0, bytes, HEADER_BYTES, runs.length);
        return new HyperLogLog(RawString.owning(bytes));
    }

    /** Whether a string looks like a HyperLogLog. Checks the header and, if the registers are dense, the length. */
    public static boolean isOne(Object string) {
        int length = StringValue.length(string);
        if (string instanceof Long || length < HEADER_BYTES) {
            return false;
        }
        byte[] bytes = StringValue.array(string);
        for (int i = 0; i < MAGIC.length; i++) {
            if (bytes[i] != MAGIC[i]) {
                return false;
            }
        }
        return bytes[FORM_AT] == SPARSE || bytes[FORM_AT] == DENSE && length == DenseRegisters.STRING_BYTES;
    }

    public RawString string() {
        return string;
    }

    public boolean isDense() {
        return string.array()[FORM_AT] == DENSE;
    }

    // ---- changing ----

    /**
     * Adds an element.
     *
     * @param maxSparseBytes maximum length of a sparse string; a string that would grow beyond this becomes dense
     */
    public Update add(byte[] element, long maxSparseBytes) {
        long hash = MurmurHash64.hash(element, SEED);
        int index = (int) hash & REGISTERS - 1;
        int value = Long.numberOfTrailingZeros(hash >>> INDEX_BITS | 1L << RUN_BITS) + 1;
        return raise(index, value, maxSparseBytes);
    }

    private Update raise(int index, int value, long maxSparseBytes) {
        if (!isDense()) {
            switch (SparseRegisters.raise(string, index, value, maxSparseBytes)) {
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
        if (!DenseRegisters.raise(string.array(), index, value)) {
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
        if (!SparseRegisters.mergeInto(registers, string)) {
            return false;
        }
        byte[] bytes = new byte[DenseRegisters.STRING_BYTES];
        System.arraycopy(string.array(), 0, bytes, 0, HEADER_BYTES);
        bytes[FORM_AT] = DENSE;
        for (int i = 0; i < REGISTERS; i++) {
            DenseRegisters.set(bytes, i, registers[i]);
        }
        string.become(bytes);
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
            DenseRegisters.mergeInto(registers, string.array());
            return true;
        }
        return SparseRegisters.mergeInto(registers, string);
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
        return (string.array()[OUT_OF_DATE_AT] & OUT_OF_DATE) == 0;
    }

    /** Marks the stored estimate as outdated. */
    public void markOutOfDate() {
        string.array()[OUT_OF_DATE_AT] |= (byte) OUT_OF_DATE;
    }

    /** The stored estimate. */
    public long remembered() {
        return (long) LONGS.get(string.array(), ESTIMATE_AT);
    }

    public void remember(long estimate) {
        LONGS.set(string.array(), ESTIMATE_AT, estimate);
    }

    /** The estimate for the registers; {@link #CORRUPT} if they are corrupt. */
    public long count() {
        int[] counts = new int[POSSIBLE_VALUES];
        if (isDense()) {
            DenseRegisters.count(string.array(), counts);
        } else if (!SparseRegisters.count(string, counts)) {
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
        return DenseRegisters.get(string.array(), index);
    }

    public static int registers() {
        return REGISTERS;
    }

    /** The runs of a sparse string, as PFDEBUG DECODE shows them. */
    public String runs() {
        return SparseRegisters.text(string);
    }
}
