package dev.rondo.server.types.stream;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Parses ids of entries in command arguments and reports Redis's error messages. Pure functions. */
final class StreamIds {
    private static final String INVALID = "ERR Invalid stream ID specified as stream command argument";

    private StreamIds() {}

    private static StreamId checked(@Nullable StreamId id, String error) {
        if (id == null) {
            throw new CommandException(error);
        }
        return id;
    }

    /** Parses an id. A missing sequence number counts as 0. */
    static StreamId toId(byte[] text) {
        return checked(idOrNull(text), INVALID);
    }

    /** Like {@link #toId}, but returns null if the argument is not an id. */
    static @Nullable StreamId idOrNull(byte[] text) {
        return StreamId.parse(text, 0);
    }

    /** Parses the arguments from one index up to another, which is excluded. */
    static StreamId[] toIds(byte[][] arguments, int from, int to) {
        StreamId[] ids = new StreamId[to - from];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = toId(arguments[from + i]);
        }
        return ids;
    }

    /** Parses an id, "-" for the smallest possible id, or "+" for the greatest. */
    static StreamId toIdOrEnd(byte[] text, long missingSequence) {
        return switch (Ascii.cString(text)) {
            case "-" -> StreamId.MIN;
            case "+" -> StreamId.MAX;
            default -> checked(StreamId.parse(text, missingSequence), INVALID);
        };
    }

    /** Parses the start of a range. A parenthesis before the id excludes the id. */
    static StreamId toStart(byte[] text) {
        if (!isExclusive(text)) {
            return toIdOrEnd(text, 0);
        }
        return checked(toId(behindParenthesis(text)).next(), "ERR invalid start ID for the interval");
    }

    /** Parses the end of a range. A parenthesis before the id excludes the id. */
    static StreamId toEnd(byte[] text) {
        if (!isExclusive(text)) {
            return toIdOrEnd(text, StreamId.LAST_SEQUENCE);
        }
        StreamId end = checked(StreamId.parse(behindParenthesis(text), StreamId.LAST_SEQUENCE), INVALID);
        return checked(end.previous(), "ERR invalid end ID for the interval");
    }

    private static boolean isExclusive(byte[] text) {
        return text.length > 1 && text[0] == '(';
    }

    private static byte[] behindParenthesis(byte[] text) {
        return Arrays.copyOfRange(text, 1, text.length);
    }
}
