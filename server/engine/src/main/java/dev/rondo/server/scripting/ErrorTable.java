package dev.rondo.server.scripting;

import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaTable;

/** The errors of Redis's functions in scripts: tables with the code and the message in the field "err". */
final class ErrorTable {
    static final LuaString MESSAGE = LuaString.of("err");
    /** Marks an error that the statistics have counted already, when its command failed. */
    static final LuaString COUNTED = LuaString.of("ignore_error_stats_update");

    private ErrorTable() {}

    static LuaTable of(String codeAndMessage) {
        LuaTable error = new LuaTable();
        error.put(MESSAGE, LuaString.of(codeAndMessage));
        return error;
    }

    /** Creates the error of a command. The statistics have counted it already. */
    static LuaTable ofCommand(String codeAndMessage) {
        LuaTable error = of(codeAndMessage);
        error.put(COUNTED, true);
        return error;
    }

    /** Creates an error of the module redis. {@code message} has no code. */
    static LuaError raised(String message) {
        return LuaError.of(of("ERR " + message));
    }

    /** Returns an error's text as scripts see it. It begins with the code after a leading '-', or with "ERR". */
    static String withCode(String error) {
        String text = error;
        String code = "ERR";
        if (error.startsWith("-")) {
            int blank = error.indexOf(' ');
            code = blank < 0 ? code : error.substring(1, blank);
            text = blank < 0 ? error.substring(1) : error.substring(blank + 1);
        }
        return code + " " + trimmed(text);
    }

    private static String trimmed(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isLineBreak(text.charAt(from))) {
            from++;
        }
        while (to > from && isLineBreak(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static boolean isLineBreak(char c) {
        return c == '\r' || c == '\n';
    }
}
