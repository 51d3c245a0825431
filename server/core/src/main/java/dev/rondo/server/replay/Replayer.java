package dev.rondo.server.replay;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies the effects of a primary to a slot of a sharded cluster. Thread-safe. */
public final class Replayer {

    /** What each thread has for itself. */
    private record Tools(EffectRunner runner, CommandTable commands) {}

    private final ThreadLocal<Tools> tools;

    public Replayer(Databases databases, Supplier<CommandTable> table, CommandStats stats) {
        this.tools =
                ThreadLocal.withInitial(() -> new Tools(new EffectRunner(databases, stats.borrowShard()), table.get()));
    }

    /**
     * Runs one command on a locked slot.
     *
     * @param version version for the keys that the command writes
     * @param nowMs time at which the primary ran the command
     * @param value the bytes of the argument that is null in the effect
     * @return the error if the command has failed, for example because the replica does not have the key yet
     */
    public @Nullable String apply(Slot slot, long version, long nowMs, byte[][] effect, BorrowedValue value) {
        int database = DatabaseEffects.databaseOf(effect);
        if (DatabaseEffects.isFlush(effect)) {
            SelectiveRemoval.flush(slot, database, version, false);
            return null;
        }
        byte[][] command = DatabaseEffects.commandOf(effect);
        Tools own = tools.get();
        CommandSpec spec = own.commands.named(command);
        if (spec == null) {
            throw new IllegalArgumentException("unknown effect " + Ascii.string(command[0]));
        }
        return own.runner.runInSlot(slot, database, version, nowMs, spec, command, value);
    }
}
