package dev.rondo.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Formats numbers like C's {@code printf}, and parses them at the beginning of a text like {@code strtod}. Pure
 * functions.
 */
public final class NumberText {
    private static final int MIN_PLAIN_EXPONENT = -4;
    private static final int LUA_DIGITS = 14;
    private static final double MAX_PLAIN = 1e14;

    private NumberText() {}

    /** Formats a number like Lua. */
    public static String lua(double number) {
        if (number == (long) number && Math.abs(number) < MAX_PLAIN && (number != 0 || !isNegative(number))) {
            return Long.toString((long) number);
        }
        return general(number, LUA_DIGITS);
    }

    /** Parses a Lua string as a number, with optional blanks around it. Returns null if it is not a number. */
    static @Nullable Double number(byte[] text) {
        int from = skipBlanks(text, 0);
        Parsed parsed = parse(text, from);
        if (parsed.end() == from) {
            return null;
        }
        int end = skipBlanks(text, parsed.end());
        return end == text.length || text[end] == 0 ? parsed.value() : null;
    }

    /** Returns the first position from {@code from} on that is not white space in C. */
    static int skipBlanks(byte[] text, int from) {
        int at = from;
        while (at < text.length && (text[at] == ' ' || text[at] >= '\t' && text[at] <= '\r')) {
            at++;
        }
        return at;
    }

    /** Formats a number like {@code "%.<digits>g"} in C. */
    public static String general(double number, int digits) {
        if (Double.isNaN(number)) {
            return isNegative(number) ? "-nan" : "nan";
        }
        if (Double.isInfinite(number)) {
            return number > 0 ? "inf" : "-inf";
        }
        if (number == 0) {
            return isNegative(number) ? "-0" : "0";
        }
        BigDecimal rounded = round(number, digits);
        int exponent = exponent(rounded);
        if (exponent >= MIN_PLAIN_EXPONENT && exponent < digits) {
            return rounded.toPlainString();
        }
        return scientific(rounded, exponent);
    }

    /**
     * Formats a number like printf. The number must not be negative.
     *
     * @param conversion 'e', 'f' or 'g'
     * @param precision number of digits after the point; number of all digits for 'g'
     * @param isAlternative whether to keep the point and trailing zeros, like the flag '#'
     */
    public static String printf(double number, char conversion, int precision, boolean isAlternative) {
        if (conversion == 'f') {
            String text = new BigDecimal(number)
                    .setScale(precision, RoundingMode.HALF_EVEN)
                    .toPlainString();
            return precision == 0 && isAlternative ? text + "." : text;
        }
        if (conversion == 'e') {
            return exponential(number, precision, isAlternative);
        }
        int digits = Math.max(1, precision);
        if (!isAlternative) {
            return general(number, digits);
        }
        int exponent = number == 0 ? 0 : exponent(round(number, digits));
        return exponent >= MIN_PLAIN_EXPONENT && exponent < digits
                ? printf(number, 'f', digits - 1 - exponent, true)
                : exponential(number, digits - 1, true);
    }

    private static String exponential(double number, int precision, boolean isAlternative) {
        BigDecimal rounded = number == 0
                ? BigDecimal.ZERO
                : new BigDecimal(number).round(new MathContext(precision + 1, RoundingMode.HALF_EVEN));
        int exponent = number == 0 ? 0 : exponent(rounded);
        StringBuilder digits = new StringBuilder(rounded.unscaledValue().toString());
        while (digits.length() < precision + 1) {
            digits.append('0');
        }
        if (precision > 0 || isAlternative) {
            digits.insert(1, '.');
        }
        return digits.append(exponent < 0 ? "e-" : "e+")
                .append(Math.abs(exponent) < 10 ? "0" : "")
                .append(Math.abs(exponent))
                .toString();
    }

    private static boolean isNegative(double number) {
        return Double.doubleToRawLongBits(number) < 0;
    }

    private static BigDecimal round(double number, int digits) {
        return new BigDecimal(number)
                .round(new MathContext(digits, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
    }

    private static int exponent(BigDecimal number) {
        return number.precision() - number.scale() - 1;
    }

    private static String scientific(BigDecimal number, int exponent) {
        String digits = number.unscaledValue().abs().toString();
        StringBuilder text = new StringBuilder(number.signum() < 0 ? "-" : "").append(digits.charAt(0));
        if (digits.length() > 1) {
            text.append('.').append(digits, 1, digits.length());
        }
        text.append(exponent < 0 ? "e-" : "e+");
        int magnitude = Math.abs(exponent);
        return text.append(magnitude < 10 ? "0" : "").append(magnitude).toString();
    }

    /** A number and the index after it. {@code end} is {@code from} if there is no number. */
    public record Parsed(double value, int end) {}

    /** Parses a number at {@code text[from..)}. Leading blanks are not allowed. */
    public static Parsed parse(byte[] text, int from) {
        Scanner scanner = new Scanner(text, from);
        return scanner.number();
    }

    /** Accepts the same numbers as strtod: decimal and hexadecimal numbers, infinities and NaN. */
    private static final class Scanner {
        private final byte[] text;
        private final int from;
        private int at;

        Scanner(byte[] text, int from) {
            this.text = text;
            this.from = from;
            this.at = from;
        }

        Parsed number() {
            boolean negative = peek(0) == '-';
            if (negative || peek(0) == '+') {
                at++;
            }
            double magnitude = magnitude();
            return at < 0 ? new Parsed(0, from) : new Parsed(negative ? -magnitude : magnitude, at);
        }

        /** Parses a number without a sign. Sets {@code at} to -1 if there is none. */
        private double magnitude() {
            if (isWord("infinity")) {
                at += "infinity".length();
                return Double.POSITIVE_INFINITY;
            }
            if (isWord("inf")) {
                at += "inf".length();
                return Double.POSITIVE_INFINITY;
            }
            if (isWord("nan")) {
                at += "nan".length();
                return Double.NaN;
            }
            boolean hex = peek(0) == '0' && (peek(1) | 0x20) == 'x' && isDigit(peek(2) == '.' ? peek(3) : peek(2), 16);
            return hex ? hexadecimal() : decimal();
        }

        private double decimal() {
            int start = at;
            int digits = skipDigits(10);
            if (peek(0) == '.') {
                at++;
                digits += skipDigits(10);
            }
            if (digits == 0) {
                at = -1;
                return 0;
            }
            skipExponent('e');
            return Double.parseDouble(new String(text, start, at - start, StandardCharsets.ISO_8859_1));
        }

        private double hexadecimal() {
            int start = at;
            at += 2;
            skipDigits(16);
            if (peek(0) == '.') {
                at++;
                skipDigits(16);
            }
            int mantissaEnd = at;
            skipExponent('p');
            String number = new String(text, start, at - start, StandardCharsets.ISO_8859_1);
            return Double.parseDouble(at == mantissaEnd ? number + "p0" : number);
        }

        private void skipExponent(char letter) {
            if ((peek(0) | 0x20) == letter) {
                int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
                if (isDigit(peek(1 + sign), 10)) {
                    at += 1 + sign;
                    skipDigits(10);
                }
            }
        }

        private int skipDigits(int radix) {
            int start = at;
            while (isDigit(peek(0), radix)) {
                at++;
            }
            return at - start;
        }

        private boolean isWord(String lowerCase) {
            for (int i = 0; i < lowerCase.length(); i++) {
                if ((peek(i) | 0x20) != lowerCase.charAt(i)) {
                    return false;
                }
            }
            return true;
        }

        private int peek(int ahead) {
            return at + ahead < text.length ? text[at + ahead] : 0;
        }

        private static boolean isDigit(int c, int radix) {
            return c > 0 && Character.digit(c, radix) >= 0;
        }
    }
}
