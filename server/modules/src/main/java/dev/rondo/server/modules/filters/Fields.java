package dev.rondo.server.modules.filters;

import dev.rondo.server.rdb.RdbFormatException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Checks the fields of values that come from a file or from a client. Pure functions. */
final class Fields {
    private Fields() {}

    static void check(boolean isValid, String field) throws RdbFormatException {
        if (!isValid) {
            throw new RdbFormatException("a filter or sketch with invalid or unsupported " + field);
        }
    }

    static long inRange(long value, long least, long most, String field) throws RdbFormatException {
        check(value >= least && value <= most, field);
        return value;
    }

    static int positive(long value, int most, String field) throws RdbFormatException {
        return (int) inRange(value, 1, most, field);
    }

    /** Whether a number is between 0 and 1, and neither of them. False for NaN. */
    static boolean isFraction(double value) {
        return value > 0 && value < 1;
    }

    static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
