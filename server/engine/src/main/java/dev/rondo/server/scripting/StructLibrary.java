package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The module struct: converts values to and from the layout of C structures, like lua-struct 0.2 in Redis. */
final class StructLibrary {
    private StructLibrary() {}

    static LuaTable module() {
        return new Module(3)
                .function("pack", StructLibrary::pack)
                .function("unpack", StructLibrary::unpack)
                .function("size", StructLibrary::size)
                .table();
    }

    // ---- packing ----

    private static @Nullable Object[] pack(Arguments call) {
        StructFormat format = new StructFormat(call, call.bytes(1));
        LuaStringBuilder out = new LuaStringBuilder(call.machine());
        int argument = 2;
        while (format.next(out.size())) {
            for (int i = 0; i < format.padding(); i++) {
                out.write(0);
            }
            switch (format.option()) {
                case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' ->
                    integer(
                            out,
                            VirtualMachine.toUnsignedLong(call.number(argument++)),
                            format.size(),
                            format.isBigEndian());
                case 'x' -> out.write(0);
                case 'f' ->
                    integer(
                            out,
                            Float.floatToRawIntBits((float) call.number(argument++)),
                            Float.BYTES,
                            format.isBigEndian());
                case 'd' ->
                    integer(
                            out,
                            Double.doubleToRawLongBits(call.number(argument++)),
                            Double.BYTES,
                            format.isBigEndian());
                case 'c', 's' -> {
                    byte[] bytes = call.bytes(argument++);
                    string(call, out, format, bytes, argument);
                }
                default -> format.control();
            }
        }
        return Arguments.results(out.build());
    }

    private static void string(Arguments call, LuaStringBuilder out, StructFormat format, byte[] bytes, int argument) {
        int length = format.size() == 0 ? bytes.length : format.size();
        if (bytes.length < length) {
            throw call.bad(argument, "string too short");
        }
        out.write(bytes, 0, length);
        if (format.option() == 's') {
            out.write(0);
        }
    }

    /** Writes an integer. Bytes beyond the 64 bits of the value are zero. */
    private static void integer(LuaStringBuilder out, long value, int size, boolean bigEndian) {
        for (int i = 0; i < size; i++) {
            int at = bigEndian ? size - 1 - i : i;
            out.write(at < Long.BYTES ? (int) (value >>> 8 * at) : 0);
        }
    }

    // ---- unpacking ----

    private static @Nullable Object[] unpack(Arguments call) {
        StructFormat format = new StructFormat(call, call.bytes(1));
        byte[] data = call.bytes(2);
        long at = call.integer(3, 1);
        if (at == 0) {
            throw call.bad(3, "offset must be 1 or greater");
        }
        at--;
        List<Object> values = new ArrayList<>();
        while (format.next(at)) {
            at += format.padding();
            need(call, data, at, format.size());
            if (values.size() > Module.MAX_RESULTS) {
                throw LuaError.placed("stack overflow (too many results)");
            }
            int from = (int) at;
            at += format.size();
            switch (format.option()) {
                case 'b', 'h', 'l', 'i' -> values.add(signed(data, from, format));
                case 'B', 'H', 'L', 'T', 'I' -> values.add(toDouble(integer(data, from, format)));
                case 'x' -> {}
                case 'f' -> values.add((double) Float.intBitsToFloat((int) integer(data, from, format)));
                case 'd' -> values.add(Double.longBitsToDouble(integer(data, from, format)));
                case 'c' -> {
                    int size = format.size() == 0 ? previousSize(call, values, data, from) : format.size();
                    at = (long) from + size;
                    values.add(piece(data, from, from + size));
                }
                case 's' -> {
                    int end = zero(data, from);
                    values.add(piece(data, from, end));
                    at = end + 1L;
                }
                default -> format.control();
            }
        }
        values.add((double) (at + 1));
        return values.toArray();
    }

    private static LuaString piece(byte[] data, int from, int to) {
        return LuaString.of(Arrays.copyOfRange(data, from, to));
    }

    private static void need(Arguments call, byte[] data, long at, long size) {
        if (size < 0 || size > data.length || at < 0 || at > data.length - size) {
            throw call.bad(2, "data string too short");
        }
    }

    private static long integer(byte[] data, int from, StructFormat format) {
        long value = 0;
        int size = format.size();
        for (int i = 0; i < size; i++) {
            int at = format.isBigEndian() ? i : size - 1 - i;
            value = value << 8 | data[from + at] & 0xff;
        }
        return value;
    }

    private static double signed(byte[] data, int from, StructFormat format) {
        long value = integer(data, from, format);
        long mask = -1L << format.size() * 8 - 1;
        return (value & mask) != 0 ? value | mask : value;
    }

    private static double toDouble(long unsigned) {
        return unsigned >= 0 ? unsigned : (unsigned >>> 1 | unsigned & 1) * 2.0;
    }

    /** Removes the previous value from the results and returns it as a size. */
    private static int previousSize(Arguments call, List<Object> values, byte[] data, int from) {
        Double size = values.isEmpty() ? null : VirtualMachine.toNumber(values.getLast());
        if (size == null) {
            throw LuaError.placed("format 'c0' needs a previous size");
        }
        values.removeLast();
        need(call, data, from, VirtualMachine.toLong(size));
        return size.intValue();
    }

    private static int zero(byte[] data, int from) {
        for (int end = from; end < data.length; end++) {
            if (data[end] == 0) {
                return end;
            }
        }
        throw LuaError.placed("unfinished string in data");
    }

    // ---- sizes ----

    private static @Nullable Object[] size(Arguments call) {
        StructFormat format = new StructFormat(call, call.bytes(1));
        long size = 0;
        while (format.next(size)) {
            if (format.option() == 's') {
                throw call.bad(1, "option 's' has no fixed size");
            }
            if (format.option() == 'c' && format.size() == 0) {
                throw call.bad(1, "option 'c0' has no fixed size");
            }
            if (!format.isAlphanumeric()) {
                format.control();
            }
            size += format.padding() + format.size();
        }
        return Arguments.results((double) size);
    }
}
