package dev.rondo.server.encoding;

import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts scores to text and back. Scores are printed as in Redis 7.2, with as few digits as identify them, and parsed
 * by the rules of {@code strtod}. Pure functions.
 */
public final class ScoreText {
    private static final double MAX_INTEGER = 0x1p62;
    /** Integers with more trailing zeros than this are printed with an exponent. */
    private static final int MAX_ZEROS = 7;
    /** Fractions with more decimals than this are printed with an exponent, except those near 1. */
    private static final int MAX_DECIMALS = 6;

    private static final int MIN_EXPONENT = 4;

    private static final byte[] INF = Ascii.bytes("inf");
    /** No text of a score is longer than this. */
    public static final int MAX_BYTES = 32;

    /** A long has room for one more digit if it is less than this. */
    private static final long FULL_DIGITS = 100_000_000_000_000_000L;
    /** Integers up to this one are exact doubles. */
    private static final long MAX_EXACT = 1L << 53;
    /** Much more than the relative error of two roundings. */
    private static final double ROUNDING_ERROR = 0x1p-48;
    /** All powers of ten that are exact doubles. */
    private static final double[] POWERS_OF_TEN = {
        1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19,
        1e20, 1e21, 1e22
    };

    private static final int PRECISE_DIGITS = 17;
    private static final int MIN_PLAIN_EXPONENT = -4;
    private static final MathContext PRECISION = new MathContext(PRECISE_DIGITS, RoundingMode.HALF_EVEN);

    private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");
    private static final Pattern HEX =
            Pattern.compile("([+-]?0[xX])([0-9a-fA-F]++\\.?[0-9a-fA-F]*+|\\.[0-9a-fA-F]++)([pP][+-]?\\d++)?");
    private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern NOT_ZERO = Pattern.compile("[1-9a-fA-F]");

    private ScoreText() {}

    // ---- printing ----

    /** Prints integers in full as long as 64 bits certainly hold them, and other numbers with {@link ShortDecimal}. */
    public static String text(double score) {
        return isInteger(score) && score != 0 ? Long.toString((long) score) : Ascii.string(bytes(score));
    }

    /** The bytes of {@link #text}. */
    public static byte[] bytes(double score) {
        if (isInteger(score)) {
            return score == 0 && 1 / score < 0 ? Ascii.bytes("-0") : Ascii.decimal((long) score);
        }
        byte[] text = new byte[MAX_BYTES];
        return Arrays.copyOf(text, write(score, text, 0));
    }

    /**
     * The score as it is in Redis's listpacks, and as ZSCAN shows it for small sets. Minus zero loses its sign there.
     */
    public static byte[] packed(double score) {
        return isInteger(score) ? Ascii.decimal((long) score) : bytes(score);
    }

    /** Whether the text of a score is that of an integer. */
    public static boolean isInteger(double score) {
        return Math.abs(score) <= MAX_INTEGER && score == (long) score;
    }

    /** Writes the text of a score that fails {@link #isInteger}, and returns its end. Needs {@link #MAX_BYTES}. */
    public static int write(double score, byte[] target, int at) {
        int start = at;
        if (score < 0) {
            target[start++] = '-';
        }
        if (Double.isInfinite(score)) {
            System.arraycopy(INF, 0, target, start, INF.length);
            return start + INF.length;
        }
        ShortDecimal decimal = ShortDecimal.of(Math.abs(score));
        return layOut(decimal.digits(), decimal.exponent(), target, start);
    }

    private static int layOut(long digits, int exponent, byte[] target, int at) {
        int count = Ascii.length(digits);
        int magnitude = count - 1 + exponent; // exponent of the first digit
        if (exponent >= 0 && magnitude < count + MAX_ZEROS) {
            return writeZeros(exponent, target, Ascii.write(digits, target, at));
        }
        if (exponent < 0 && (-exponent <= MAX_DECIMALS || Math.abs(magnitude) < MIN_EXPONENT)) {
            int end = Ascii.write(digits, target, writeZeros(Math.max(0, -magnitude), target, at));
            return insertPoint(target, end + exponent, end);
        }
        int end = Ascii.write(digits, target, at);
        end = count > 1 ? insertPoint(target, at + 1, end) : end;
        target[end] = 'e';
        target[end + 1] = (byte) (magnitude < 0 ? '-' : '+');
        return Ascii.write(Math.abs(magnitude), target, end + 2);
    }

    private static int writeZeros(int count, byte[] target, int at) {
        Arrays.fill(target, at, at + count, (byte) '0');
        return at + count;
    }

    /** Returns the new end. */
    private static int insertPoint(byte[] text, int at, int end) {
        System.arraycopy(text, at, text, at + 1, end - at);
        text[at] = '.';
        return end + 1;
    }

    /** The score as ZSCAN shows it for large sets: C's {@code "%.17g"}. */
    public static byte[] precise(double score) {
        if (score == 0 || Double.isInfinite(score)) {
            return bytes(score);
        }
        BigDecimal rounded = new BigDecimal(score).round(PRECISION).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent >= MIN_PLAIN_EXPONENT && exponent < PRECISE_DIGITS) {
            return Ascii.bytes(rounded.toPlainString());
        }
        String digits = rounded.unscaledValue().abs().toString();
        StringBuilder text = new StringBuilder(score < 0 ? "-" : "").append(digits.charAt(0));
        if (digits.length() > 1) {
            text.append('.').append(digits, 1, digits.length());
        }
        int magnitude = Math.abs(exponent);
        text.append(exponent < 0 ? "e-" : "e+")
                .append(magnitude < 10 ? "0" : "")
                .append(magnitude);
        return Ascii.bytes(text.toString());
    }

    // ---- parsing ----

    /** Parses the whole text. Returns NaN if it is not a number, or too large or too small. */
    public static double parse(byte[] text) {
        return Ascii.isLong(text) ? Ascii.toLong(text) : parse(text, 0, text.length);
    }

    /** The same for {@code text[from..to)}. */
    public static double parse(byte[] text, int from, int to) {
        boolean hasSign = from < to && (text[from] == '-' || text[from] == '+');
        double usual = parseUsual(text, hasSign ? from + 1 : from, to);
        if (Double.isNaN(usual)) {
            return parse(Ascii.string(Arrays.copyOfRange(text, from, to)), false);
        }
        return text[from] == '-' ? -usual : usual;
    }

    /**
     * Parses up to 18 significant digits with at most one point and a small exponent, but without a sign. Returns NaN
     * if the text needs the general way, which takes twenty times as long.
     */
    private static double parseUsual(byte[] text, int from, int to) {
        long digits = 0;
        int point = -1; // none yet
        int at = from;
        for (; at < to; at++) {
            if (text[at] >= '0' && text[at] <= '9' && digits < FULL_DIGITS) {
                digits = 10 * digits + text[at] - '0';
            } else if (text[at] == '.' && point < 0) {
                point = at;
            } else {
                break;
            }
        }
        if (at - from == (point < 0 ? 0 : 1)) {
            return Double.NaN; // no digit
        }
        long decimals = point < 0 ? 0 : at - point - 1;
        if (at < to) {
            int exponent = at + 2; // after the letter and the sign
            boolean isExponent = exponent < to && text[at] == 'e' && (text[at + 1] == '-' || text[at + 1] == '+');
            if (!isExponent || to - exponent > 2 || !Ascii.isLong(text, exponent, to) || text[exponent] == '-') {
                return Double.NaN;
            }
            decimals += (text[at + 1] == '-' ? 1 : -1) * Ascii.toLong(text, exponent, to);
        }
        return decimals < 0 || decimals >= POWERS_OF_TEN.length
                ? Double.NaN
                : quotient(digits, POWERS_OF_TEN[(int) decimals]);
    }

    /**
     * The double nearest to the exact quotient; NaN if that is almost in the middle between two doubles.
     *
     * <p>A division rounds correctly if the digits are an exact double. Otherwise the quotient needs a correction. Both
     * parts of the remainder are exact, so only their sum and its division are rounded. The result is certain if it is
     * the same with a slightly smaller and a slightly larger correction.
     */
    private static double quotient(long digits, double divisor) {
        double rounded = (double) digits;
        double rough = rounded / divisor;
        if (digits <= MAX_EXACT) {
            return rough;
        }
        double correction = (Math.fma(-rough, divisor, rounded) + (double) (digits - (long) rounded)) / divisor;
        double nearest = rough + correction * (1 - ROUNDING_ERROR);
        return nearest == rough + correction * (1 + ROUNDING_ERROR) ? nearest : Double.NaN;
    }

    /**
     * Parses one end of a range of scores, {@code text[from..)}. This is {@link #parse} with some exceptions:
     *
     * <ul>
     *   <li>An empty text is 0.
     *   <li>Leading blanks are skipped.
     *   <li>A zero byte ends the text.
     *   <li>Numbers that are too large or too small become infinite or zero.
     * </ul>
     */
    public static double parseEnd(byte[] text, int from) {
        if (Ascii.isLong(text, from, text.length)) {
            return Ascii.toLong(text, from, text.length);
        }
        return parseLoosely(Ascii.cString(text).substring(from));
    }

    private static double parseLoosely(String text) {
        if (text.isEmpty()) {
            return 0;
        }
        int start = 0;
        while (start < text.length() && isSpace(text.charAt(start))) {
            start++;
        }
        return parse(text.substring(start), true);
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    private static double parse(String text, boolean outOfRange) {
        if (INFINITY.matcher(text).matches()) {
            return text.charAt(0) == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        }
        Matcher hex = HEX.matcher(text);
        String mantissa;
        double value;
        if (hex.matches()) {
            mantissa = hex.group(2);
            value = Double.parseDouble(hex.group(3) == null ? text + "p0" : text);
        } else {
            Matcher decimal = DECIMAL.matcher(text);
            if (!decimal.matches()) {
                return Double.NaN;
            }
            mantissa = decimal.group(1);
            value = Double.parseDouble(text);
        }
        boolean lost = Double.isInfinite(value)
                || value == 0 && NOT_ZERO.matcher(mantissa).find();
        return lost && !outOfRange ? Double.NaN : value;
    }
}
