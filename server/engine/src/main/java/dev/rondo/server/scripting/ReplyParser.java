package dev.rondo.server.scripting;

import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.NumberText;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyReader;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Converts the reply of a command to a value for a script, by the rules of Redis. */
final class ReplyParser {
    private final VirtualMachine machine;
    private final ReplyReader reader;

    private ReplyParser(VirtualMachine machine, byte[] bytes) {
        this.machine = machine;
        this.reader = new ReplyReader(bytes);
    }

    /** Converts a complete reply. */
    static @Nullable Object parse(VirtualMachine machine, ReplyWriter reply) {
        return new ReplyParser(machine, reply.array()).value();
    }

    private @Nullable Object value() {
        char type = reader.peekType();
        return switch (type) {
            case ':' -> (double) reader.readNumber();
            case '+' -> field("ok", reader.readLine());
            case '-' -> ErrorTable.ofCommand(ErrorTable.withCode("-" + Ascii.string(reader.readLine())));
            case '$' -> string();
            case '*' -> array(reader.readNumber());
            case '%' -> map(reader.readNumber());
            case '~' -> set(reader.readNumber());
            case '_' -> {
                reader.readLine();
                yield null;
            }
            case '#' -> reader.readLine()[0] == 't';
            case ',' -> {
                LuaTable table = machine.newTable(0, 0);
                table.put("double", NumberText.parse(reader.readLine(), 0).value());
                yield table;
            }
            case '(' -> field("big_number", reader.readLine());
            case '=' -> verbatim();
            default -> throw new IllegalStateException("no reply starts with " + type);
        };
    }

    private LuaTable field(String name, byte[] value) {
        LuaTable table = machine.newTable(0, 0);
        table.put(name, LuaString.of(value));
        return table;
    }

    private Object string() {
        int length = (int) reader.readNumber();
        if (length < 0) {
            return false;
        }
        machine.spendBytes(length);
        return LuaString.of(reader.readContent(length));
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
        byte[] text = reader.readString();
        LuaTable string = machine.newTable(0, 0);
        string.put("string", LuaString.of(Arrays.copyOfRange(text, 4, text.length)));
        string.put("format", LuaString.of(Arrays.copyOfRange(text, 0, 3)));
        LuaTable table = machine.newTable(0, 0);
        table.put("verbatim_string", string);
        return table;
    }
}
