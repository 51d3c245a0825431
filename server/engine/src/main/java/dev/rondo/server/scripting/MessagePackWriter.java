package dev.rondo.server.scripting;

import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code cmsgpack.pack}: writes values in the MessagePack format like lua-cmsgpack 0.4.
 *
 * @see <a href="https://github.com/msgpack/msgpack/blob/master/spec.md">MessagePack specification</a>
 */
final class MessagePackWriter {
    /** Maximum nesting depth of tables. Deeper tables become nil. */
    private static final int MAX_NESTED = 16;

    private final VirtualMachine machine;
    private final LuaStringBuilder out;

    private MessagePackWriter(VirtualMachine machine) {
        this.machine = machine;
        this.out = new LuaStringBuilder(machine);
    }

    /** Packs the values one after the other. */
    static LuaString pack(VirtualMachine machine, @Nullable Object[] values) {
        MessagePackWriter writer = new MessagePackWriter(machine);
        for (Object value : values) {
            writer.value(value, 0);
        }
        return writer.out.build();
    }

    private void value(@Nullable Object value, int level) {
        machine.spend(1);
        switch (value) {
            case LuaString string -> string(string.bytes());
            case Boolean truth -> out.write(truth ? 0xc3 : 0xc2);
            case Double number -> number(number);
            case LuaTable table when level < MAX_NESTED -> table(table, level);
            case null, default -> out.write(0xc0);
        }
    }

    private void table(LuaTable table, int level) {
        int length = arrayLength(table);
        if (length >= 0) {
            header(length, 0x90, 0xdc);
            for (int i = 1; i <= length; i++) {
                value(table.get(i), level + 1);
            }
            return;
        }
        header(count(table), 0x80, 0xde);
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            value(table.keyAt(at), level + 1);
            value(table.valueAt(at), level + 1);
        }
    }

    /** Returns the number of elements if the keys are 1, 2, 3 and so on; -1 otherwise. */
    private static int arrayLength(LuaTable table) {
        int count = 0;
        int highest = 0;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            double key = table.keyAt(at) instanceof Double number ? number : 0;
            if (!(key > 0) || key != (int) key) {
                return -1;
            }
            highest = Math.max(highest, (int) key);
            count++;
        }
        return highest == count ? count : -1;
    }

    private static int count(LuaTable table) {
        int count = 0;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            count++;
        }
        return count;
    }

    /**
     * Writes the header of an array or map. {@code wide} is the code for a 16-bit length. The next code is for 32 bits.
     */
    private void header(int length, int small, int wide) {
        if (length <= 15) {
            out.write(small | length);
        } else if (length <= 0xffff) {
            out.write(wide);
            bigEndian(length, 2);
        } else {
            out.write(wide + 1);
            bigEndian(length, 4);
        }
    }

    private void string(byte[] bytes) {
        if (bytes.length < 32) {
            out.write(0xa0 | bytes.length);
        } else if (bytes.length <= 0xff) {
            out.write(0xd9);
            out.write(bytes.length);
        } else if (bytes.length <= 0xffff) {
            out.write(0xda);
            bigEndian(bytes.length, 2);
        } else {
            out.write(0xdb);
            bigEndian(bytes.length, 4);
        }
        out.write(bytes);
    }

    private void number(double number) {
        long integer = VirtualMachine.toLong(number);
        if (integer == number && !Double.isInfinite(number)) {
            integer(integer);
        } else if ((float) number == number) {
            out.write(0xca);
            bigEndian(Float.floatToRawIntBits((float) number), 4);
        } else {
            out.write(0xcb);
            bigEndian(Double.doubleToRawLongBits(number), 8);
        }
    }

    private void integer(long n) {
        if (n >= -32 && n <= 127) {
            out.write((int) n);
        } else if (n >= 0) {
            int code = n <= 0xff ? 0 : n <= 0xffff ? 1 : n <= 0xffffffffL ? 2 : 3;
            out.write(0xcc + code);
            bigEndian(n, 1 << code);
        } else {
            int code = n >= Byte.MIN_VALUE ? 0 : n >= Short.MIN_VALUE ? 1 : n >= Integer.MIN_VALUE ? 2 : 3;
            out.write(0xd0 + code);
            bigEndian(n, 1 << code);
        }
    }

    private void bigEndian(long value, int bytes) {
        for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >> shift));
        }
    }
}
