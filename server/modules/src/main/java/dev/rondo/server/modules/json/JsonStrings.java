package dev.rondo.server.modules.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Strings and names are stored as JSON.GET shows them between the quotes: valid UTF-8, with only the necessary escapes.
 * So the text of a document is never much larger than its footprint. Equal strings have equal bytes.
 */
final class JsonStrings {
    static final String NOT_UTF_8 = "Couldn't parse as UTF-8 string";

    private static final String SPECIAL = "\"\\\b\f\n\r\t";
    private static final String LETTERS = "\"\\bfnrt";
    private static final byte[] UNICODE = {'\\', 'u', '0', '0'};
    private static final int UNICODE_BYTES = UNICODE.length + 2;

    private JsonStrings() {}

    static CharBuffer decode(byte[] utf8) throws MalformedJsonException {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(utf8));
        } catch (CharacterCodingException e) {
            throw new MalformedJsonException(NOT_UTF_8);
        }
    }

    /** The stored form of any bytes from outside. */
    static byte[] checked(byte[] utf8, Budget budget) throws MalformedJsonException {
        decode(utf8);
        return escape(utf8, budget);
    }

    /** The stored form of valid UTF-8. May return its argument. */
    static byte[] escape(byte[] utf8, Budget budget) {
        long length = 0;
        for (byte each : utf8) {
            length += escapedLength(each);
        }
        if (length == utf8.length) {
            return utf8;
        }
        JsonDocument.requireSize(length);
        budget.allocate(length - utf8.length);
        ByteBuffer out = ByteBuffer.allocate((int) length);
        for (byte each : utf8) {
            switch (escapedLength(each)) {
                case 1 -> out.put(each);
                case 2 -> out.put((byte) '\\').put((byte) LETTERS.charAt(SPECIAL.indexOf(each)));
                default -> out.put(UNICODE).put(Ascii.bytes(HexFormat.of().toHexDigits(each)));
            }
        }
        return out.array();
    }

    private static int escapedLength(byte plain) {
        if ((plain & 0xff) >= ' ') {
            return plain == '"' || plain == '\\' ? 2 : 1;
        }
        return SPECIAL.indexOf(plain) >= 0 ? 2 : UNICODE_BYTES;
    }

    private static int lengthAt(byte[] stored, int at) {
        return stored[at] != '\\' ? 1 : stored[at + 1] == 'u' ? UNICODE_BYTES : 2;
    }

    /** The number of bytes without escapes. */
    static int length(byte[] stored, Budget budget) {
        budget.spendOnBytes(stored.length);
        int length = 0;
        for (int at = 0; at < stored.length; at += lengthAt(stored, at)) {
            length++;
        }
        return length;
    }

    /** The bytes without escapes. May return its argument. */
    static byte[] unescape(byte[] stored, Budget budget) {
        int length = length(stored, budget);
        if (length == stored.length) {
            return stored;
        }
        budget.allocateBriefly(length);
        ByteBuffer out = ByteBuffer.allocate(length);
        for (int at = 0; at < stored.length; at += lengthAt(stored, at)) {
            switch (lengthAt(stored, at)) {
                case 1 -> out.put(stored[at]);
                case 2 -> out.put((byte) SPECIAL.charAt(LETTERS.indexOf(stored[at + 1])));
                default -> out.put((byte) HexFormat.fromHexDigits(new String(stored, at + UNICODE.length, 2, UTF_8)));
            }
        }
        return out.array();
    }

    static boolean areEqual(byte[] one, byte[] other, Budget budget) {
        budget.spendOnBytes(Math.min(one.length, other.length));
        return Arrays.equals(one, other);
    }
}
