package dev.rondo.server.psync;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.rdb.Dialect;

/** Tells which server a replica is, and which effects it can run. Pure functions. */
final class ReplicaDialects {
    /** The capability with which Rondo introduces itself. */
    static final String RONDO_CAPABILITY = "rondo";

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
    static boolean canRun(Dialect dialect, byte[][] effect, CommandTable commands) {
        if (Arguments.is(effect[0], "rondo")) {
            return dialect == Dialect.RONDO;
        }
        CommandSpec spec = commands.named(effect);
        return spec == null || spec.portability().allows(dialect, effect);
    }
}
