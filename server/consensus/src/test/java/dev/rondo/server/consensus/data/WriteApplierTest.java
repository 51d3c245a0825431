package dev.rondo.server.consensus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteApplierTest {
    private static final CommandTable TABLE = new CommandTable(DataCommands.classic());

    private final Databases databases = new Databases(NodeRuntime.system(), 3, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final GroupKeys keys =
            new WholeKeyspace(databases, () -> TABLE, new CommandStats(TABLE.size()), new ScriptCache());
    private final GroupLog log = new GroupLog(keys, () -> TABLE, state -> {});
    private final WriteApplier applier = new WriteApplier(keys, () -> TABLE, log, new Quarantine(databases));

    @ParameterizedTest
    @CsvSource({
        "0 FLUSHDB; 1 FLUSHDB; 2 FLUSHDB, ''",
        "0 SET c x; 0 FLUSHDB; 0 SET d x, 0:d 1:b",
        "0 SWAPDB 0 1, 0:b 1:a",
        "0 SWAPDB 1 2, 0:a 2:b",
        "0 SET c x; 0 SWAPDB 0 1; 0 SWAPDB 1 2, 0:b 2:a 2:c",
        "0 MOVE a 1; 0 SWAPDB 1 2; 2 FLUSHDB, ''"
    })
    void flushesAndSwapsReachAllKeysWithoutLockingEmptySlots(String unit, String expected) throws Exception {
        log.loaded(0);
        apply("0 SET a x; 1 SET b x");
        SlotLocks empty = new SlotLocks();
        for (int i = 0; i < databases.count(); i++) {
            empty.add(databases.get(i).slotOf(Ascii.bytes("missing")));
        }

        empty.lock();
        try {
            CompletableFuture.runAsync(() -> apply(unit)).get(1, TimeUnit.MINUTES);
        } finally {
            empty.unlock();
        }

        assertEquals(expected, keys());
    }

    /** Each effect begins with its database. */
    private void apply(String unit) {
        List<Effect> effects = new ArrayList<>();
        for (String effect : unit.split("; ", -1)) {
            String[] words = effect.split(" ", -1);
            byte[][] command = Stream.of(words).skip(1).map(Ascii::bytes).toArray(byte[][]::new);
            effects.add(new Effect(Integer.parseInt(words[0]), 0, command, BorrowedValue.NONE));
        }
        applier.apply(new EffectsRecord(0, 0, 0, 1, effects));
    }

    private String keys() {
        List<String> keys = new ArrayList<>();
        for (Keyspace each : databases.existing()) {
            for (Slot slot : each.slots()) {
                slot.forEach(entry -> keys.add(each.database() + ":" + Ascii.string(entry.key())));
            }
        }
        return String.join(" ", keys.stream().sorted().toList());
    }
}
