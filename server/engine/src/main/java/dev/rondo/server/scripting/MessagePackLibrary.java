package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The module cmsgpack. */
final class MessagePackLibrary {
    private MessagePackLibrary() {}

    static LuaTable module() {
        return new Module(8)
                .function("pack", MessagePackLibrary::pack)
                .function("unpack", call -> unpack(call, 0, 0))
                .function("unpack_one", call -> unpack(call, 1, call.integer(2, 0)))
                .function("unpack_limit", call -> {
                    long limit = call.integer(2);
                    return unpack(call, limit, call.integer(3, 0));
                })
                .constant("_NAME", "cmsgpack")
                .constant("_VERSION", "lua-cmsgpack 0.4.0")
                .constant("_COPYRIGHT", "Copyright (C) 2012, Salvatore Sanfilippo")
                .constant("_DESCRIPTION", "MessagePack C implementation for Lua")
                .table();
    }

    private static @Nullable Object[] pack(Arguments call) {
        if (call.count() == 0) {
            throw call.bad(0, "MessagePack pack needs input.");
        }
        return Arguments.results(MessagePackWriter.pack(call.machine(), call.from(1)));
    }

    /**
     * Unpacks all values if limit and offset are 0. Otherwise, the first result is the next offset, or -1 at the end.
     */
    private static @Nullable Object[] unpack(Arguments call, long limit, long offset) {
        byte[] bytes = call.bytes(1);
        if (offset < 0 || limit < 0) {
            throw LuaError.placed(
                    "Invalid request to unpack with offset of " + (int) offset + " and limit of " + bytes.length + ".");
        }
        if (offset > bytes.length) {
            throw LuaError.placed("Start offset " + (int) offset + " greater than input length " + bytes.length + ".");
        }
        boolean all = limit == 0 && offset == 0;
        long most = all ? Integer.MAX_VALUE : limit;
        MessagePackReader reader = new MessagePackReader(call.machine(), bytes, (int) offset);
        List<@Nullable Object> values = new ArrayList<>();
        if (!all) {
            values.add(null); // place for the offset
        }
        for (long count = 0; !reader.isAtEnd() && count < most; count++) {
            if (values.size() > Module.MAX_RESULTS) {
                throw LuaError.placed("stack overflow (too many return values at once; use unpack_one or unpack_limit"
                        + " instead.)");
            }
            values.add(reader.value());
        }
        if (!all) {
            values.set(0, reader.isAtEnd() ? -1.0 : (double) reader.position());
        }
        return values.toArray();
    }
}
