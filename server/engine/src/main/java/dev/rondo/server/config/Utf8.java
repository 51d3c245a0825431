package dev.rondo.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Arrays;

/** Converts the values of settings between bytes and text. What can't be converted exactly is refused. */
public final class Utf8 {
    /** The JVM's encoding for names of files, arguments and variables. It follows the locale, and can't be chosen. */
    public static final Charset OF_LOCALE = Charset.forName(System.getProperty("sun.jnu.encoding"));

    private static final String NO_TEXT = "argument must be text in UTF-8";

    private Utf8() {}

    public static String decode(byte[] bytes) throws ConfigException {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new ConfigException(NO_TEXT);
        }
    }

    static byte[] encode(String text) throws ConfigException {
        try {
            ByteBuffer bytes = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
            byte[] encoded = new byte[bytes.remaining()];
            bytes.get(encoded);
            return encoded;
        } catch (CharacterCodingException e) {
            throw new ConfigException(NO_TEXT);
        }
    }

    /** Returns the text, if the JVM opens the file whose name has the same bytes. */
    public static String checkedPath(String text) throws ConfigException {
        if (text.indexOf(0) >= 0) {
            throw new ConfigException("a path can't contain a zero byte");
        }
        if (!Arrays.equals(text.getBytes(OF_LOCALE), text.getBytes(UTF_8))) {
            throw new ConfigException("a path beyond ASCII needs a locale with UTF-8; set LC_ALL=C.UTF-8");
        }
        return text;
    }
}
