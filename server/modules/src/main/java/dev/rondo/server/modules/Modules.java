package dev.rondo.server.modules;

import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.modules.array.ArrayType;
import dev.rondo.server.modules.filters.FilterType;
import dev.rondo.server.modules.json.JsonType;
import java.util.List;

/** Registers the types of all modules. The rest of the server uses no other class of these packages. */
public final class Modules {
    /** Add a new type here. */
    public static final List<TypeDefinition<?>> DEFINITIONS = List.of(
            ArrayType.ARRAY,
            JsonType.JSON,
            FilterType.BLOOM,
            FilterType.VALKEY_BLOOM,
            FilterType.CUCKOO,
            FilterType.COUNT_MIN,
            FilterType.TOP_K,
            FilterType.T_DIGEST);

    private Modules() {}
}
