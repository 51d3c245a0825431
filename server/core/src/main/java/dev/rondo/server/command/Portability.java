package dev.rondo.server.command;

import dev.rondo.server.rdb.Dialect;
import java.util.function.Predicate;

/**
 * Which servers can run a command as an effect, and get the same value from it. A redis-server that is a replica of
 * this server gets only such effects. Each {@link Dialect} stands for its newest server, with its modules.
 */
@FunctionalInterface
public interface Portability {
    Portability ALL = (dialect, effect) -> true;
    Portability REDIS_7_4_OR_VALKEY_9 = (dialect, effect) -> dialect != Dialect.REDIS_7_2;
    Portability REDIS_8_OR_VALKEY_9 = (dialect, effect) -> dialect.hasRedis8() || dialect == Dialect.VALKEY_9;
    Portability REDIS_8 = (dialect, effect) -> dialect.hasRedis8();
    Portability VALKEY_9 = (dialect, effect) -> dialect == Dialect.RONDO || dialect == Dialect.VALKEY_9;

    /** Does not look into payloads. */
    boolean allows(Dialect dialect, byte[][] effect);

    /** Applies this rule only to some effects of the command. All servers can run the others. */
    default Portability when(Predicate<byte[][]> condition) {
        return (dialect, effect) -> !condition.test(effect) || allows(dialect, effect);
    }
}
