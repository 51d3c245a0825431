package dev.rondo.server.scripting;

import dev.rondo.lua.BaseLibrary;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.OneLine;
import dev.rondo.server.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;

/** Converts the result or the error of a script to a reply, by the rules of Redis. */
final class ScriptReply {
    /** Maximum nesting depth in Redis. Each level uses several of the 8000 places on the Lua stack. */
    private static final int MAX_LEVELS = 1990;

    private static final LuaString OK = LuaString.of("ok");
    private static final LuaString DOUBLE = LuaString.of("double");
    private static final LuaString BIG_NUMBER = LuaString.of("big_number");
    private static final LuaString VERBATIM = LuaString.of("verbatim_string");
    private static final LuaString MAP = LuaString.of("map");
    private static final LuaString SET = LuaString.of("set");

    private final VirtualMachine machine;
    private final ReplyWriter reply;
    private final boolean resp3;

    private ScriptReply(VirtualMachine machine, ReplyWriter reply, boolean resp3) {
        this.machine = machine;
        this.reply = reply;
        this.resp3 = resp3;
    }

    /**
     * Writes a value. This takes steps from the machine's budget, because a table can contain itself many times.
     *
     * @param resp3 whether the script has selected RESP3, in which false differs from null
     */
    static void write(VirtualMachine machine, @Nullable Object value, ReplyWriter reply, boolean resp3) {
        new ScriptReply(machine, reply, resp3).value(value, 0);
    }

    private void value(@Nullable Object value, int level) {
        machine.spend(1);
        if (reply.isCut() || reply.copiedBytes() > ScriptMemory.MAX_TOGETHER) {
            throw VirtualMachine.outOfMemory();
        }
        machine.beforeDeepWork(level);
        if (level > MAX_LEVELS) {
            reply.error("ERR reached lua stack limit");
        } else if (value instanceof LuaString string) {
            reply.bulk(string.bytes());
        } else if (value instanceof Boolean truth) {
            bool(truth);
        } else if (value instanceof Double number) {
            reply.integer(VirtualMachine.toLong(number));
        } else if (value instanceof LuaTable table) {
            table(table, level + 1);
        } else {
            reply.nullBulk();
        }
    }

    private void bool(boolean value) {
        if (resp3) {
            reply.bool(value);
        } else if (value) {
            reply.integer(1);
        } else {
            reply.nullBulk();
        }
    }

    private void table(LuaTable table, int level) {
        if (table.get(ErrorTable.MESSAGE) instanceof LuaString) {
            error(table, text(table));
        } else if (table.get(OK) instanceof LuaString status) {
            reply.simple(Ascii.cString(status.bytes()));
        } else if (table.get(DOUBLE) instanceof Double number) {
            reply.doubleText(Double.isNaN(number) ? "nan" : ScoreText.text(number));
        } else if (table.get(BIG_NUMBER) instanceof LuaString number) {
            reply.bigNumber(OneLine.withBlanks(number.toString()));
        } else if (!(table.get(VERBATIM) instanceof LuaTable verbatim && isVerbatim(verbatim))) {
            if (table.get(MAP) instanceof LuaTable map) {
                map(map, level);
            } else if (table.get(SET) instanceof LuaTable set) {
                set(set, level);
            } else {
                array(table, level);
            }
        }
    }

    /** Writes a text with its format. Returns false and writes nothing if one of them is missing. */
    private boolean isVerbatim(LuaTable verbatim) {
        if (verbatim.get(LuaString.of("format")) instanceof LuaString format
                && verbatim.get(LuaString.of("string")) instanceof LuaString text) {
            reply.verbatim((Ascii.cString(format.bytes()) + "   ").substring(0, 3), text.bytes());
            return true;
        }
        return false;
    }

    private void map(LuaTable map, int level) {
        reply.map(size(map));
        for (int at = map.next(-1); at >= 0; at = map.next(at)) {
            value(map.keyAt(at), level);
            value(map.valueAt(at), level);
        }
    }

    private void set(LuaTable set, int level) {
        reply.set(size(set));
        for (int at = set.next(-1); at >= 0; at = set.next(at)) {
            value(set.keyAt(at), level);
        }
    }

    private int size(LuaTable table) {
        int size = 0;
        for (int at = table.next(-1); at >= 0; at = table.next(at)) {
            size++;
        }
        machine.spend(size / 16);
        return size;
    }

    /** Writes the elements of an array up to the first nil. */
    private void array(LuaTable array, int level) {
        int count = 0;
        while (array.get(count + 1) != null) {
            count++;
        }
        machine.spend(count / 16);
        reply.array(count);
        for (int i = 1; i <= count; i++) {
            value(array.get(i), level);
        }
    }

    /** Writes an error with a message. {@code error} is the table of the error. */
    private void error(LuaTable error, String message) {
        if (Boolean.TRUE.equals(error.get(ErrorTable.COUNTED))) {
            reply.countedError(message);
        } else {
            reply.error(message);
        }
    }

    /** Returns the error message in a table; "" if there is none. */
    private static String text(LuaTable error) {
        LuaString text = VirtualMachine.toLuaString(error.get(ErrorTable.MESSAGE));
        return text == null ? "" : Ascii.cString(text.bytes());
    }

    /**
     * Writes the reply of a script that has failed.
     *
     * @param name the name of the script: its digest, or the name of the function
     */
    static void fail(VirtualMachine machine, LuaError error, ReplyWriter reply, String name) {
        String place = error.source().isEmpty()
                ? ""
                : " script: " + name + ", on " + error.source() + ":" + error.line() + ".";
        LuaTable table = error.value() instanceof LuaTable given ? given : new LuaTable();
        new ScriptReply(machine, reply, false).error(table, message(error) + place);
    }

    /** Returns the message of an error, including its code. */
    static String message(LuaError error) {
        if (error.value() instanceof LuaTable table) {
            String text = text(table);
            return text.isEmpty() ? "ERR unknown error" : text;
        }
        return "ERR " + Ascii.cString(BaseLibrary.plainText(error.value()).bytes());
    }
}
