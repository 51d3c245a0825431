package dev.rondo.server.scripting;

import dev.rondo.lua.LightUserdata;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.NumberText;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/** Implements {@code cjson.encode}, with the results and error messages of lua-cjson 2.1. */
final class JsonWriter {
    /** Escape sequences by byte; null if the byte needs none. */
    private static final byte[][] ESCAPES = new byte[256][];

    static {
        for (int c = 0; c < 0x20; c++) {
            ESCAPES[c] = Ascii.bytes(String.format("\\u%04x", c));
        }
        ESCAPES[0x7f] = Ascii.bytes("\\u007f");
        String special = "\"\"\\\\//\bb\tt\nn\ff\rr";
        for (int i = 0; i < special.length(); i += 2) {
            ESCAPES[special.charAt(i)] = Ascii.bytes("\\" + special.charAt(i + 1));
        }
    }

    /** Maximum nesting depth in lua-cjson. Each level uses three of the 8000 places on its stack. */
    private static final int MAX_LEVELS = 2660;

    private final VirtualMachine machine;
    private final JsonSettings settings;
    private final LuaStringBuilder out;

    private JsonWriter(VirtualMachine machine, JsonSettings settings) {
        this.machine = machine;
        this.out = new LuaStringBuilder(machine);
        this.settings = settings;
    }

    static LuaString encode(VirtualMachine machine, JsonSettings settings, @Nullable Object value) {
        JsonWriter writer = new JsonWriter(machine, settings);
        writer.value(value, 0);
        return writer.out.build();
    }

    private void value(@Nullable Object value, int depth) {
        machine.spend(1);
        if (value instanceof LuaString string) {
            string(string);
        } else if (value instanceof Double number) {
            number(number);
        } else if (value instanceof Boolean || value == null) {
            text(String.valueOf(value));
        } else if (value instanceof LuaTable table) {
            table(table, depth + 1);
        } else if (value == LightUserdata.NULL) {
            text("null");
        } else {
            throw unable(value, "type not supported");
        }
    }

    private void table(LuaTable table, int depth) {
        machine.beforeDeepWork(depth);
        if (depth > Math.min(settings.encodeDepth(), MAX_LEVELS)) {
            throw LuaError.placed("Cannot serialise, excessive nesting (" + depth + ")");
        }
        LuaTable metatable = table.metatable();
        Object mark = metatable == null ? null : metatable.get(LuaString.of(JsonSettings.ARRAY_MARK));
        boolean isMarked = mark != null && !mark.equals(false);
        int length = isMarked ? table.length() : arrayLength(table);
        if (isMarked || length > 0) {
            array(table, depth, length);
        } else {
            object(table, depth);
        }
    }

    /** Returns the highest index of the table; -1 if the table is not an array. */
    private int arrayLength(LuaTable table) {
        int highest = 0;
        int elements = 0;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            double key = table.keyAt(at) instanceof Double number ? number : 0;
            if (!(key >= 1) || Math.floor(key) != key) {
                return -1;
            }
            if (key > highest) {
                highest = key < 0x1p31 ? (int) key : Integer.MIN_VALUE;
            }
            elements++;
        }
        if (settings.isTooSparse(highest, elements)) {
            if (!settings.isSparseAsObject()) {
                throw unable(table, "excessively sparse array");
            }
            return -1;
        }
        return highest;
    }

    private void array(LuaTable table, int depth, int length) {
        out.write('[');
        for (int i = 1; i <= length; i++) {
            if (i > 1) {
                out.write(',');
            }
            value(table.get(i), depth);
        }
        out.write(']');
    }

    private void object(LuaTable table, int depth) {
        out.write('{');
        boolean first = true;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            if (!first) {
                out.write(',');
            }
            first = false;
            Object key = table.keyAt(at);
            if (key instanceof Double number) {
                out.write('"');
                number(number);
                out.write('"');
            } else if (key instanceof LuaString string) {
                string(string);
            } else {
                throw unable(key, "table key must be a number or string");
            }
            out.write(':');
            value(table.valueAt(at), depth);
        }
        out.write('}');
    }

    private void number(double number) {
        if (Double.isNaN(number) || Double.isInfinite(number)) {
            if (!settings.encodesInvalid()) {
                throw unable(number, "must not be NaN or Inf");
            }
            text(settings.encodesInvalidAsNull() ? "null" : Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf");
        } else if (number == (int) number && (number != 0 || 1 / number > 0) && settings.digits() >= 10) {
            out.write(Ascii.decimal((long) number));
        } else {
            text(NumberText.general(number, settings.digits()));
        }
    }

    private void string(LuaString string) {
        out.write('"');
        for (byte b : string.bytes()) {
            byte[] escape = ESCAPES[b & 0xff];
            if (escape == null) {
                out.write(b);
            } else {
                out.write(escape);
            }
        }
        out.write('"');
        machine.spend(string.length() / 64);
    }

    private void text(String ascii) {
        out.write(Ascii.bytes(ascii));
    }

    private static LuaError unable(Object value, String reason) {
        return LuaError.placed("Cannot serialise " + VirtualMachine.typeName(value) + ": " + reason);
    }
}
