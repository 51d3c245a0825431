package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScoreTextTest {
    @Property
    void aFewDigitsWithAPointAreTheNearestDouble(
            @ForAll @LongRange(min = -999_999_999_999_999L, max = 999_999_999_999_999L) long digits,
            @ForAll @IntRange(max = 16) int decimals) {
        String text = BigDecimal.valueOf(digits, decimals).toPlainString();
        assertEquals(Double.parseDouble(text), ScoreText.parse(Ascii.bytes(text)));
        assertEquals(Math.abs((double) digits), ScoreText.parse(Ascii.bytes("+0" + Math.abs(digits))));
    }

    @Test
    void manyDigitsAreTheNearestDoubleEvenInTheMiddleBetweenTwo() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            double below = random.nextDouble() * Math.pow(10, random.nextInt(-8, 20));
            BigDecimal middle = new BigDecimal(below).add(new BigDecimal(Math.ulp(below) / 2));
            BigDecimal number = middle.round(new MathContext(random.nextInt(15, 21)));
            String withExponent = number.unscaledValue() + String.format(Locale.ROOT, "e%+d", -number.scale());
            for (String text : new String[] {number.toPlainString(), withExponent}) {
                assertEquals(Double.parseDouble(text), ScoreText.parse(Ascii.bytes(text)), text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e+", "1e--1", "1e+-1", "1e-1.", "1e-x", ".e-1", "e-1", "1e-1e-1", "1x-1"})
    void aNumberWithADamagedExponentIsNone(String text) {
        assertTrue(Double.isNaN(ScoreText.parse(Ascii.bytes(text))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {".", "+", "-", "+.", "-.", "..", "1..2", "1.2.3", "--1", "1-", "1.-", "+-1", "1 ", "1e", "e1"})
    void whatOnlyResemblesANumberIsNone(String text) {
        assertTrue(Double.isNaN(ScoreText.parse(Ascii.bytes(text))));
    }

    @Test
    void aSignWithZeroIsKept() {
        for (String zero : new String[] {"-0", "-.0", "-0.", "-000.00"}) {
            assertEquals(-0.0, ScoreText.parse(Ascii.bytes(zero)));
        }
    }

    /** The forms are those of Redis 7.2. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            inf, inf
            +inf, inf
            -INF, -inf
            Infinity, inf
            4.9e-324, 5e-324
            0x10, 16
            0x1p3, 8
            0x.8, 0.5
            1., 1
            .5, 0.5
            0.1, 0.1
            1e22, 1e+22
            1e17, 100000000000000000
            99999999999999984, 99999999999999984
            123456789012345678, 123456789012345680
            1e16, 10000000000000000
            3.0, 3
            0.000001, 0.000001
            -1e-7, -1e-7
            1.25e-12, 1.25e-12
            1234567.891, 1234567.891
            1234567.12345678, 1.23456712345678e+6
            0.30000000000000004, 0.30000000000000004
            4611686018427387904, 4611686018427387904
            5e18, 5e+18
            12345678901234567890, 12345678901234567000
            0.0001, 0.0001
            1.5e300, 1.5e+300
            -1.7976931348623157e308, -1.7976931348623157e+308
            -0, -0
            0e999999999999999999999, 0
            """)
    void parsesAndPrintsAsRedis(String text, String printed) {
        double score = ScoreText.parse(Ascii.bytes(text));
        assertEquals(printed, ScoreText.text(score));
        assertEquals(printed, Ascii.string(ScoreText.bytes(score)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                " 1",
                "1 ",
                "nan",
                "-nan",
                "nan(1)",
                "1e400",
                "-1e400",
                "1e-400",
                "0x",
                "0x1p",
                "1e",
                "e1",
                ".",
                "1_0",
                "1f",
                "1d",
                "0x1p9999999999",
                "1e99999999999",
                "+-1",
                "1\0",
                "inf ",
                "\u0661"
            })
    void refusesWhatRedisRefuses(String text) {
        assertTrue(Double.isNaN(ScoreText.parse(Ascii.bytes(text))));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            '', 0
            ' 1', 1
            '\t-2.5', -2.5
            1e400, inf
            -1e400, -inf
            1e-400, 0
            """)
    void endsOfRangesAreReadMoreFreely(String text, String printed) {
        assertEquals(printed, ScoreText.text(ScoreText.parseEnd(Ascii.bytes(text), 0)));
        assertEquals(printed, ScoreText.text(ScoreText.parseEnd(Ascii.bytes("(" + text), 1)));
        assertEquals(printed, ScoreText.text(ScoreText.parseEnd(Ascii.bytes("(" + text + "\0junk"), 1)));
        assertTrue(Double.isNaN(ScoreText.parseEnd(Ascii.bytes("(" + text + "x"), 1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "nan", "1 ", "(1", "abc", "0x"})
    void endsOfRangesThatAreNoNumbersAreRefused(String text) {
        assertTrue(Double.isNaN(ScoreText.parseEnd(Ascii.bytes(text), 0)));
    }

    @Property(tries = 5000)
    void everyDoubleComesBackFromItsText(@ForAll long bits) {
        double score = Double.longBitsToDouble(bits);
        if (!Double.isNaN(score)) {
            assertEquals(score, ScoreText.parse(Ascii.bytes(ScoreText.text(score))));
        }
    }

    /** Recorded from ZSCAN of large sets of redis-server 7.0.15. */
    @ParameterizedTest
    @CsvSource({
        "0.1, 0.10000000000000001",
        "1e-5, 1.0000000000000001e-05",
        "1e17, 1e+17",
        "99999999999999984, 99999999999999984",
        "-1.5e300, -1.5000000000000001e+300",
        "3, 3",
        "-0, -0",
        "inf, inf"
    })
    void largeSetsAreScannedInAllDigits(String text, String printed) {
        assertEquals(printed, Ascii.string(ScoreText.precise(ScoreText.parse(Ascii.bytes(text)))));
    }

    /**
     * The algorithm does not always find the shortest: of random doubles about one in 1,200 could do with one digit
     * less, one in 12,000 with two. How many of these numbers do is fixed.
     */
    @Test
    @Tag("slow")
    void hardlyAnyTextOfADoubleIsLongerThanItMustBe() {
        Random random = new Random(1);
        int[] digitsTooMany = new int[5];
        for (int i = 0; i < 100_000; i++) {
            double score = Math.abs(Double.longBitsToDouble(random.nextLong()));
            if (score > 0 && score < Double.POSITIVE_INFINITY) {
                ShortDecimal decimal = ShortDecimal.of(score);
                BigDecimal printed = BigDecimal.valueOf(decimal.digits()).scaleByPowerOfTen(decimal.exponent());
                assertEquals(score, printed.doubleValue());
                for (int less = 1; less < digitsTooMany.length; less++) {
                    digitsTooMany[less] += isStill(score, printed.precision() - less) ? 1 : 0;
                }
            }
        }
        assertArrayEquals(new int[] {0, 83, 8, 0, 0}, digitsTooMany);
    }

    private static boolean isStill(double score, int digits) {
        return digits > 0
                && score == new BigDecimal(score).round(new MathContext(digits)).doubleValue();
    }
}
