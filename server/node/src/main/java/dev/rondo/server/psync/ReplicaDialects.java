package dev.rondo.server.psync;

import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.resp.Ascii;
import java.util.Set;
import java.util.stream.IntStream;

/** Tells which server a replica is, and which effects it can run. Pure functions. */
final class ReplicaDialects {
    /** The capability with which Rondo introduces itself. */
    static final String RONDO_CAPABILITY = "rondo";

    private static final Set<String> FIELD_EXPIRIES = Set.of("HPEXPIREAT", "HPERSIST");
    private static final Set<String> OLD_BIT_OPERATIONS = Set.of("AND", "OR", "XOR", "NOT");

    private ReplicaDialects() {}

    /** What is known after an option of REPLCONF. Only Valkey tells its version, and Redis 8 has a new capability. */
    static Dialect after(Dialect known, String option, String value) {
        if (known == Dialect.RONDO) {
            return known;
        }
        if (option.equals("version")) {
            return value.matches("[0-8]\\..*") ? Dialect.REDIS_7_2 : Dialect.VALKEY_9;
        }
        return switch (value) {
            case RONDO_CAPABILITY -> Dialect.RONDO;
            case "rdb-channel-repl" -> Dialect.REDIS_8;
            default -> known;
        };
    }

    /** Whether the newest server of a dialect can run an effect, with its modules. Does not look into payloads. */
    static boolean canRun(Dialect dialect, SourceCommand effect) {
        String name = effect.name();
        if (name.equals("RONDO")) {
            return dialect == Dialect.RONDO;
        }
        if (FIELD_EXPIRIES.contains(name)) {
            return dialect != Dialect.REDIS_7_2;
        }
        if (needsValkey9(name, effect)) {
            return dialect == Dialect.RONDO || dialect == Dialect.VALKEY_9;
        }
        if (name.startsWith("JSON.") || name.equals("BF.MADD")) {
            return dialect.hasRedis8() || dialect == Dialect.VALKEY_9;
        }
        return dialect.hasRedis8() || !needsRedis8(name, effect);
    }

    private static boolean needsValkey9(String name, SourceCommand effect) {
        return switch (name) {
            case "BF.INSERT", "BF.LOAD" -> true; // as effects, both create Valkey's kind of filter
            case "GEOSEARCHSTORE" -> hasWord(effect, 3, "BYPOLYGON");
            default -> false;
        };
    }

    private static boolean needsRedis8(String name, SourceCommand effect) {
        return switch (name) {
            case "XNACK", "XCFGSET", "XIDMPRECORD" -> true;
            case "XADD", "XTRIM" ->
                Set.of("MAXLEN", "MINID").contains(effect.word(2))
                        && Set.of("DELREF", "ACKED").contains(effect.word(4));
            case "BITOP" -> !OLD_BIT_OPERATIONS.contains(effect.word(1));
            case "ZUNIONSTORE", "ZINTERSTORE" -> hasWord(effect, 3 + (int) Ascii.toLong(effect.argument(2)), "COUNT");
            default -> name.startsWith("AR") || name.contains("."); // arrays and modules
        };
    }

    private static boolean hasWord(SourceCommand effect, int from, String word) {
        return IntStream.range(from, effect.arguments().length)
                .anyMatch(i -> effect.word(i).equals(word));
    }
}
