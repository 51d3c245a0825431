package dev.rondo.server.types.geo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

class TrigonometryTest {
    private static final int TRIES = 20_000;
    /** One in a thousand; of those of StrictMath it is one in ten. */
    private static final int MAX_OFF = 20;

    /** A number of about 106 bits: the sum of a double and a much smaller one. */
    private record Precise(double high, double low) {
        static Precise sum(double a, double b) {
            double sum = a + b;
            double rest = sum - a;
            return new Precise(sum, (a - (sum - rest)) + (b - rest));
        }

        static Precise quickSum(double large, double small) {
            double sum = large + small;
            return new Precise(sum, small - (sum - large));
        }

        Precise plus(Precise other) {
            Precise highs = sum(high, other.high);
            Precise lows = sum(low, other.low);
            Precise sum = quickSum(highs.high, highs.low + lows.high);
            return quickSum(sum.high, sum.low + lows.low);
        }

        Precise times(Precise other) {
            double product = high * other.high;
            double error = Math.fma(high, other.high, -product);
            return quickSum(product, error + (high * other.low + low * other.high));
        }

        /** Divides by a number that a double can hold. */
        Precise over(double divisor) {
            double quotient = high / divisor;
            double rest = Math.fma(-quotient, divisor, high) + low;
            return quickSum(quotient, rest / divisor);
        }

        Precise negated() {
            return new Precise(-high, -low);
        }
    }

    /** The series of sine (from 1) or cosine (from 0), to about 30 digits. */
    private static Precise series(double x, int from) {
        Precise exact = new Precise(x, 0);
        Precise square = exact.times(exact).negated();
        Precise term = from == 1 ? exact : new Precise(1, 0);
        Precise sum = term;
        for (int i = from + 1; term.high != 0 && i < 80; i += 2) {
            term = term.times(square).over((double) i * (i + 1));
            sum = sum.plus(term);
        }
        return sum;
    }

    private static void assertNearlyAlwaysNearest(DoubleUnaryOperator function, int from, double most) {
        Random random = new Random(7);
        int off = 0;
        for (int i = 0; i < TRIES; i++) {
            double x = most * (2 * random.nextDouble() - 1);
            double expected = series(x, from).high;
            double actual = function.applyAsDouble(x);
            assertTrue(Math.abs(expected - actual) <= Math.ulp(expected), () -> "at " + x);
            off += expected == actual ? 0 : 1;
        }
        assertTrue(off <= MAX_OFF, off + " are off by one");
    }

    @Test
    void sinesAreTheNearestDoubles() {
        assertNearlyAlwaysNearest(Trigonometry::sin, 1, Math.PI);
        assertNearlyAlwaysNearest(Trigonometry::sin, 1, 0.01);
    }

    @Test
    void cosinesAreTheNearestDoubles() {
        assertNearlyAlwaysNearest(Trigonometry::cos, 0, Math.PI / 2);
        assertNearlyAlwaysNearest(Trigonometry::cos, 0, 0.01);
    }

    /** The sine of the nearest double is nearer to the argument than those of its neighbours. */
    @Test
    void arcsinesAreTheNearestDoubles() {
        Random random = new Random(7);
        int off = 0;
        for (int i = 0; i < TRIES; i++) {
            double y = random.nextDouble();
            double x = Trigonometry.asin(y);
            double error = error(x, y);
            for (double neighbour : new double[] {Math.nextUp(x), Math.nextDown(x)}) {
                off += error(neighbour, y) < error ? 1 : 0;
            }
        }
        assertTrue(off <= MAX_OFF, off + " are off by one");
    }

    /** The distance from {@code y} to the sine of {@code x}. */
    private static double error(double x, double y) {
        return Math.abs(series(x, 1).plus(new Precise(-y, 0)).high);
    }

    @Test
    void theEndsOfTheRangesAreExact() {
        assertEquals(0.0, Trigonometry.sin(0));
        assertEquals(1.0, Trigonometry.cos(0));
        assertEquals(1.0, Trigonometry.sin(Math.PI / 2));
        assertEquals(1.2246467991473532e-16, Trigonometry.sin(Math.PI));
        assertEquals(6.123233995736766e-17, Trigonometry.cos(Math.PI / 2));
        assertEquals(0.0, Trigonometry.asin(0));
        assertEquals(Math.PI / 2, Trigonometry.asin(1));
    }
}
