package dev.rondo.lua.library;

import static dev.rondo.lua.Arguments.results;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.NumberText;
import dev.rondo.lua.VirtualMachine;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Implements {@code string.format}, with the output of C's printf. */
final class StringFormat {
    private static final String FLAGS = "-+ #0";
    private static final int MAX_FLAGS = 5;
    /** Strings of at least this length are written unchanged if no precision is given. */
    private static final int LONG_STRING = 100;

    private final Arguments call;
    private final byte[] format;
    private final LuaStringBuilder out;
    private int at;

    // the current directive
    private String flags = "";
    private int width;
    private int precision; // -1 if none is given

    private StringFormat(Arguments call) {
        this.call = call;
        this.format = call.bytes(1);
        this.out = new LuaStringBuilder(call.machine());
    }

    static @Nullable Object[] format(Arguments call) {
        StringFormat format = new StringFormat(call);
        format.run();
        return results(format.out.build());
    }

    private int peek() {
        return at < format.length ? format[at] & 0xff : 0;
    }

    private void run() {
        int argument = 1;
        while (at < format.length) {
            if (format[at] != '%') {
                out.write(format[at++]);
                continue;
            }
            at++;
            if (peek() == '%') {
                out.write('%');
                at++;
                continue;
            }
            argument++;
            if (call.isMissing(argument)) {
                throw call.bad(argument, "no value");
            }
            readDirective();
            write((char) peek(), argument);
            at++;
        }
    }

    private void readDirective() {
        int from = at;
        while (at < format.length && FLAGS.indexOf(peek()) >= 0) {
            at++;
        }
        if (at - from > MAX_FLAGS) {
            throw LuaError.placed("invalid format (repeated flags)");
        }
        flags = new String(format, from, at - from, ISO_8859_1);
        width = twoDigits();
        precision = -1;
        if (peek() == '.') {
            at++;
            precision = twoDigits();
        }
        if (isDigit(peek())) {
            throw LuaError.placed("invalid format (width or precision too long)");
        }
    }

    private int twoDigits() {
        int number = 0;
        for (int i = 0; i < 2 && isDigit(peek()); i++) {
            number = number * 10 + peek() - '0';
            at++;
        }
        return number;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private void write(char conversion, int argument) {
        switch (conversion) {
            case 'c' -> character(call.int32(argument));
            case 'd', 'i' -> integer(VirtualMachine.toLong(call.number(argument)));
            case 'o' -> unsigned(Long.toOctalString(VirtualMachine.toUnsignedLong(call.number(argument))), "0");
            case 'u' -> unsigned(Long.toUnsignedString(VirtualMachine.toUnsignedLong(call.number(argument))), "");
            case 'x' -> unsigned(Long.toHexString(VirtualMachine.toUnsignedLong(call.number(argument))), "0x");
            case 'X' ->
                unsigned(
                        Long.toHexString(VirtualMachine.toUnsignedLong(call.number(argument)))
                                .toUpperCase(Locale.ROOT),
                        "0X");
            case 'e', 'E', 'f', 'g', 'G' -> real(conversion, call.number(argument));
            case 'q' -> quoted(call.bytes(argument));
            case 's' -> string(call.bytes(argument));
            default ->
                throw LuaError.placed("invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
        }
    }

    // ---- output ----

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    /** Writes a text and fills it up to the width. Uses zeros after the sign if they are requested and allowed. */
    private void pad(String sign, String body, boolean mayHaveZeros) {
        int missing = Math.max(0, width - sign.length() - body.length());
        String filled;
        if (has('-')) {
            filled = sign + body + " ".repeat(missing);
        } else if (has('0') && mayHaveZeros) {
            filled = sign + "0".repeat(missing) + body;
        } else {
            filled = " ".repeat(missing) + sign + body;
        }
        out.write(filled.getBytes(ISO_8859_1));
    }

    private String sign(boolean isNegative) {
        return isNegative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
    }

    /** Writes one character. As in C, a zero byte ends the output. */
    private void character(int code) {
        int missing = Math.max(0, width - 1);
        String blanks = " ".repeat(missing);
        boolean isZero = (code & 0xff) == 0;
        String one = isZero ? "" : String.valueOf((char) (code & 0xff));
        out.write((has('-') ? isZero ? "" : one + blanks : blanks + one).getBytes(ISO_8859_1));
    }

    private void integer(long number) {
        String digits = number < 0 ? Long.toString(number).substring(1) : Long.toString(number);
        pad(sign(number < 0), atLeast(digits), precision < 0);
    }

    /** Adds zeros up to the number of digits in the precision. With precision 0, the number 0 has no digits. */
    private String atLeast(String digits) {
        if (precision == 0 && digits.equals("0")) {
            return "";
        }
        return "0".repeat(Math.max(0, precision - digits.length())) + digits;
    }

    private void unsigned(String digits, String prefix) {
        String body = atLeast(digits);
        boolean isZero = digits.equals("0");
        if (prefix.equals("0")) {
            body = has('#') && !body.startsWith("0") ? "0" + body : body;
            pad("", body, precision < 0);
        } else {
            pad(has('#') && !isZero ? prefix : "", body, precision < 0);
        }
    }

    private void real(char conversion, double number) {
        boolean isNegative = Double.doubleToRawLongBits(number) < 0;
        boolean isFinite = !Double.isNaN(number) && !Double.isInfinite(number);
        String body;
        if (isFinite) {
            int digits = precision < 0 ? 6 : precision;
            body = NumberText.printf(Math.abs(number), Character.toLowerCase(conversion), digits, has('#'));
        } else {
            body = Double.isNaN(number) ? "nan" : "inf";
        }
        pad(sign(isNegative), conversion < 'a' ? body.toUpperCase(Locale.ROOT) : body, isFinite);
    }

    private void string(byte[] text) {
        if (precision < 0 && text.length >= LONG_STRING) {
            out.write(text);
            return;
        }
        String shown = LuaString.cString(text);
        pad("", precision >= 0 && precision < shown.length() ? shown.substring(0, precision) : shown, false);
    }

    private void quoted(byte[] text) {
        call.machine().spendBytes(text.length);
        out.write('"');
        for (byte b : text) {
            switch (b) {
                case '"', '\\', '\n' -> {
                    out.write('\\');
                    out.write(b);
                }
                case '\r' -> out.write("\\r".getBytes(ISO_8859_1));
                case 0 -> out.write("\\000".getBytes(ISO_8859_1));
                default -> out.write(b);
            }
        }
        out.write('"');
    }
}
