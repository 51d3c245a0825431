package dev.rondo.server.resp;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the text of users inside its line. The code that makes a line calls one of these methods, so that no caller has
 * to know which text comes from a user. Pure functions.
 */
public final class OneLine {
    /** Besides CR and LF, readers such as Python's splitlines end a line at other controls, and at these separators. */
    private static final Pattern UNSAFE_CHARS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    /** The line ends among them in UTF-8, and all controls of ASCII. */
    private static final Pattern UNSAFE_BYTES = Pattern.compile("\\p{Cntrl}|\\xc2\\x85|\\xe2\\x80[\\xa8\\xa9]");

    private OneLine() {}

    /** For people, in a log or a terminal: line breaks and other controls become escapes, such as {@code \n}. */
    public static String escaped(String text) {
        return UNSAFE_CHARS.matcher(text).replaceAll(unsafe -> {
            char c = unsafe.group().charAt(0);
            return Matcher.quoteReplacement(
                    c <= 0xff ? Ascii.escaped(c) : "\\u" + HexFormat.of().toHexDigits(c));
        });
    }

    /**
     * For programs, in a reply such as that of INFO: line breaks and other controls become underscores, as in Redis.
     *
     * @param bytes one char for each byte
     * @param separators further characters that would end the field
     */
    public static String field(String bytes, String separators) {
        for (int i = 0; i < bytes.length(); i++) {
            char c = bytes.charAt(i);
            if (c < ' ' || c > '~' || separators.indexOf(c) >= 0) {
                String field = UNSAFE_BYTES.matcher(bytes).replaceAll("_");
                for (int k = 0; k < separators.length(); k++) {
                    field = field.replace(separators.charAt(k), '_');
                }
                return field;
            }
        }
        return bytes;
    }

    /** For a line of RESP, whose readers know only CR and LF: these become blanks, as in Redis. */
    public static String withBlanks(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
