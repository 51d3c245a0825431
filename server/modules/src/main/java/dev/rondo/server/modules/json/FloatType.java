package dev.rondo.server.modules.json;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import tools.jackson.core.io.NumberOutput;

/** The binary formats in which Redis keeps arrays of numbers. Rondo only rounds to them. */
enum FloatType {
    F16(5, 10),
    BF16(8, 7),
    F32(8, 23),
    F64(11, 52);

    private final int fractionBits;
    private final int maxExponent;
    private final int bits;

    FloatType(int exponentBits, int fractionBits) {
        this.fractionBits = fractionBits;
        this.maxExponent = (1 << exponentBits - 1) - 1;
        this.bits = 1 + exponentBits + fractionBits;
    }

    /** Parses the argument of the option FPHA. */
    static FloatType named(byte[] word) {
        return switch (Ascii.string(word).toUpperCase(Locale.ROOT)) {
            case "FP16" -> F16;
            case "BF16" -> BF16;
            case "FP32" -> F32;
            case "FP64" -> F64;
            default -> throw new CommandException("ERR invalid FPHA type");
        };
    }

    int bytes() {
        return bits / Byte.SIZE;
    }

    /** The exact value of an encoding of IEEE 754. */
    Double decode(long encoded) throws MalformedJsonException {
        long fraction = encoded & (1L << fractionBits) - 1;
        int biased = (int) (encoded >>> fractionBits) & 2 * maxExponent + 1;
        double significand = (double) (biased == 0 ? fraction : fraction | 1L << fractionBits);
        double size = requireInRange(Math.scalb(significand, Math.max(biased, 1) - maxExponent - fractionBits));
        return (encoded >>> bits - 1 & 1) == 0 ? size : -size;
    }

    /**
     * What Redis shows for a number in this format: the shortest decimal that has the same encoding. But in the formats
     * of 16 bits, it shows a whole number as it is.
     */
    Double shown(double number) throws MalformedJsonException {
        double rounded = requireInRange(round(number));
        if (this == F64 || rounded == 0 || this != F32 && rounded == Math.rint(rounded)) {
            return rounded;
        }
        BigDecimal decimal = new BigDecimal(NumberOutput.toString((float) rounded, true));
        for (int digits = 1; this != F32 && digits < decimal.precision(); digits++) {
            double shorter = decimal.round(new MathContext(digits, RoundingMode.HALF_EVEN))
                    .doubleValue();
            if (round(shorter) == rounded) {
                return shorter;
            }
        }
        return decimal.doubleValue();
    }

    private double round(double number) {
        int lastBit = Math.max(Math.getExponent(number), 1 - maxExponent) - fractionBits;
        return Math.scalb(Math.rint(Math.scalb(number, -lastBit)), lastBit);
    }

    private double requireInRange(double number) throws MalformedJsonException {
        if (Math.getExponent(number) > maxExponent) {
            throw new MalformedJsonException("value out of range for " + this);
        }
        return number;
    }
}
