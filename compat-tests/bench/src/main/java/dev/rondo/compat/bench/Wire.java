package dev.rondo.compat.bench;

import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Writes requests and reads replies in RESP2. It skips values without a copy, so that it costs little. Stateless. */
final class Wire {
    /** The size of the largest request without its value. */
    static final int MAX_WORDS_BYTES = 1000;
    /** The size of the largest request or reply. */
    static final int MAX_MESSAGE_BYTES = Load.MAX_VALUE_BYTES + MAX_WORDS_BYTES;

    static final int INCOMPLETE = -1;

    private static final int MAX_TEXT_BYTES = 20;
    private static final short CRLF = '\r' << 8 | '\n';
    private static final byte[] VALUE = new byte[Load.MAX_VALUE_BYTES];

    static {
        new SplittableRandom(1).nextBytes(VALUE);
    }

    private Wire() {}

    /** The value that a request of this size has. */
    static byte[] value(int bytes) {
        return Arrays.copyOf(VALUE, bytes);
    }

    static void write(Load.Request request, ByteBuffer out) {
        header('*', request.words().size() + Integer.signum(request.valueBytes()), out);
        for (String word : request.words()) {
            header('$', word.length(), out);
            for (int i = 0; i < word.length(); i++) {
                out.put((byte) word.charAt(i));
            }
            out.putShort(CRLF);
        }
        if (request.valueBytes() > 0) {
            header('$', request.valueBytes(), out);
            out.put(VALUE, 0, request.valueBytes()).putShort(CRLF);
        }
    }

    private static void header(char type, int size, ByteBuffer out) {
        digits(size, out.put((byte) type));
        out.putShort(CRLF);
    }

    private static void digits(int number, ByteBuffer out) {
        if (number >= 10) {
            digits(number / 10, out);
        }
        out.put((byte) ('0' + number % 10));
    }

    /** The index after the reply that begins at {@code start}, or {@link #INCOMPLETE}. */
    static int end(ByteBuffer in, int start) {
        int end = start;
        do {
            if (end == in.limit()) {
                return INCOMPLETE;
            }
        } while (in.get(end++) != '\n');
        int size = size(in, start);
        if (in.get(start) == '$' && size >= 0) {
            return end + size + 2 <= in.limit() ? end + size + 2 : INCOMPLETE;
        }
        for (int i = 0; i < size && end != INCOMPLETE; i++) {
            end = end(in, end);
        }
        return end;
    }

    private static int size(ByteBuffer in, int start) {
        if (in.get(start) != '$' && in.get(start) != '*') {
            return 0;
        }
        int size = 0;
        for (int at = start + 1; in.get(at) != '\r'; at++) {
            size = size * 10 + in.get(at) - '0';
        }
        return in.get(start + 1) == '-' ? -1 : size;
    }

    /** The message of a complete reply; null if it is no error. */
    static @Nullable String error(ByteBuffer in, int start, int end) {
        return in.get(start) == '-' ? text(in, start + 1, end - 2) : null;
    }

    static Load.Answer answer(ByteBuffer in, int start, int end) {
        int size = size(in, start);
        boolean isShort = in.get(start) == '$' && size > 0 && size <= MAX_TEXT_BYTES;
        return new Load.Answer(size, isShort ? text(in, end - 2 - size, end - 2) : "");
    }

    private static String text(ByteBuffer in, int from, int to) {
        byte[] bytes = new byte[to - from];
        in.get(from, bytes);
        return Ascii.string(bytes);
    }
}
