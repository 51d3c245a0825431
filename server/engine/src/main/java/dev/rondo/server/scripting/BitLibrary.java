package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import java.util.function.IntBinaryOperator;
import org.jspecify.annotations.Nullable;

/** The module bit: 32-bit operations, as in BitOp 1.0. */
final class BitLibrary {
    /** 2^52 + 2^51. Adding this to a number moves the integer into the lowest bits. */
    private static final double SHIFT = 6755399441055744.0;

    private static final int HEX_DIGITS = 8;

    private BitLibrary() {}

    static LuaTable module() {
        return new Module(12)
                .function("tobit", call -> result(bits(call, 1)))
                .function("bnot", call -> result(~bits(call, 1)))
                .function("band", call -> fold(call, (a, b) -> a & b))
                .function("bor", call -> fold(call, (a, b) -> a | b))
                .function("bxor", call -> fold(call, (a, b) -> a ^ b))
                .function("lshift", call -> shift(call, (a, n) -> a << n))
                .function("rshift", call -> shift(call, (a, n) -> a >>> n))
                .function("arshift", call -> shift(call, (a, n) -> a >> n))
                .function("rol", call -> shift(call, Integer::rotateLeft))
                .function("ror", call -> shift(call, Integer::rotateRight))
                .function("bswap", call -> result(Integer.reverseBytes(bits(call, 1))))
                .function("tohex", BitLibrary::toHex)
                .table();
    }

    private static int bits(Arguments call, int argument) {
        Double number = VirtualMachine.toNumber(call.get(argument));
        if (number == null) {
            throw call.wrongType(argument, "number");
        }
        return (int) Double.doubleToRawLongBits(number + SHIFT);
    }

    private static @Nullable Object[] result(int result) {
        return Arguments.results((double) result);
    }

    private static @Nullable Object[] fold(Arguments call, IntBinaryOperator operator) {
        int result = bits(call, 1);
        for (int i = call.count(); i > 1; i--) {
            result = operator.applyAsInt(result, bits(call, i));
        }
        return result(result);
    }

    private static @Nullable Object[] shift(Arguments call, IntBinaryOperator operator) {
        int value = bits(call, 1);
        return result(operator.applyAsInt(value, bits(call, 2) & 31));
    }

    /** Formats a number in hexadecimal. A negative number of digits selects capital letters. */
    private static @Nullable Object[] toHex(Arguments call) {
        int value = bits(call, 1);
        long digits = call.isMissing(2) ? HEX_DIGITS : bits(call, 2);
        String alphabet = digits < 0 ? "0123456789ABCDEF" : "0123456789abcdef";
        byte[] text = new byte[(int) Math.min(HEX_DIGITS, Math.abs(digits))];
        for (int i = text.length - 1; i >= 0; i--) {
            text[i] = (byte) alphabet.charAt(value & 15);
            value >>>= 4;
        }
        return Arguments.results(LuaString.of(text));
    }
}
