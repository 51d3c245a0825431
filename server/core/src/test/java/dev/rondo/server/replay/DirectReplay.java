package dev.rondo.server.replay;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.datatype.ValueHash;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.request.BorrowedValue;
import java.util.function.Supplier;

/** Runs each effect on the shadow as the load of an AOF does, but without a file in between. */
public final class DirectReplay implements ShadowKeyspace.Replay {

    @Override
    public CommitPath into(Databases shadow, Supplier<CommandTable> commands) {
        EffectRunner runner = new EffectRunner(shadow, new CommandStats(0).newShard(false));
        return (effects, nowMs) -> {
            for (int i = 0; i < effects.size(); i++) {
                byte[][] effect = effects.command(i);
                CommandSpec spec = requireNonNull(commands.get().named(effect), "an unknown effect");
                Keyspace keyspace = shadow.get(effects.database(i));
                SlotLocks locks = new SlotLocks();
                if (spec.hasKeys()) {
                    int other = spec.hasOtherDatabase() ? spec.otherDatabase(effect) : -1;
                    locks.add(keyspace, requireNonNull(spec.keys(effect)), other < 0 ? null : shadow.get(other));
                }
                locks.lock();
                try {
                    Slot first = locks.count() == 0 ? keyspace.slot(0) : locks.first();
                    assertNull(runner.runInKeyspace(keyspace, first, nowMs, spec, effect, BorrowedValue.NONE));
                } finally {
                    locks.unlock();
                }
            }
        };
    }

    @Override
    public long hashOf(Object value) {
        return ValueHash.of(value);
    }
}
