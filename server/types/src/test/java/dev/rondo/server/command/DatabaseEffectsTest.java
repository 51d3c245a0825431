package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DatabaseEffectsTest {
    private static final byte[] NAME = Ascii.bytes("{t}");

    private byte[][] lastEffect = {};
    private final CommandTable table = new CommandTable(DataCommands.classic());
    private final Databases databases = Databases.sharded(NodeRuntime.system(), 2, BuiltIns.TYPES);
    private final Slot slot = Locked.lock(databases.get(0).slotOf(NAME));
    private final CommandRunner runner =
            new CommandRunner(table, databases, (effects, nowMs) -> lastEffect = effects.command(0));

    @BeforeEach
    void serveOneKey() {
        slot.become(Slot.Role.PRIMARY, true);
        assertEquals(List.of("SET", "{t}", "v"), effectOf("SET", "{t}", "v"));
    }

    private List<String> effectOf(String... command) {
        runner.run(PrimaryAndReplica.NOW_MS, command);
        return Stream.of(lastEffect).map(Ascii::string).toList();
    }

    @Test
    void flushdbEmptiesNoOtherDatabase() {
        slot.add(StoredKey.of(1, NAME), 1L);
        assertEquals(List.of("INDB", "0", "FLUSHDB"), effectOf("FLUSHDB"));
        assertEquals(1, slot.size());
        assertArrayEquals(new byte[][] {StoredKey.wildcard(0)}, table.storedKeysOf(lastEffect));
    }

    @Test
    void anIncompleteReplicaGetsBothKeysOfAMove() {
        assertEquals(List.of("MOVE", "{t}", "1"), effectOf("MOVE", "{t}", "1"));
        assertArrayEquals(new byte[][] {NAME, StoredKey.of(1, NAME)}, table.storedKeysOf(lastEffect));
    }
}
