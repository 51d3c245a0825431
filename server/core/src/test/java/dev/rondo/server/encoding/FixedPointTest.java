package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@link LongDouble} is the model. */
class FixedPointTest {
    private static final int SUMS = Integer.getInteger("rondo.sums", 100_000);

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void randomSumsAreThoseOfLongDouble() {
        int compared = 0;
        for (int i = 0; i < SUMS; i++) {
            compared += isFastAndExact(anyNumber(), anyNumber()) ? 1 : 0;
        }
        assertTrue(compared > SUMS * 0.9, "compared: " + compared);
    }

    @ParameterizedTest
    @CsvSource({
        "-0, -0",
        "-0.1, 0.1",
        "5., 007",
        "0.1, 0.9",
        "-0.3, 0.30000000000000001",
        "9999999999999.99999999999999999, 9999999999999.99999999999999999",
        "0.00000762939453125, 0.00003051757812501"
    })
    void edgesAreThoseOfLongDouble(String one, String other) {
        assertTrue(isFastAndExact(one, other));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-",
                ".",
                ".5",
                "+1",
                "1e3",
                "1.5e3",
                "1..",
                "1 ",
                "0x1",
                "inf",
                "10000000000000",
                "0.00003",
                "0.123456789012345678"
            })
    void otherTextsAreLeftToLongDouble(String text) {
        assertNull(FixedPoint.parse(Ascii.bytes(text)));
    }

    /** Returns false if there is no fast path, and fails if its result is wrong. */
    private static boolean isFastAndExact(String one, String other) {
        FixedPoint left = FixedPoint.parse(Ascii.bytes(one));
        FixedPoint right = FixedPoint.parse(Ascii.bytes(other));
        if (left == null || right == null) {
            return false;
        }
        LongDouble sum = LongDouble.parse(Ascii.bytes(one)).plus(LongDouble.parse(Ascii.bytes(other)));
        assertEquals(String.valueOf(sum), Ascii.string(left.sumText(right)), () -> one + " + " + other);
        return true;
    }

    private String anyNumber() {
        String integer = random.nextInt(4) == 0 ? "0" : digits(1 + random.nextInt(13));
        return (random.nextBoolean() ? "-" : "")
                + integer
                + (random.nextBoolean() ? "." + digits(random.nextInt(18)) : nearTie());
    }

    /** Runs of nines and zeros cause carries. */
    private String digits(int count) {
        int run = random.nextInt(3) == 0 ? random.nextInt(count + 1) : 0;
        StringBuilder digits = new StringBuilder((random.nextBoolean() ? "9" : "0").repeat(run));
        random.ints(count - run, 0, 10).forEach(digits::append);
        return digits.toString();
    }

    /** A point and the decimals of a short binary fraction. Only those lie halfway between two results. */
    private String nearTie() {
        long denominator = 1L << 1 + random.nextInt(40);
        return BigDecimal.valueOf(random.nextLong(denominator))
                .divide(BigDecimal.valueOf(denominator), 17, RoundingMode.HALF_EVEN)
                .toPlainString()
                .substring(1);
    }
}
