package dev.rondo.server.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.DataCommands;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ACL sees the same keys in short and long requests. A search for each key would take minutes in the longest. */
@ProcessorTimeout(seconds = 20)
class KeyAccessesTest {
    private final CommandTable table = new CommandTable(DataCommands.classic());

    private static byte[][] request(String line) {
        return Arrays.stream(line.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
    }

    private List<KeyAccess> find(byte[][] arguments) {
        CommandSpec spec = Objects.requireNonNull(table.named(arguments));
        CommandMetadata facts = KeyAccesses.catalog(table).of(spec.id());
        return List.of(Objects.requireNonNull(facts.keys()).find(arguments));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 300_000})
    void everyKeyIsFoundOnceAtItsOwnPosition(int keys) {
        List<KeyAccess> found = find(request("XREAD STREAMS" + " k".repeat(keys) + " 0".repeat(keys)));
        assertEquals(keys, found.size());
        for (int i = 0; i < keys; i++) {
            assertEquals(new KeyAccess(2 + i, true, false), found.get(i));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void anArrayThatIsPassedTwiceIsCheckedForBothUses(int keys) {
        byte[][] arguments = request("SUNIONSTORE" + " k".repeat(keys));
        arguments[keys] = arguments[1];
        List<KeyAccess> found = find(arguments);
        assertEquals(new KeyAccess(1, false, true), found.get(0));
        assertEquals(new KeyAccess(keys, true, false), found.get(keys - 1));
    }

    @Test
    void aKeyThatNoSpecFindsIsCheckedInALongRequest() {
        assertEquals(
                List.of(new KeyAccess(1, true, false), new KeyAccess(103, false, true)),
                find(request("SORT k" + " ALPHA".repeat(100) + " STORE k")));
    }
}
