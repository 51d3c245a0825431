package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which arguments count as keys, and so decide to which slot a request belongs. */
class CommandKeysTest {
    private final CommandTable table = new CommandTable(DataCommands.classic());

    @ParameterizedTest
    @CsvSource({
        "GET a, a",
        "MSET a 1 b 2, a b",
        "DELEX a IFEQ b, a",
        "DELIFEQ a b, a",
        "ZINTERSTORE a 2 b c, a b c",
        "ZINTERSTORE a 0 b, ''",
        "ZINTERSTORE a x b, ''",
        "ZMPOP 1 a MIN, a",
        "ZMPOP 0 a MIN, ''"
    })
    void keysAreThoseThatRedisFinds(String request, String keys) {
        byte[][] arguments = words(request);
        byte[][] found = table.find(arguments[0]).keys(arguments);
        String names = found == null
                ? ""
                : String.join(" ", Arrays.stream(found).map(Ascii::string).toList());
        assertEquals(keys, names);
    }

    @ParameterizedTest
    @CsvSource({
        "GET a, true",
        "MGET a, true",
        "MGET a b, false",
        "DEL a, true",
        "DEL a b, false",
        "MSET a 1, true",
        "MSET a 1 b, false",
        "MSET a 1 b 2, false",
        "RENAME a b, false",
        "BLPOP a 0, false",
        "KEYS a, false"
    })
    void aListWithOneKeyCountsAsASingleKey(String request, boolean isSingle) {
        byte[][] arguments = words(request);
        assertEquals(isSingle, table.find(arguments[0]).hasSingleKey(arguments));
    }

    private static byte[][] words(String request) {
        return Arrays.stream(request.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
    }
}
