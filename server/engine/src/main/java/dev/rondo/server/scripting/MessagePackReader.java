package dev.rondo.server.scripting;

import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Implements {@code cmsgpack.unpack}: reads values in the MessagePack format like lua-cmsgpack 0.4. */
final class MessagePackReader {
    /** Maximum nesting depth in lua-cmsgpack. Each level uses two or three of the 8000 places on its stack. */
    private static final int MAX_LEVELS = 2660;

    private final VirtualMachine machine;
    private final ByteBuffer in;
    private int level;

    MessagePackReader(VirtualMachine machine, byte[] bytes, int offset) {
        this.machine = machine;
        machine.beforeLongWork((bytes.length - offset) / 16);
        this.in = ByteBuffer.wrap(bytes, offset, bytes.length - offset);
    }

    boolean isAtEnd() {
        return !in.hasRemaining();
    }

    int position() {
        return in.position();
    }

    /** Reads the next value. */
    @Nullable Object value() {
        machine.spend(1);
        int code = (int) unsigned(1);
        return switch (code) {
            case 0xc0 -> null;
            case 0xc2, 0xc3 -> code == 0xc3;
            case 0xca -> (double) Float.intBitsToFloat((int) unsigned(4));
            case 0xcb -> Double.longBitsToDouble(unsigned(8));
            case 0xcc, 0xcd, 0xce, 0xcf -> (double) unsigned(1 << code - 0xcc);
            case 0xd0 -> (double) (byte) unsigned(1);
            case 0xd1 -> (double) (short) unsigned(2);
            case 0xd2 -> (double) (int) unsigned(4);
            case 0xd3 -> (double) unsigned(8);
            case 0xd9, 0xda, 0xdb -> string(unsigned(1 << code - 0xd9));
            case 0xdc, 0xdd -> array(unsigned(2 << code - 0xdc));
            case 0xde, 0xdf -> map(unsigned(2 << code - 0xde));
            default -> valueWithin(code);
        };
    }

    /** Reads a small number, or a value with its length in {@code code}. */
    private Object valueWithin(int code) {
        if (code < 0x80 || code >= 0xe0) {
            return (double) (byte) code;
        }
        if (code >= 0xa0 && code < 0xc0) {
            return string(code & 0x1f);
        }
        if (code >= 0x90 && code < 0xa0) {
            return array(code & 0xf);
        }
        if (code < 0x90) {
            return map(code & 0xf);
        }
        throw LuaError.placed("Bad data format in input.");
    }

    private void need(long bytes) {
        if (in.remaining() < bytes) {
            throw LuaError.placed("Missing bytes in input.");
        }
    }

    private long unsigned(int bytes) {
        need(bytes);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | in.get() & 0xff;
        }
        return value;
    }

    private LuaString string(long length) {
        need(length);
        int from = in.position();
        in.position(from + (int) length);
        machine.spendBytes(length);
        return LuaString.of(Arrays.copyOfRange(in.array(), from, from + (int) length));
    }

    private LuaTable newTable() {
        level++;
        machine.beforeDeepWork(level);
        if (level > MAX_LEVELS) {
            throw LuaError.placed("stack overflow (in function mp_decode_to_lua_array)");
        }
        return machine.newTable(0, 0);
    }

    private LuaTable array(long length) {
        LuaTable table = newTable();
        for (int i = 1; i <= length; i++) {
            table.put(i, value());
        }
        level--;
        return table;
    }

    private LuaTable map(long length) {
        LuaTable table = newTable();
        for (long i = 0; i < length; i++) {
            Object key = value();
            Object value = value();
            table.put(key, value);
        }
        level--;
        return table;
    }
}
