package dev.rondo.server.bootstrap.recovery;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SalvageTest {
    private static final byte[] KEY = Ascii.bytes("k");

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, AllTypes.TYPES);
    private final Slot slot = databases.get(0).slotOf(KEY);
    private final Salvage salvage = new Salvage();

    @Test
    void aLastValueOutlivesTheQuarantineOfANodeThatCouldNotKeepIt() {
        byte[][] effect = {Ascii.bytes("INCR"), KEY};
        CommandSpec incr = new CommandTable(Commands.ofData(() -> 1 << 20)).named(effect);
        QuarantinedValue lost = new QuarantinedValue("of a bug", QuarantinedValue.LastState.LOST);
        slot.lock();
        slot.setState(KEY, Ascii.bytes("old"), Entry.NO_EXPIRY);
        salvage.quarantineOf(databases).isolate(0, requireNonNull(incr), effect, "of a bug", true);
        slot.setState(KEY, lost.skipping(effect, 0), Entry.NO_EXPIRY);
        slot.unlock();

        salvage.suspect(databases, Set.of(new Key(KEY), new Key(Ascii.bytes("other"))));
        salvage.release(databases);

        assertEquals("old", Ascii.string(requireNonNull(slot.find(KEY)).string().toByteArray()));
        assertEquals(
                List.of(
                        "The key \"other\" may be wrong",
                        "The key \"k\" of database 0 has its last known value, without 1 writes"),
                salvage.findings().stream()
                        .map(line -> line.replaceAll(", because.*", ""))
                        .toList());
    }
}
