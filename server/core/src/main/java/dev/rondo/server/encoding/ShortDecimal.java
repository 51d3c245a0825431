package dev.rondo.server.encoding;

import java.math.BigInteger;

/**
 * A positive double as a short decimal: as few digits as identify the double, and those nearest to it. Reading the
 * digits gives the same double again.
 *
 * <p>The algorithm is Grisu2 by Florian Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with Integers"
 * (2010), with 64-bit integers and the powers of ten that Redis uses. About one number in a thousand gets more digits
 * than necessary, as in Redis.
 *
 * @param digits the digits as a number, at most 17
 * @param exponent the power of ten to multiply the digits by
 */
record ShortDecimal(long digits, int exponent) {
    private static final int FRACTION_BITS = 52;
    private static final long IMPLICIT_BIT = 1L << FRACTION_BITS;
    private static final int EXPONENT_BIAS = 1023 + FRACTION_BITS;

    /** Numbers are scaled by a power of ten to bring their binary exponent into this range. */
    private static final int MIN_SCALED = -60;

    private static final int MAX_SCALED = -32;
    private static final double LOG10_OF_2 = 0.30102999566398114;
    private static final int FIRST_POWER = -348;
    private static final int POWER_STEP = 8;
    private static final int POWERS = 87;
    /** 10^(FIRST_POWER + i * POWER_STEP) is SIGNIFICANDS[i] * 2^EXPONENTS[i], rounded to 64 bits. */
    private static final long[] SIGNIFICANDS = new long[POWERS];

    private static final int[] EXPONENTS = new int[POWERS];

    static {
        for (int i = 0; i < POWERS; i++) {
            int power = FIRST_POWER + i * POWER_STEP;
            BigInteger ten = BigInteger.TEN.pow(Math.abs(power));
            EXPONENTS[i] = power >= 0 ? ten.bitLength() - Long.SIZE : -(ten.bitLength() + Long.SIZE - 1);
            BigInteger doubled = power >= 0 // one extra bit for rounding
                    ? ten.shiftLeft(1).shiftRight(EXPONENTS[i])
                    : BigInteger.ONE.shiftLeft(1 - EXPONENTS[i]).divide(ten);
            SIGNIFICANDS[i] = doubled.add(BigInteger.ONE).shiftRight(1).longValue();
        }
    }

    /** The digits of a positive finite number. */
    static ShortDecimal of(double value) {
        long bits = Double.doubleToRawLongBits(value);
        int biased = (int) (bits >>> FRACTION_BITS);
        long fraction = bits & (IMPLICIT_BIT - 1) | (biased == 0 ? 0 : IMPLICIT_BIT);
        int shift = Long.numberOfLeadingZeros(fraction);
        int exponent = Math.max(1, biased) - EXPONENT_BIAS - shift;
        long number = fraction << shift;
        long half = 1L << (shift - 1); // half the distance to the next double
        int power = power(exponent);
        long scale = SIGNIFICANDS[power];
        long scaled = product(number, scale);
        long most = product(number + half, scale) - 1; // numbers from least to most are read as this double
        long least = product(number - (fraction == IMPLICIT_BIT ? half / 2 : half), scale) + 1;
        int places = -(exponent + EXPONENTS[power] + Long.SIZE);
        return generate(most, most - least, most - scaled, places, -(FIRST_POWER + power * POWER_STEP));
    }

    /** The power of ten that brings a number with this exponent into the range. */
    private static int power(int exponent) {
        int guess = (int) (-(exponent + POWERS) * LOG10_OF_2);
        int power = (guess - FIRST_POWER) / POWER_STEP;
        while (exponent + EXPONENTS[power] + Long.SIZE < MIN_SCALED) {
            power++;
        }
        while (exponent + EXPONENTS[power] + Long.SIZE > MAX_SCALED) {
            power--;
        }
        return power;
    }

    /** The upper half of the product of two unsigned numbers, rounded. */
    private static long product(long a, long b) {
        return Math.unsignedMultiplyHigh(a, b) + (a * b >>> 63);
    }

    /**
     * Takes as few digits of the largest allowed number as leave a rest within the tolerance.
     *
     * @param gap distance of the number itself from the largest allowed one
     * @param places number of bits after the binary point
     */
    private static ShortDecimal generate(long most, long tolerance, long gap, int places, int exponent) {
        long one = 1L << places;
        long digits = most >>> places;
        long rest = most & (one - 1);
        if (Long.compareUnsigned(rest, tolerance) <= 0) { // the whole part has enough digits, or too many
            long unit = one;
            int dropped = 0;
            for (; Long.compareUnsigned(rest + digits % 10 * unit, tolerance) <= 0; dropped++) {
                rest += digits % 10 * unit;
                digits /= 10;
                unit *= 10;
            }
            return new ShortDecimal(digits - steps(rest, tolerance, gap, unit), exponent + dropped);
        }
        long finer = tolerance;
        long finerGap = gap;
        for (int left = -1; ; left--) {
            rest *= 10;
            finer *= 10;
            finerGap *= 10;
            digits = 10 * digits + (rest >>> places);
            rest &= one - 1;
            if (Long.compareUnsigned(rest, finer) < 0) {
                return new ShortDecimal(digits - steps(rest, finer, finerGap, one), exponent + left);
            }
        }
    }

    /** How often to decrement the last digit to get as near to the number as possible. */
    private static int steps(long rest, long tolerance, long gap, long unit) {
        int steps = 0;
        long below = rest; // distance of the digits from the largest allowed number
        while (Long.compareUnsigned(below, gap) < 0
                && Long.compareUnsigned(tolerance - below, unit) >= 0
                && (Long.compareUnsigned(below + unit, gap) < 0
                        || Long.compareUnsigned(gap - below, below + unit - gap) > 0)) {
            steps++;
            below += unit;
        }
        return steps;
    }
}
