package dev.rondo.server.rdb;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The server for which values are encoded. Redis and Valkey share their formats only up to Redis 7.2. */
public enum Dialect {
    /** Keeps everything. Each value has the oldest encoding of Redis that can hold it. */
    RONDO("rondo"),
    /** Also Redis 7.0, and Valkey before 9. */
    REDIS_7_2("redis-7.2"),
    REDIS_7_4("redis-7.4"),
    REDIS_8("redis-8"),
    VALKEY_9("valkey-9");

    private static final int HASH_WITH_EXPIRIES = 24;

    private static final Set<String> MODULE_TYPES_OF_REDIS =
            Set.of("ReJSON-RL", "MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE");
    private static final Set<String> MODULE_TYPES_OF_VALKEY = Set.of("ReJSON-RL", "bloomfltr");

    private final String label;

    Dialect(String label) {
        this.label = label;
    }

    /** The name for operators. */
    public String label() {
        return label;
    }

    /** Whether the server has what is new in Redis 8, such as arrays and the producers of streams. */
    public boolean hasRedis8() {
        return this == RONDO || this == REDIS_8;
    }

    /** See {@link dev.rondo.server.encoding.Listpack#withShortBackLengths}. */
    boolean hasShortBackLengths() {
        return this == REDIS_8 || this == VALKEY_9;
    }

    /** Names the kind of a value that the server can't load, such as "an array". Returns null if it can. */
    public @Nullable String unloadableKind(Object value) {
        if (this == RONDO || !(value instanceof RdbValue collection)) {
            return null;
        }
        ModuleId module = collection.moduleId();
        if (module != null) {
            return moduleTypes().contains(module.name()) ? null : module.kind();
        }
        return switch (collection.rdbType()) {
            case HASH_WITH_EXPIRIES -> this == REDIS_7_2 ? "a hash with expiring fields" : null;
            case RdbReader.TYPE_ARRAY -> hasRedis8() ? null : "an array";
            default -> null;
        };
    }

    private Set<String> moduleTypes() {
        return switch (this) {
            case REDIS_8 -> MODULE_TYPES_OF_REDIS;
            case VALKEY_9 -> MODULE_TYPES_OF_VALKEY;
            default -> Set.of();
        };
    }
}
