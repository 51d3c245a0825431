package dev.rondo.server.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LongTransactionTest {
    private static final int VALUE_BYTES = 10_000;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final CommandTable table = new CommandTable(DataCommands.classic());
    private final CommandRunner runner = new CommandRunner(table, databases, (effects, nowMs) -> {});

    @Test
    void theRecordsThatOneCommandRemovesAreFreedBeforeTheNext() {
        Locked.lock(databases.get(0).slotOf(Ascii.bytes("{t}")));
        runner.begin(new IdleScript(), 0, "SET", "{t}a", "x".repeat(VALUE_BYTES));
        for (int i = 0; i < 20; i++) {
            next("COPY", "{t}a", "{t}b", "REPLACE");
            next("SET", "{t}b", "short");
            next("RENAME", "{t}a", "{t}b");
            next("RENAME", "{t}b", "{t}a");
        }
        assertTrue(databases.memory().allocator().slabs().liveBytes() < 3 * VALUE_BYTES);
    }

    private void next(String... words) {
        byte[][] arguments = Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new);
        CommandSpec spec = table.named(arguments);
        runner.call.command(spec, arguments);
        runner.call.run(spec.body());
    }
}
