package dev.rondo.server.command;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/**
 * The options of SCAN, HSCAN, SSCAN and ZSCAN. Immutable.
 *
 * @param count approximate number of elements to visit in one call
 * @param pattern the pattern that the elements must match; null for all elements
 * @param type the name of the type that a key must have; null for any type
 */
public record ScanOptions(long count, @Nullable Glob pattern, @Nullable String type) {
    private static final long DEFAULT_COUNT = 10;

    /** Parses the options of SCAN, which follow the cursor. */
    public static ScanOptions ofScan(byte[][] arguments) {
        return parse(arguments, 2, true);
    }

    /** Parses the options for a scan of one collection, which follow the key and the cursor. */
    public static ScanOptions ofCollection(byte[][] arguments) {
        return parse(arguments, 3, false);
    }

    private static ScanOptions parse(byte[][] arguments, int from, boolean ofKeys) {
        long count = DEFAULT_COUNT;
        byte[] pattern = null;
        String type = null;
        for (int i = from; i < arguments.length; i += 2) {
            if (i + 1 == arguments.length) {
                throw CommandException.syntax();
            }
            byte[] option = arguments[i];
            byte[] value = arguments[i + 1];
            if (Arguments.is(option, "count")) {
                count = Arguments.toLong(value);
                if (count < 1) {
                    throw CommandException.syntax();
                }
            } else if (Arguments.is(option, "match")) {
                pattern = value.length == 1 && value[0] == '*' ? null : value;
            } else if (ofKeys && Arguments.is(option, "type")) {
                type = Ascii.string(value);
            } else {
                throw CommandException.syntax();
            }
        }
        return new ScanOptions(count, pattern == null ? null : Arguments.toGlob(pattern), type);
    }

    /** Parses a cursor. As with C's strtoul, a zero byte ends the number, but leading blanks are not allowed. */
    public static long cursor(byte[] text) {
        String digits = Ascii.cString(text);
        if (digits.isEmpty()) {
            return 0;
        }
        boolean negative = digits.startsWith("-");
        if (negative || digits.startsWith("+")) {
            digits = digits.substring(1);
        }
        if (digits.isEmpty() || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new CommandException("ERR invalid cursor");
        }
        try {
            long value = Long.parseUnsignedLong(digits);
            return negative ? -value : value;
        } catch (NumberFormatException e) {
            throw new CommandException("ERR invalid cursor");
        }
    }

    boolean matches(byte[] name) {
        return pattern == null || pattern.matches(name);
    }
}
