package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.modules.Modules;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockTimeoutTest {
    private static final CommandTable COMMANDS = new CommandTable(DataCommands.with(Modules.DEFINITIONS));

    @ParameterizedTest
    @CsvSource({
        "BLPOP 7 %s, 2, 0.500",
        "BLPOP 7 %s, 1.5, 0.001",
        "BLPOP 7 %s, .5, 0.001",
        "BLPOP 7 %s, 1.0E2, 98.500",
        "BLPOP 7 %s, 1e99, 1e99",
        "BLPOP 7 %s, 0.0, 0.0",
        "BLPOP 7 %s, -1, -1",
        "BZMPOP %s 1 a MIN COUNT 5, 10, 8.500",
        "XREAD COUNT 5 BLOCK %s STREAMS a 7, 2000, 500",
        "XREAD BLOCK %s STREAMS a 7, 0, 0",
        "XREAD STREAMS block %s, 2000, 2000",
        "XREADGROUP GROUP streams block BLOCK %s STREAMS a >, 1000, 1"
    })
    void onlyAFiniteTimeoutGetsShorter(String command, String before, String after) {
        BlockTimeout timeout = COMMANDS.named(words(command, before)).blockTimeout();
        assertArrayEquals(words(command, after), timeout.shortened(words(command, before), 1500));
    }

    private static byte[][] words(String command, String timeout) {
        return Stream.of(command.formatted(timeout).split(" "))
                .map(Ascii::bytes)
                .toArray(byte[][]::new);
    }
}
