package dev.rondo.server.scripting;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.LightUserdata;
import dev.rondo.lua.LuaTable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The module cjson. */
final class JsonLibrary {
    private JsonLibrary() {}

    /** Creates a new instance of the module. Each function call gets the current {@code settings}. */
    static LuaTable module(Supplier<JsonSettings> settings) {
        return new Module(14)
                .function("encode", call -> encode(call, settings.get()))
                .function("decode", call -> decode(call, settings.get()))
                .function("decode_array_with_array_mt", call -> settings.get().decodeArrayWithMetatable(call))
                .function("encode_sparse_array", call -> settings.get().encodeSparseArray(call))
                .function("encode_max_depth", call -> settings.get().encodeMaxDepth(call))
                .function("decode_max_depth", call -> settings.get().decodeMaxDepth(call))
                .function("encode_number_precision", call -> settings.get().encodeNumberPrecision(call))
                .function("encode_keep_buffer", call -> settings.get().encodeKeepBuffer(call))
                .function("encode_invalid_numbers", call -> settings.get().encodeInvalidNumbers(call))
                .function("decode_invalid_numbers", call -> settings.get().decodeInvalidNumbers(call))
                .function("new", call -> {
                    JsonSettings own = new JsonSettings();
                    return Arguments.results(module(() -> own));
                })
                .value("null", LightUserdata.NULL)
                .constant("_NAME", "cjson")
                .constant("_VERSION", "2.1.0")
                .table();
    }

    private static @Nullable Object[] encode(Arguments call, JsonSettings settings) {
        checkOne(call);
        return Arguments.results(JsonWriter.encode(call.machine(), settings, call.get(1)));
    }

    private static @Nullable Object[] decode(Arguments call, JsonSettings settings) {
        checkOne(call);
        return Arguments.results(JsonReader.decode(call.machine(), settings, call.bytes(1)));
    }

    private static void checkOne(Arguments call) {
        if (call.count() != 1) {
            throw call.bad(1, "expected 1 argument");
        }
    }
}
