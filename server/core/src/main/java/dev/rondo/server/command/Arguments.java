package dev.rondo.server.command;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.encoding.LongDouble;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import java.math.BigInteger;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses numbers in command arguments and reports Redis's error messages. Pure functions. */
public final class Arguments {
    private static final Pattern C_INTEGER = Pattern.compile("\\s*+([+-]?)(\\d++)");
    private static final int MAX_C_INTEGER_BYTES = 1024;

    private Arguments() {}

    /** Parses an integer by the rules of Redis's string2ll. Returns null if {@code bytes} is not an integer. */
    public static @Nullable Long longOrNull(byte[] bytes) {
        return Ascii.isLong(bytes) ? Ascii.toLong(bytes) : null;
    }

    /**
     * Parses an integer.
     *
     * @throws CommandException "ERR value is not an integer or out of range"
     */
    public static long toLong(byte[] bytes) {
        if (!Ascii.isLong(bytes)) {
            throw CommandException.notAnInteger();
        }
        return Ascii.toLong(bytes);
    }

    /**
     * Parses an integer from {@code least} to {@code most}.
     *
     * @throws CommandException with {@code error} if the argument is not an integer or is out of range
     */
    public static long toLong(byte[] bytes, long least, long most, String error) {
        if (!Ascii.isLong(bytes)) {
            throw new CommandException(error);
        }
        long value = Ascii.toLong(bytes);
        if (value < least || value > most) {
            throw new CommandException(error);
        }
        return value;
    }

    /**
     * Parses an unsigned integer of 64 bits. Like Redis, it accepts whatever C's {@code strtoull} accepts, except for a
     * plain negative integer. A zero byte ends the number.
     *
     * @throws CommandException with {@code error} for any other argument
     */
    public static long toUnsignedLong(byte[] bytes, String error) {
        if (Ascii.isLong(bytes) && bytes[0] != '-') {
            return Ascii.toLong(bytes);
        }
        Matcher number = C_INTEGER.matcher(bytes.length > MAX_C_INTEGER_BYTES ? "" : Ascii.cString(bytes));
        if (!number.matches() || bytes[0] == '-' && Ascii.isLong(bytes, 0, number.end())) {
            throw new CommandException(error);
        }
        BigInteger magnitude = new BigInteger(number.group(2));
        if (magnitude.bitLength() > Long.SIZE) {
            throw new CommandException(error);
        }
        return number.group(1).equals("-") ? -magnitude.longValue() : magnitude.longValue();
    }

    /**
     * Parses a 32-bit integer.
     *
     * @throws CommandException with Redis's message if the argument is not an integer or does not fit into 32 bits
     */
    public static int toInt(byte[] bytes) {
        long value = toLong(bytes);
        if (value != (int) value) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + Integer.MIN_VALUE + " and " + Integer.MAX_VALUE);
        }
        return (int) value;
    }

    /** Parses an integer whose sign has a meaning of its own, so that it must be possible to negate it. */
    public static long toNegatableLong(byte[] bytes) {
        long number = toLong(bytes);
        if (number == Long.MIN_VALUE) {
            throw new CommandException(
                    "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE);
        }
        return number;
    }

    /** Parses a number as a score is parsed. Throws {@code error} for any other argument. */
    public static double toDouble(byte[] bytes, String error) {
        double value = ScoreText.parse(bytes);
        if (Double.isNaN(value)) {
            throw new CommandException(error);
        }
        return value;
    }

    /**
     * Converts the timeout of a blocking command from seconds, which may have decimals, to milliseconds, rounded up. 0
     * means no timeout.
     */
    public static long timeoutMs(byte[] seconds, long nowMs) {
        LongDouble number = LongDouble.parse(seconds);
        if (number == null && !LongDouble.isInfinity(seconds)) {
            throw new CommandException("ERR timeout is not a float or out of range");
        }
        long ms = number != null ? number.ceilingTimesThousand() : seconds[0] == '-' ? Long.MIN_VALUE : Long.MAX_VALUE;
        if (ms < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        if (ms > Long.MAX_VALUE - nowMs) {
            throw new CommandException("ERR timeout is out of range");
        }
        return ms;
    }

    /** Whether {@code bytes} equals {@code lowerCaseWord}, ignoring case. */
    public static boolean is(byte[] bytes, String lowerCaseWord) {
        return Ascii.equalsIgnoreCase(bytes, lowerCaseWord);
    }

    /** Whether there is an argument at the index, and it is one of the words. */
    public static boolean isAt(byte[][] arguments, int index, String... lowerCaseWords) {
        return index < arguments.length && Stream.of(lowerCaseWords).anyMatch(word -> is(arguments[index], word));
    }

    /** Whether the word is among the arguments from an index on. */
    public static boolean contains(byte[][] arguments, int from, String lowerCaseWord) {
        return Stream.of(arguments).skip(from).anyMatch(argument -> is(argument, lowerCaseWord));
    }

    /** Whether an argument is the first of two lower-case words. It is a syntax error if it is neither. */
    public static boolean isFirstOf(byte[] bytes, String first, String second) {
        boolean isFirst = is(bytes, first);
        if (!isFirst && !is(bytes, second)) {
            throw CommandException.syntax();
        }
        return isFirst;
    }

    /** Parses a glob pattern. */
    public static Glob toGlob(byte[] pattern) {
        return toGlob(pattern, Glob::of);
    }

    private static Glob toGlob(byte[] pattern, Function<byte[], Glob> parser) {
        try {
            return parser.apply(pattern);
        } catch (Glob.TooComplexException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
    }

    /** Parses a glob pattern that ignores the case of letters. */
    public static Glob toGlobIgnoringCase(byte[] pattern) {
        return toGlob(pattern, Glob::ignoringCase);
    }
}
