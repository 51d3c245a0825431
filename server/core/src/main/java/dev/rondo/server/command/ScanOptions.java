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
 * @param namesOnly whether the reply omits values or scores
 */
public record ScanOptions(
        long count, @Nullable Glob pattern, @Nullable String type, boolean namesOnly) {
    private static final long DEFAULT_COUNT = 10;

    /** Parses the options of SCAN, which follow the cursor. */
    public static ScanOptions ofScan(byte[][] arguments) {
        return parse(arguments, 2, "scan");
    }

    /** Parses the options for a scan of one collection, which follow the key and the cursor. */
    public static ScanOptions ofCollection(Call call) {
        return parse(call.arguments(), 3, call.spec().name());
    }

    private static ScanOptions parse(byte[][] arguments, int from, String command) {
        long count = DEFAULT_COUNT;
        byte[] pattern = null;
        String type = null;
        boolean namesOnly = false;
        for (int i = from; i < arguments.length; i++) {
            byte[] option = arguments[i];
            if (omitsValues(option, command)) {
                namesOnly = true;
                continue;
            }
            if (i + 1 == arguments.length) {
                throw CommandException.syntax();
            }
            byte[] value = arguments[++i];
            if (Arguments.is(option, "count")) {
                count = Arguments.toLong(value);
                if (count < 1) {
                    throw CommandException.syntax();
                }
            } else if (Arguments.is(option, "match")) {
                pattern = value.length == 1 && value[0] == '*' ? null : value;
            } else if (command.equals("scan") && Arguments.is(option, "type")) {
                type = Ascii.string(value);
            } else {
                throw CommandException.syntax();
            }
        }
        return new ScanOptions(count, pattern == null ? null : Arguments.toGlob(pattern), type, namesOnly);
    }

    private static boolean omitsValues(byte[] option, String command) {
        if (!Arguments.is(option, "novalues")) {
            return command.equals("zscan") && Arguments.is(option, "noscores");
        }
        if (!command.equals("hscan")) {
            throw new CommandException("ERR NOVALUES option can only be used in HSCAN");
        }
        return true;
    }

    /** Parses a cursor, which is an unsigned number. */
    public static long cursor(byte[] text) {
        return Arguments.toUnsignedLong(text, "ERR invalid cursor");
    }

    boolean matches(byte[] name) {
        return pattern == null || pattern.matches(name);
    }
}
