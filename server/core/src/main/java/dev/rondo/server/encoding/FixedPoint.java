package dev.rondo.server.encoding;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of {@link LongDouble} for the numbers that counters usually have. It gives exactly the same results,
 * without arithmetic of arbitrary precision. A number is a 128-bit integer with 80 bits after the point, of which at
 * most 64 are significant. Immutable.
 */
public final class FixedPoint {
    private static final int MAX_INTEGER_DIGITS = 13;
    private static final int DECIMALS = 17;
    private static final long TEN_TO_17 = 100_000_000_000_000_000L;
    private static final long FIVE_TO_17 = TEN_TO_17 >> DECIMALS;

    /** The number of bits after the point in {@link #high}. */
    private static final int HIGH_FRACTION_BITS = 16;

    /** Three steps of long division give 63 bits. A remainder of 40 bits, shifted by one step, fits in a long. */
    private static final int DIVISION_STEP_BITS = 21;

    private final boolean isNegative;
    private final long high; // of the magnitude
    private final long low; // unsigned

    /** Rounds a magnitude to 64 significant bits, half to even. */
    private FixedPoint(boolean isNegative, long high, long low) {
        int surplusBits = Long.SIZE - Long.numberOfLeadingZeros(high);
        long surplus = (1L << surplusBits) - 1;
        // Adds just under half of the last kept bit, plus 1 if that bit is set.
        long raised = surplusBits == 0 ? low : low + (surplus >>> 1) + (low >>> surplusBits & 1);
        this.isNegative = isNegative;
        this.high = high + oneIfBelow(raised, low);
        this.low = raised & ~surplus;
    }

    /** Compares without sign. This is the carry of an addition, or the borrow of a subtraction. */
    private static int oneIfBelow(long one, long other) {
        return Long.compareUnsigned(one, other) < 0 ? 1 : 0;
    }

    /**
     * Parses a plain decimal number, with 1 to 13 digits before the point and at most 17 after it. Returns null for any
     * other text, and for most numbers between zero and 2^-15 in magnitude. {@link LongDouble#parse} must decide then.
     */
    public static @Nullable FixedPoint parse(byte[] text) {
        int start = text.length > 0 && text[0] == '-' ? 1 : 0;
        int at = start;
        long integer = 0;
        for (; at < text.length && at - start < MAX_INTEGER_DIGITS && isDigit(text[at]); at++) {
            integer = integer * 10 + text[at] - '0';
        }
        if (at == start || at < text.length && text[at] != '.' || text.length - at - 1 > DECIMALS) {
            return null;
        }
        long decimals = 0;
        for (int i = at + 1; i <= at + DECIMALS; i++) {
            byte digit = i < text.length ? text[i] : (byte) '0';
            if (!isDigit(digit)) {
                return null;
            }
            decimals = decimals * 10 + digit - '0';
        }
        return of(start == 1, integer, decimals);
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }

    /** The bits after the point are {@code decimals * 2^80 / 10^17}, which is {@code decimals * 2^63 / 5^17}. */
    private static @Nullable FixedPoint of(boolean isNegative, long integer, long decimals) {
        long quotient = decimals / FIVE_TO_17;
        long remainder = decimals % FIVE_TO_17;
        long high = integer << HIGH_FRACTION_BITS | quotient >>> 1;
        for (int bits = 0; bits < Long.SIZE - 1; bits += DIVISION_STEP_BITS) {
            remainder <<= DIVISION_STEP_BITS;
            quotient = quotient << DIVISION_STEP_BITS | remainder / FIVE_TO_17;
            remainder %= FIVE_TO_17;
        }
        if (remainder == 0) {
            return new FixedPoint(isNegative, high, quotient);
        }
        // Rounding needs 66 significant bits. The lowest one records that there is a remainder (sticky bit).
        return high < 2 ? null : new FixedPoint(isNegative, high, quotient | 1);
    }

    /** The text of the sum, as {@link LongDouble#plus} and {@link LongDouble#toString} give it. */
    public byte[] sumText(FixedPoint other) {
        if (isNegative == other.isNegative) {
            long sum = low + other.low;
            return new FixedPoint(isNegative, high + other.high + oneIfBelow(sum, low), sum).text();
        }
        long difference = high - other.high - oneIfBelow(low, other.low);
        return difference < 0 ? other.sumText(this) : new FixedPoint(isNegative, difference, low - other.low).text();
    }

    private byte[] text() {
        long rounded = roundedDecimals();
        long integer = (high >>> HIGH_FRACTION_BITS) + rounded / TEN_TO_17;
        long decimals = rounded % TEN_TO_17;
        int start = isNegative && (integer != 0 || decimals != 0) ? 1 : 0;
        int point = start + Ascii.length(integer);
        byte[] text = new byte[decimals == 0 ? point : point + 1 + DECIMALS];
        Arrays.fill(text, 0, start, (byte) '-');
        Ascii.write(integer, text, start);
        if (decimals == 0) {
            return text;
        }
        Ascii.write(TEN_TO_17 + decimals, text, point); // keeps the leading zeros
        text[point] = '.';
        int end = text.length;
        while (text[end - 1] == '0') {
            end--;
        }
        return end == text.length ? text : Arrays.copyOf(text, end);
    }

    /** The bits after the point times {@code 5^17 / 2^63}, rounded half to even. The result is at most 10^17. */
    private long roundedDecimals() {
        long fractionHigh = high & ((1L << HIGH_FRACTION_BITS) - 1);
        long productHigh = fractionHigh * FIVE_TO_17 + Math.unsignedMultiplyHigh(low, FIVE_TO_17);
        long productLow = low * FIVE_TO_17;
        long kept = productHigh << 1 | productLow >>> (Long.SIZE - 1);
        long rest = productLow & Long.MAX_VALUE;
        long half = 1L << (Long.SIZE - 2);
        return rest > half || rest == half && (kept & 1) == 1 ? kept + 1 : kept;
    }
}
