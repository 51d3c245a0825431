package dev.rondo.server.command;

import dev.rondo.server.encoding.FixedPoint;
import dev.rondo.server.encoding.LongDouble;
import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/** The increment of INCRBYFLOAT or HINCRBYFLOAT. It adds exactly as Redis does on x86-64. Immutable. */
public final class FloatIncrement {
    public static final String NOT_A_FLOAT = "ERR value is not a valid float";

    private final byte[] text;
    private final @Nullable FixedPoint fast; // null if the number needs the general arithmetic
    private final @Nullable LongDouble general; // null if FixedPoint has parsed the number, or if it is infinite

    /**
     * Parses an argument.
     *
     * @throws CommandException if it is neither a number nor an infinity
     */
    public FloatIncrement(byte[] text) {
        this.text = text;
        this.fast = FixedPoint.parse(text);
        this.general = fast == null ? parse(text, NOT_A_FLOAT) : null;
    }

    public boolean isInfinite() {
        return fast == null && general == null;
    }

    /**
     * Returns the text of the sum.
     *
     * @throws CommandException with the message {@code notAFloat} if {@code stored} is not a number; with another one
     *     if the sum is not finite
     */
    public byte[] addTo(byte[] stored, String notAFloat) {
        FixedPoint fastStored = FixedPoint.parse(stored);
        if (fast != null && fastStored != null) {
            return fastStored.sumText(fast);
        }
        LongDouble old = parse(stored, notAFloat);
        LongDouble increment = fast == null ? general : LongDouble.parse(text);
        LongDouble sum = old == null || increment == null ? null : old.plus(increment);
        if (sum == null) {
            throw new CommandException("ERR increment would produce NaN or Infinity");
        }
        return Ascii.bytes(sum.toString());
    }

    /** Parses a number, or rejects the command with {@code error}. Returns null for an infinity. */
    public static @Nullable LongDouble parse(byte[] text, String error) {
        LongDouble number = LongDouble.parse(text);
        if (number == null && !LongDouble.isInfinity(text)) {
            throw new CommandException(error);
        }
        return number;
    }
}
