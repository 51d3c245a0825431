package dev.rondo.server.scripting;

import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.NumberText;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Converts the reply of a command to a value for a script, by the rules of Redis. */
final class ReplyParser {
    private final VirtualMachine machine;
    private final byte[] bytes;
    private int at;

    private ReplyParser(VirtualMachine machine, byte[] bytes) {
        this.machine = machine;
        this.bytes = bytes;
    }

    /** Converts a complete reply. */
    static @Nullable Object parse(VirtualMachine machine, ReplyWriter reply) {
        return new ReplyParser(machine, reply.array()).value();
    }

    private @Nullable Object value() {
        char type = (char) bytes[at++];
        return switch (type) {
            case ':' -> (double) number();
            case '+' -> field("ok", line());
            case '-' -> ErrorTable.ofCommand(ErrorTable.withCode("-" + Ascii.string(line())));
            case '$' -> string();
            case '*' -> array(number());
            case '%' -> map(number());
            case '~' -> set(number());
            case '_' -> {
                line();
                yield null;
            }
            case '#' -> line()[0] == 't';
            case ',' -> {
                LuaTable table = machine.newTable(0, 0);
                table.put("double", NumberText.parse(line(), 0).value());
                yield table;
            }
            case '(' -> field("big_number", line());
            case '=' -> verbatim();
            default -> throw new IllegalStateException("no reply starts with " + type);
        };
    }

    private byte[] line() {
        int end = at;
        while (bytes[end] != '\r') {
            end++;
        }
        byte[] line = Arrays.copyOfRange(bytes, at, end);
        at = end + 2;
        return line;
    }

    private long number() {
        int end = at;
        while (bytes[end] != '\r') {
            end++;
        }
        long number = Ascii.toLong(bytes, at, end);
        at = end + 2;
        return number;
    }

    private LuaTable field(String name, byte[] value) {
        LuaTable table = machine.newTable(0, 0);
        table.put(name, LuaString.of(value));
        return table;
    }

    private Object string() {
        int length = (int) number();
        if (length < 0) {
            return false;
        }
        machine.spendBytes(length);
        LuaString string = LuaString.of(Arrays.copyOfRange(bytes, at, at + length));
        at += length + 2;
        return string;
    }

    private Object array(long count) {
        if (count < 0) {
            return false;
        }
        LuaTable table = machine.newTable((int) count, 0);
        for (int i = 1; i <= count; i++) {
            table.put(i, value());
        }
        return table;
    }

    private LuaTable map(long pairs) {
        LuaTable map = machine.newTable(0, 0); // not presized, so that the order of keys matches Redis
        for (long i = 0; i < pairs; i++) {
            Object key = value();
            map.put(key, value());
        }
        LuaTable table = machine.newTable(0, 0);
        table.put("map", map);
        return table;
    }

    private LuaTable set(long members) {
        LuaTable set = machine.newTable(0, 0);
        for (long i = 0; i < members; i++) {
            set.put(value(), true);
        }
        LuaTable table = machine.newTable(0, 0);
        table.put("set", set);
        return table;
    }

    private LuaTable verbatim() {
        int length = (int) number();
        LuaTable string = machine.newTable(0, 0);
        string.put("string", LuaString.of(Arrays.copyOfRange(bytes, at + 4, at + length)));
        string.put("format", LuaString.of(Arrays.copyOfRange(bytes, at, at + 3)));
        LuaTable table = machine.newTable(0, 0);
        table.put("verbatim_string", string);
        at += length + 2;
        return table;
    }
}
