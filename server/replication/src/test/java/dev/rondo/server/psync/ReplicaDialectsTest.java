package dev.rondo.server.psync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.command.CommandTable;
import dev.rondo.server.modules.Modules;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaDialectsTest {
    private static final CommandTable COMMANDS = new CommandTable(DataCommands.with(Modules.DEFINITIONS));

    @ParameterizedTest
    @CsvSource({
        "BITOP AND a b c, rondo redis-7.2 redis-7.4 redis-8 valkey-9",
        "BITOP DIFF a b c, rondo redis-8",
        "HPERSIST h FIELDS 1 f, rondo redis-7.4 redis-8 valkey-9",
        "GEOSEARCHSTORE a b BYPOLYGON 3 0 0 0 1 1 1, rondo valkey-9",
        "JSON.SET j $ 1, rondo redis-8 valkey-9",
        "JSON.MSET j $ 1, rondo redis-8 valkey-9",
        "HPEXPIREAT h 1 FIELDS 1 f, rondo redis-7.4 redis-8 valkey-9",
        "ARSET a 0 x, rondo redis-8",
        "XTRIM s MAXLEN 1 ACKED, rondo redis-8",
        "XTRIM s MAXLEN 1, rondo redis-7.2 redis-7.4 redis-8 valkey-9",
        "ZUNIONSTORE a 1 count, rondo redis-7.2 redis-7.4 redis-8 valkey-9",
        "ZUNIONSTORE a 1 b AGGREGATE COUNT, rondo redis-8",
        "RONDO STAGE k 0 x, rondo",
        "BF.MADD f x, rondo redis-8 valkey-9",
        "BF.RESERVE f 0.01 100, rondo redis-8",
        "BF.LOADCHUNK f 1 header, rondo redis-8",
        "BF.INSERT f TIGHTENING 0.5 SEED seed, rondo valkey-9",
        "BF.LOAD f payload, rondo valkey-9"
    })
    void anEffectGoesOnlyToServersThatGetTheSameValueFromIt(String line, String servers) {
        byte[][] effect = Stream.of(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        assertEquals(
                servers,
                Stream.of(Dialect.values())
                        .filter(dialect -> ReplicaDialects.canRun(dialect, effect, COMMANDS))
                        .map(Dialect::label)
                        .collect(Collectors.joining(" ")));
    }
}
