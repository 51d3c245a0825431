package dev.rondo.server.types.string;

/**
 * The registers of a HyperLogLog as runs of equal values, after the header, in Redis's format:
 *
 * <pre>
 * 00nnnnnn           n + 1 registers of 0
 * 01nnnnnn nnnnnnnn  n + 1 registers of 0
 * 1vvvvvnn           n + 1 registers of v + 1
 * </pre>
 *
 * <p>The bytes may come from any client, so the number of registers may be wrong. Several sequences of runs can have
 * the same meaning. A change leads to the same one as in Redis, so equal histories give equal strings. Pure functions
 * on the string.
 */
final class SparseRegisters {
    private static final int MAX_VALUE = 32;
    private static final int LONGEST_RUN_OF_VALUES = 4;
    private static final int LONGEST_SHORT_RUN_OF_ZEROS = 64;
    private static final int LONGEST_REPLACEMENT = 5;
    /** The number of runs, starting with the one before a change, that are checked for possible merges. */
    private static final int RUNS_TO_MERGE = 5;

    private static final int VALUES = 0x80;
    private static final int LONG_ZEROS = 0x40;

    /** What happened to a register that was to be raised. */
    enum Outcome {
        HIGH_ENOUGH,
        RAISED,
        /** The string does not have this register. */
        CORRUPT,
        /** The runs cannot express the value, or not within the allowed bytes. */
        TOO_LARGE
    }

    private SparseRegisters() {}

    // ---- runs ----

    private static boolean isValues(byte[] bytes, int at) {
        return (bytes[at] & VALUES) != 0;
    }

    private static boolean isLongZeros(byte[] bytes, int at) {
        return (bytes[at] & (VALUES | LONG_ZEROS)) == LONG_ZEROS;
    }

    /** The number of bytes of the run at an offset. */
    private static int width(byte[] bytes, int at) {
        return isLongZeros(bytes, at) ? 2 : 1;
    }

    /** The value of a run of values. */
    private static int value(byte[] bytes, int at) {
        return (bytes[at] >> 2 & 0x1f) + 1;
    }

    /** The number of registers of the run at an offset. A missing second byte counts as zero. */
    private static int registers(byte[] bytes, int end, int at) {
        if (isValues(bytes, at)) {
            return (bytes[at] & 3) + 1;
        }
        int high = bytes[at] & 0x3f;
        return isLongZeros(bytes, at) ? (high << 8 | (at + 1 < end ? bytes[at + 1] & 0xff : 0)) + 1 : high + 1;
    }

    private static byte values(int value, int count) {
        return (byte) (VALUES | value - 1 << 2 | count - 1);
    }

    /** Writes a run of {@code count} zeros, or nothing if there are none, and returns the offset after it. */
    private static int zeros(byte[] target, int at, int count) {
        if (count == 0) {
            return at;
        }
        if (count <= LONGEST_SHORT_RUN_OF_ZEROS) {
            target[at] = (byte) (count - 1);
            return at + 1;
        }
        target[at] = (byte) (LONG_ZEROS | count - 1 >> 8);
        target[at + 1] = (byte) (count - 1);
        return at + 2;
    }

    /** The runs of registers that are all 0. */
    static byte[] none() {
        byte[] runs = new byte[2];
        zeros(runs, 0, HyperLogLog.REGISTERS);
        return runs;
    }

    // ---- reading ----

    /**
     * Adds the number of registers with the value of each index to {@code counts}. Returns false if there are too few
     * or too many registers.
     */
    static boolean count(SketchBuffer string, int[] counts) {
        byte[] bytes = string.array();
        int end = string.length();
        int total = 0;
        for (int at = HyperLogLog.HEADER_BYTES; at < end && total <= HyperLogLog.REGISTERS; at += width(bytes, at)) {
            int registers = registers(bytes, end, at);
            counts[isValues(bytes, at) ? value(bytes, at) : 0] += registers;
            total += registers;
        }
        return total == HyperLogLog.REGISTERS;
    }

    /**
     * Raises {@code registers}, one byte each, to the values of these runs. Returns false if there are too few or too
     * many registers.
     */
    static boolean mergeInto(byte[] registers, SketchBuffer string) {
        byte[] bytes = string.array();
        int end = string.length();
        int next = 0;
        for (int at = HyperLogLog.HEADER_BYTES; at < end; at += width(bytes, at)) {
            int behind = next + registers(bytes, end, at);
            if (behind > registers.length) {
                return false;
            }
            if (isValues(bytes, at)) {
                int value = value(bytes, at);
                for (int i = next; i < behind; i++) {
                    registers[i] = (byte) Math.max(registers[i], value);
                }
            }
            next = behind;
        }
        return next == registers.length;
    }

    /** The runs as text: "z:" or "Z:" with the number of zeros, "v:" with the value and its number. */
    static String text(SketchBuffer string) {
        byte[] bytes = string.array();
        int end = string.length();
        StringBuilder text = new StringBuilder();
        for (int at = HyperLogLog.HEADER_BYTES; at < end; at += width(bytes, at)) {
            text.append(text.isEmpty() ? "" : " ");
            if (isValues(bytes, at)) {
                text.append("v:").append(value(bytes, at)).append(',');
            } else {
                text.append(isLongZeros(bytes, at) ? "Z:" : "z:");
            }
            text.append(registers(bytes, end, at));
        }
        return text.toString();
    }

    // ---- changing ----

    /**
     * Raises a register to a value, if it is lower. A run without its second byte can't be changed (redis-server writes
     * beyond the string there).
     *
     * @param maxBytes maximum length to which the string may grow
     */
    static Outcome raise(SketchBuffer string, int index, int value, long maxBytes) {
        if (value > MAX_VALUE) {
            return Outcome.TOO_LARGE;
        }
        byte[] bytes = string.array();
        int end = string.length();
        int at = HyperLogLog.HEADER_BYTES;
        int previous = at;
        int first = 0; // first register of the run at this offset
        while (at < end && first + registers(bytes, end, at) <= index) {
            first += registers(bytes, end, at);
            previous = at;
            at += width(bytes, at);
        }
        if (at >= end || at + width(bytes, at) > end) {
            return Outcome.CORRUPT;
        }
        if (isValues(bytes, at) && value(bytes, at) >= value) {
            return Outcome.HIGH_ENOUGH;
        }
        int width = width(bytes, at);
        int registers = registers(bytes, end, at);
        byte[] runs = new byte[LONGEST_REPLACEMENT];
        int size = split(runs, bytes[at], index - first, value, first + registers - 1 - index);
        if (size > width && end + size - width > maxBytes) {
            return Outcome.TOO_LARGE;
        }
        string.splice(at, width, runs, size);
        merge(string, previous);
        return Outcome.RAISED;
    }

    /**
     * Writes the replacement of a run: the registers before the raised one, its new value, and the registers after it.
     */
    private static int split(byte[] target, byte run, int before, int value, int behind) {
        if ((run & VALUES) == 0) {
            int at = zeros(target, 0, before);
            target[at] = values(value, 1);
            return zeros(target, at + 1, behind);
        }
        int old = (run >> 2 & 0x1f) + 1;
        int at = 0;
        if (before > 0) {
            target[at++] = values(old, before);
        }
        target[at++] = values(value, 1);
        if (behind > 0) {
            target[at++] = values(old, behind);
        }
        return at;
    }

    /** Merges neighbouring runs of equal values among a few runs, starting at an offset, if one run can hold both. */
    private static void merge(SketchBuffer string, int from) {
        byte[] nothing = {};
        int at = from;
        for (int i = 0; i < RUNS_TO_MERGE && at < string.length(); i++) {
            byte[] bytes = string.array();
            if (isValues(bytes, at) && at + 1 < string.length() && isValues(bytes, at + 1)) {
                int both = (bytes[at] & 3) + (bytes[at + 1] & 3) + 2;
                if (value(bytes, at) == value(bytes, at + 1) && both <= LONGEST_RUN_OF_VALUES) {
                    bytes[at + 1] = values(value(bytes, at), both);
                    string.splice(at, 1, nothing, 0);
                    continue;
                }
            }
            at += width(bytes, at);
        }
    }
}
