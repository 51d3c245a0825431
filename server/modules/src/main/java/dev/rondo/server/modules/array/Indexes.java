package dev.rondo.server.modules.array;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.ReplyWriter;

/** The indexes of arrays: unsigned numbers of 64 bits. Pure functions. */
final class Indexes {
    /** 2^64 - 2, so that the length of every array has 64 bits too. */
    static final long LAST = -2;

    /** Follows the last index. Only a length or a cursor can have this value. */
    static final long END = -1;

    private static final String INVALID = "ERR invalid array index";

    private Indexes() {}

    static long parse(byte[] text) {
        long index = parseCursor(text);
        if (index == END) {
            throw new CommandException(INVALID);
        }
        return index;
    }

    /** Also accepts {@link #END}. */
    static long parseCursor(byte[] text) {
        return Arguments.toUnsignedLong(text, INVALID);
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
