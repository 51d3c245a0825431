package dev.rondo.lua.library;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.MemoryGauge;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The iterator that {@code string.gmatch} returns. Each call returns the next match. */
final class MatchIterator implements HostFunction, MemoryGauge.Held {
    private final LuaString text;
    private final LuaString pattern;
    private int next;

    MatchIterator(LuaString text, LuaString pattern) {
        this.text = text;
        this.pattern = pattern;
    }

    @Override
    public long bytes() {
        return 0;
    }

    @Override
    public List<LuaString> strings() {
        return List.of(text, pattern);
    }

    @Override
    public @Nullable Object[] call(Arguments call) {
        Pattern matcher = new Pattern(call.machine(), text.bytes(), pattern.bytes());
        for (int at = next; at <= text.length(); at++) {
            int end = matcher.match(at, 0);
            if (end >= 0) {
                next = end == at ? end + 1 : end;
                return matcher.values(0, at, end);
            }
        }
        next = text.length() + 1;
        return Arguments.nothing();
    }
}
