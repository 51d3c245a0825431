package dev.rondo.server.modules.array;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The indexes of arrays: unsigned numbers of 64 bits. Pure functions. */
final class Indexes {
    /** 2^64 - 2, so that the length of every array has 64 bits too. */
    static final long LAST = -2;

    /** Follows the last index. Only a length or a cursor can have this value. */
    static final long END = -1;

    private static final Pattern C_NUMBER = Pattern.compile("\\s*+([+-]?)(\\d++)");
    private static final int MAX_CHARS = 1024;

    private Indexes() {}

    static long parse(byte[] text) {
        long index = parseCursor(text);
        if (index == END) {
            throw invalid();
        }
        return index;
    }

    /** Like Redis, accepts whatever C's {@code strtoull} accepts, except for an ordinary negative number. */
    static long parseCursor(byte[] text) {
        if (Ascii.isLong(text) && text[0] != '-') {
            return Ascii.toLong(text);
        }
        Matcher number = C_NUMBER.matcher(text.length > MAX_CHARS ? "" : Ascii.cString(text));
        if (!number.matches() || text[0] == '-' && Ascii.isLong(text, 0, number.end())) {
            throw invalid();
        }
        BigInteger magnitude = new BigInteger(number.group(2));
        if (magnitude.bitLength() > Long.SIZE) {
            throw invalid();
        }
        return number.group(1).equals("-") ? -magnitude.longValue() : magnitude.longValue();
    }

    private static CommandException invalid() {
        return new CommandException("ERR invalid array index");
    }

    static boolean isBelow(long index, long other) {
        return Long.compareUnsigned(index, other) < 0;
    }

    /** Whether there are so many indexes from {@code first} on. */
    static boolean haveRoom(long first, int count) {
        return !isBelow(END - first, count);
    }

    /** An integer of RESP has a sign, so the upper half of the indexes are big numbers. */
    static void reply(ReplyWriter reply, long index) {
        if (index >= 0) {
            reply.integer(index);
        } else {
            reply.bigNumber(Long.toUnsignedString(index));
        }
    }
}
