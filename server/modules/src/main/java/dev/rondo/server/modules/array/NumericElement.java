package dev.rondo.server.modules.array;

import static dev.rondo.server.encoding.LongDouble.ZERO;

import dev.rondo.server.encoding.LongDouble;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An element as a number. Redis computes with C's {@code long double}.
 *
 * @param special what a {@link LongDouble} can't be: an infinity, NaN or minus zero. It is 0 for any other number
 */
record NumericElement(LongDouble finite, double special) {
    private static final LongDouble MIN_LONG = LongDouble.ofLong(Long.MIN_VALUE);
    private static final LongDouble MAX_LONG = LongDouble.ofLong(Long.MAX_VALUE);
    private static final Pattern FRACTION = Pattern.compile("-?\\d++\\.\\d++");
    private static final int PRINTED_DIGITS = 17;
    private static final int MIN_PLAIN_EXPONENT = -4;

    /** Returns null if the element is not a number. */
    static @Nullable NumericElement parse(byte[] element) {
        if (Ascii.isLong(element)) {
            return new NumericElement(LongDouble.ofLong(Ascii.toLong(element)), 0);
        }
        if (LongDouble.isInfinity(element)) {
            return new NumericElement(ZERO, element[0] == '-' ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
        }
        LongDouble number = LongDouble.parse(element);
        if (number == null) {
            return null;
        }
        String text = Ascii.string(element);
        if (FRACTION.matcher(text).matches() && text.equals(textOfStored(Double.parseDouble(text)))) {
            number = LongDouble.ofDouble(Double.parseDouble(text));
        }
        return new NumericElement(number, element[0] == '-' && number.compareWith(ZERO) == 0 ? -0.0 : 0);
    }

    /**
     * Redis stores a fraction as a double without its last two bits, if this text equals the element. It then writes
     * that double to files, and computes with it.
     */
    static String textOfStored(double number) {
        double stored = Double.longBitsToDouble(Double.doubleToRawLongBits(number) & ~3L);
        String text = textOf(stored);
        return Double.isFinite(stored) && !text.contains(".") && !text.contains("e") ? text + ".0" : text;
    }

    private static String textOf(double number) {
        return Double.isNaN(number) ? "nan" : ScoreText.text(number);
    }

    NumericElement plus(NumericElement other) {
        double both = special + other.special;
        LongDouble sum = Double.isFinite(both) ? finite.plus(other.finite) : ZERO;
        return sum == null
                ? new NumericElement(ZERO, finite.compareWith(ZERO) * Double.POSITIVE_INFINITY)
                : new NumericElement(sum, both);
    }

    boolean isBelow(NumericElement other) {
        return special == other.special ? finite.isLessThan(other.finite) : special < other.special;
    }

    boolean fitsLong() {
        return special == 0 && finite.compareWith(MIN_LONG) >= 0 && finite.compareWith(MAX_LONG) <= 0;
    }

    /** The number as C prints it with {@code "%.17Lg"}. */
    String text() {
        if (finite.compareWith(ZERO) == 0) {
            return textOf(special);
        }
        BigDecimal rounded = finite.toBigDecimal()
                .round(new MathContext(PRINTED_DIGITS, RoundingMode.HALF_EVEN))
                .stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= MIN_PLAIN_EXPONENT && exponent < PRINTED_DIGITS
                ? rounded.toPlainString()
                : rounded.scaleByPowerOfTen(-exponent).toPlainString() + String.format(Locale.ROOT, "e%+03d", exponent);
    }
}
