package dev.rondo.server.modules.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import tools.jackson.core.io.NumberOutput;

/** Pure functions on the values of {@link Kind#NUMBER}. */
final class JsonNumbers {
    private static final int MIN_PLAIN_EXPONENT = -5;
    private static final int MAX_PLAIN_EXPONENT = 15;

    private JsonNumbers() {}

    static Number unsigned(long bits) {
        return bits >= 0 ? Long.valueOf(bits) : new BigInteger(Long.toUnsignedString(bits));
    }

    static Double finite(double number) throws MalformedJsonException {
        if (!Double.isFinite(number)) {
            throw new MalformedJsonException("number out of range");
        }
        return number;
    }

    static int compare(Number one, Number other) {
        if (one instanceof Long first && other instanceof Long second) {
            return first.compareTo(second);
        } else if (one instanceof BigInteger first && other instanceof BigInteger second) {
            return first.compareTo(second);
        }
        return Double.compare(one.doubleValue() + 0.0, other.doubleValue() + 0.0); // the sum turns -0.0 into 0.0
    }

    /** The shortest text, in Redis's notation. Unlike {@link Double#toString}, it is the same in all Java versions. */
    static String text(Number number) {
        if (!(number instanceof Double)) {
            return number.toString();
        }
        String text = NumberOutput.toString(number.doubleValue(), true);
        int mark = text.indexOf('E');
        if (mark < 0) {
            return text;
        }
        int exponent = Integer.parseInt(text.substring(mark + 1));
        if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
            return text.replace(".0E", "E").replace('E', 'e');
        }
        BigDecimal digits = new BigDecimal(text).stripTrailingZeros();
        return digits.toPlainString() + (digits.scale() > 0 ? "" : ".0");
    }
}
