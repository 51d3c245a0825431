package dev.rondo.server.encoding;

import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A finite number of C's {@code long double} on x86-64 (64 bits of precision, 15 bits of exponent). Redis computes
 * INCRBYFLOAT with this type.
 *
 * <p>A number is parsed by the rules of {@code strtold}, rounded after each step as the processor does, and printed as
 * {@code "%.17Lf"} without trailing zeros. Immutable.
 */
public final class LongDouble {
    private static final int PRECISION_BITS = 64;
    private static final int DOUBLE_FRACTION_BITS = 52;
    private static final int MAX_EXPONENT_BITS = 16384;
    /** The last bit of the smallest (subnormal) number is worth 2 to this power. */
    private static final int MIN_EXPONENT = -16445;

    private static final int PRINTED_DECIMALS = 17;
    /** Redis parses in a buffer of 5 KB. */
    private static final int MAX_CHARS = 5 * 1024 - 1;
    /** With this exponent every number of at most {@link #MAX_CHARS} digits overflows or vanishes. */
    private static final int FAR_EXPONENT = 1_000_000;

    /** The powers of ten that usual numbers need. */
    private static final List<BigInteger> POWERS_OF_TEN =
            Stream.iterate(BigInteger.ONE, BigInteger.TEN::multiply).limit(32).toList();

    public static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0);

    /** The largest number. */
    public static final LongDouble MAX = new LongDouble(
            BigInteger.ONE.shiftLeft(PRECISION_BITS).subtract(BigInteger.ONE), MAX_EXPONENT_BITS - PRECISION_BITS);

    /** Stands for infinity in comparisons. Its sum with any number is out of range. */
    public static final LongDouble BEYOND_RANGE = new LongDouble(BigInteger.ONE, MAX_EXPONENT_BITS + 1);

    // The number is mantissa * 2^exponent.
    private final BigInteger mantissa;
    private final int exponent;

    private LongDouble(BigInteger mantissa, int exponent) {
        this.mantissa = mantissa;
        this.exponent = exponent;
    }

    /** Exactly this finite double. */
    public static LongDouble ofDouble(double number) {
        int lastBit = Math.getExponent(number) - DOUBLE_FRACTION_BITS;
        return new LongDouble(BigInteger.valueOf((long) Math.scalb(number, -lastBit)), lastBit);
    }

    /** Exactly this integer. */
    public static LongDouble ofLong(long number) {
        return new LongDouble(BigInteger.valueOf(number), 0);
    }

    /** Returns -1, 0 or 1 if this number is less than, equal to or greater than the other one. */
    public int compareWith(LongDouble other) {
        int lower = Math.min(exponent, other.exponent);
        return mantissa.shiftLeft(exponent - lower).compareTo(other.mantissa.shiftLeft(other.exponent - lower));
    }

    /** The number without its fraction. The result must fit into a long. */
    public long truncated() {
        return mantissa.signum() * mantissa.abs().shiftLeft(exponent).longValue();
    }

    /** Exactly this number. */
    public BigDecimal toBigDecimal() {
        return exponent >= 0
                ? new BigDecimal(mantissa.shiftLeft(exponent))
                : new BigDecimal(mantissa.multiply(BigInteger.valueOf(5).pow(-exponent)), -exponent);
    }

    /** Whether the text is an infinity. C parses infinities, but no sum may be one. */
    public static boolean isInfinity(byte[] text) {
        int from = text.length > 0 && (text[0] == '+' || text[0] == '-') ? 1 : 0;
        String word = text.length > 9 ? "" : Ascii.string(text).substring(from).toLowerCase(Locale.ROOT);
        return word.equals("inf") || word.equals("infinity");
    }

    /**
     * The number nearest to {@code text}; null if the text is not a number, for example because of blanks around it, or
     * if the number is infinite or out of range.
     */
    public static @Nullable LongDouble parse(byte[] text) {
        return text.length > MAX_CHARS ? null : new Scanner(text).number();
    }

    /** The sum as the processor rounds it; null when it is infinite. */
    public @Nullable LongDouble plus(LongDouble other) {
        int lower = Math.min(exponent, other.exponent);
        return round(mantissa.shiftLeft(exponent - lower).add(other.mantissa.shiftLeft(other.exponent - lower)), lower);
    }

    public LongDouble negate() {
        return new LongDouble(mantissa.negate(), exponent);
    }

    public boolean isLessThan(LongDouble other) {
        return compareWith(other) < 0;
    }

    /**
     * 1000 times the number, rounded as the processor does, and then rounded up; the nearest long if it is out of
     * range.
     */
    public long ceilingTimesThousand() {
        LongDouble product = round(mantissa.multiply(powerOfTen(3)), exponent);
        // A shift to the right rounds down.
        BigInteger ceiling = product == null
                ? null
                : product.mantissa.negate().shiftLeft(product.exponent).negate();
        if (ceiling == null || ceiling.bitLength() >= Long.SIZE) {
            return mantissa.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        return ceiling.longValue();
    }

    /** As {@code "%.17Lf"} prints it, without trailing zeros; never "-0". */
    @Override
    public String toString() {
        BigInteger unit = powerOfTen(PRINTED_DECIMALS);
        BigInteger printed = shiftRightRounded(mantissa.abs().multiply(unit), -exponent);
        BigInteger[] parts = printed.divideAndRemainder(unit);
        StringBuilder text = new StringBuilder(mantissa.signum() < 0 && printed.signum() != 0 ? "-" : "");
        text.append(parts[0].bitLength() < Long.SIZE ? Long.toString(parts[0].longValue()) : parts[0].toString());
        if (parts[1].signum() != 0) {
            int point = text.length();
            text.append(unit.longValue() + parts[1].longValue()).setCharAt(point, '.'); // keeps the leading zeros
            while (text.charAt(text.length() - 1) == '0') {
                text.setLength(text.length() - 1);
            }
        }
        return text.toString();
    }

    private static BigInteger powerOfTen(int power) {
        return power < POWERS_OF_TEN.size() ? POWERS_OF_TEN.get(power) : BigInteger.TEN.pow(power);
    }

    /** The number nearest to {@code exact * 2^exponent}, the even one of two; null beyond the largest. */
    private static @Nullable LongDouble round(BigInteger exact, int exponent) {
        if (exact.signum() == 0) {
            return ZERO;
        }
        BigInteger magnitude = exact.abs();
        int surplus = Math.max(0, Math.max(magnitude.bitLength() - PRECISION_BITS, MIN_EXPONENT - exponent));
        BigInteger rounded = shiftRightRounded(magnitude, surplus);
        return rounded.bitLength() + exponent + surplus > MAX_EXPONENT_BITS
                ? null
                : new LongDouble(exact.signum() < 0 ? rounded.negate() : rounded, exponent + surplus);
    }

    /** {@code magnitude / 2^bits}, rounded half to even. */
    private static BigInteger shiftRightRounded(BigInteger magnitude, int bits) {
        BigInteger kept = magnitude.shiftRight(bits);
        boolean isUp =
                bits > 0 && magnitude.testBit(bits - 1) && (kept.testBit(0) || magnitude.getLowestSetBit() < bits - 1);
        return isUp ? kept.add(BigInteger.ONE) : kept;
    }

    /** As {@link #round}, for {@code digits * 10^power}. The digits must be positive. */
    private static @Nullable LongDouble roundDecimal(BigInteger digits, int power) {
        if (power >= 0) {
            return round(digits.multiply(powerOfTen(power)), 0);
        }
        // The quotient has at least two extra bits for rounding. The lowest is a sticky bit.
        BigInteger divisor = powerOfTen(-power);
        int shift = Math.max(0, PRECISION_BITS + 2 + divisor.bitLength() - digits.bitLength());
        BigInteger[] parts = digits.shiftLeft(shift).divideAndRemainder(divisor);
        return round(parts[1].signum() == 0 ? parts[0] : parts[0].setBit(0), -shift);
    }

    /** Reads the decimal and hexadecimal forms of C. */
    private static final class Scanner {
        private final byte[] text;
        private int at;

        Scanner(byte[] text) {
            this.text = text;
        }

        /** The nearest number if it is the whole text; null otherwise, or if it is out of range. */
        @Nullable LongDouble number() {
            boolean negative = at < text.length && text[at] == '-';
            if (at < text.length && (text[at] == '-' || text[at] == '+')) {
                at++;
            }
            boolean hex = at + 1 < text.length && text[at] == '0' && Ascii.lower(text[at + 1]) == 'x';
            at += hex ? 2 : 0;
            LongDouble magnitude = hex ? scaled(16, 'p') : scaled(10, 'e');
            return magnitude == null || !negative ? magnitude : magnitude.negate();
        }

        private @Nullable LongDouble scaled(int radix, char exponentMark) {
            StringBuilder digits = new StringBuilder();
            digits(digits, radix);
            int fraction = 0;
            if (at < text.length && text[at] == '.') {
                at++;
                int before = digits.length();
                digits(digits, radix);
                fraction = digits.length() - before;
            }
            if (digits.isEmpty()) {
                return null;
            }
            Integer exponent = exponent(exponentMark);
            if (exponent == null || at != text.length) {
                return null;
            }
            BigInteger mantissa = new BigInteger(digits.toString(), radix);
            if (mantissa.signum() == 0) {
                return ZERO;
            }
            if (Math.abs(exponent) >= FAR_EXPONENT) {
                return null; // certainly an overflow or an underflow
            }
            if (radix == 10) {
                return outOfReach(digits, fraction, exponent)
                        ? null
                        : unlessZero(roundDecimal(mantissa, exponent - fraction));
            }
            int power = exponent - 4 * fraction;
            if (Math.abs(power + mantissa.bitLength()) > 2 * MAX_EXPONENT_BITS) {
                return null;
            }
            return unlessZero(round(mantissa, power));
        }

        /** A number that becomes zero by rounding is out of range. */
        private static @Nullable LongDouble unlessZero(@Nullable LongDouble rounded) {
            return rounded == null || rounded.mantissa.signum() == 0 ? null : rounded;
        }

        /**
         * Whether the decimal exponent of the first digit shows that the number is out of range, without rounding it.
         */
        private static boolean outOfReach(StringBuilder digits, int fraction, int exponent) {
            int zeros = 0;
            while (digits.charAt(zeros) == '0') {
                zeros++;
            }
            int magnitude = digits.length() - zeros - fraction + exponent;
            return Math.abs(magnitude) > 5_000;
        }

        private void digits(StringBuilder target, int radix) {
            for (; at < text.length && text[at] >= 0 && Character.digit(text[at], radix) >= 0; at++) {
                target.append((char) text[at]);
            }
        }

        /** The exponent; 0 if there is none; null if its mark has no digits. Limited to {@link #FAR_EXPONENT}. */
        private @Nullable Integer exponent(char mark) {
            if (at == text.length || Ascii.lower(text[at]) != mark) {
                return 0;
            }
            at++;
            boolean negative = at < text.length && text[at] == '-';
            if (at < text.length && (text[at] == '-' || text[at] == '+')) {
                at++;
            }
            StringBuilder digits = new StringBuilder();
            digits(digits, 10);
            if (digits.isEmpty()) {
                return null;
            }
            BigInteger value = new BigInteger(digits.toString());
            int magnitude = value.min(BigInteger.valueOf(FAR_EXPONENT)).intValue();
            return negative ? -magnitude : magnitude;
        }
    }
}
