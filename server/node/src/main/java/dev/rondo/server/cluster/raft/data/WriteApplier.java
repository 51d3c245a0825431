package dev.rondo.server.cluster.raft.data;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.dispatch.replay.EffectRunner;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the effects of a unit under the locks of all their slots. So a reader sees all of them or none. Used by one
 * thread at a time, while no script runs.
 *
 * <p>FLUSHDB and SWAPDB lock only slots that have keys or get some, and change only locked slots. A request that ends
 * after its term can fill another slot meanwhile. Locking it out of order could deadlock, and a repair replaces
 * its keys anyway.
 */
final class WriteApplier {
    /**
     * The keys that a unit has quarantined.
     *
     * @param failure the first error; null if effects were only skipped, because they use quarantined keys
     */
    record Damage(@Nullable String failure, List<byte[]> keys) {}

    private static final byte[][] NO_KEYS = {};

    private final Databases databases;
    private final Supplier<CommandTable> commands;
    private final GroupLog log;
    private final EffectRunner runner;
    private final Quarantine quarantine;
    private final List<byte[]> isolated = new ArrayList<>(); // by the present unit
    private final SlotLocks locks = new SlotLocks();
    private final BitSet swappedDatabases = new BitSet(); // by the present unit

    WriteApplier(
            Databases databases,
            Supplier<CommandTable> commands,
            CommandStats stats,
            GroupLog log,
            Quarantine quarantine) {
        this.quarantine = quarantine;
        this.databases = databases;
        this.commands = commands;
        this.log = log;
        this.runner = new EffectRunner(databases, stats.newShard(false));
    }

    /** Returns null if the unit has quarantined nothing. If an effect fails, it quarantines all keys that it writes. */
    @Nullable Damage apply(LogRecord.Unit unit) {
        locks.clear();
        swappedDatabases.clear();
        List<LogRecord.Effect> effects = new ArrayList<>(unit.effects().size());
        String failure = null;
        for (LogRecord.Effect effect : unit.effects()) {
            try {
                addSlots(effect);
                effects.add(effect);
            } catch (CommandException | IndexOutOfBoundsException e) { // its keys are unknown; the scrub finds them
                failure = specOf(effect.command()).fullName() + " has malformed arguments";
                isolated.add(GroupLog.SOURCE.bytes());
            }
        }
        if (!swappedDatabases.isEmpty()) {
            addSwappedSlots();
        }
        locks.lock();
        try {
            for (LogRecord.Effect effect : effects) {
                String error = runOrSkip(effect, unit.nowMs());
                failure = failure == null ? error : failure;
            }
            for (int i = 0; failure != null && i < effects.size(); i++) {
                isolate(effects.get(i), failure, false);
            }
            return failure == null && isolated.isEmpty() ? null : new Damage(failure, List.copyOf(isolated));
        } finally {
            isolated.clear();
            locks.unlock();
        }
    }

    /** Returns the error if the effect has run and failed. */
    private @Nullable String runOrSkip(LogRecord.Effect effect, long nowMs) {
        CommandSpec spec = specOf(effect.command());
        if (!log.isClean() && dependsOnDirtyKeys(effect.command())) {
            log.markDirty(effect.command());
            return null;
        }
        if (quarantine.blocks(effect.database(), spec, effect.command())) {
            isolate(effect, spec.fullName() + " needs another quarantined key", true);
            return null;
        }
        String error = run(spec, effect, nowMs);
        if (error == null) {
            return null;
        }
        String failure = spec.fullName() + " fails with " + error;
        isolate(effect, failure, true);
        if (!spec.hasKeys()) {
            isolated.add(GroupLog.SOURCE.bytes());
        }
        return failure;
    }

    private void isolate(LogRecord.Effect effect, String reason, boolean isSkipped) {
        isolated.addAll(
                quarantine.isolate(effect.database(), specOf(effect.command()), effect.command(), reason, isSkipped));
    }

    private void addSlots(LogRecord.Effect effect) {
        byte[][] command = effect.command();
        CommandSpec spec = specOf(command);
        if (spec.isWholeKeyspace()) {
            Keyspace keyspace = database(effect.database());
            addSlots(keyspace, keyspace.slotsWithKeys());
            for (int argument : spec.databaseArguments()) {
                swappedDatabases.set(Arguments.toInt(command[argument]));
            }
        } else if (spec.hasKeys()) {
            int other = spec.hasOtherDatabase() ? spec.otherDatabase(command) : -1;
            locks.add(
                    database(effect.database()),
                    requireNonNullElse(spec.keys(command), NO_KEYS),
                    other < 0 ? null : database(other));
        }
    }

    private void addSlots(Keyspace keyspace, BitSet indexes) {
        indexes.stream().forEach(index -> locks.add(keyspace.slot(index)));
    }

    /** Swaps can carry a key to the same slot of each swapped database, also a key that this unit writes. */
    private void addSwappedSlots() {
        BitSet indexes = new BitSet();
        locks.all().forEach(slot -> indexes.set(slot.index()));
        swappedDatabases.stream().forEach(number -> indexes.or(database(number).slotsWithKeys()));
        swappedDatabases.stream().forEach(number -> addSlots(database(number), indexes));
    }

    private Keyspace database(int number) {
        if (number >= databases.count()) {
            throw new IllegalStateException("the primary uses database " + number
                    + ", but the directive databases allows only " + databases.count() + " here");
        }
        return databases.get(number);
    }

    private CommandSpec specOf(byte[][] command) {
        CommandSpec spec = commands.get().named(command);
        if (spec == null) {
            throw new IllegalStateException("the primary uses the unknown command " + Ascii.string(command[0]));
        }
        return spec;
    }

    private boolean dependsOnDirtyKeys(byte[][] command) {
        return Stream.of(commands.get().keysOf(command)).map(Key::new).anyMatch(log.dirtyKeys()::contains)
                || log.contents() == GroupLog.Contents.INVALID;
    }

    private @Nullable String run(CommandSpec spec, LogRecord.Effect effect, long nowMs) {
        Keyspace keyspace = database(effect.database());
        byte[][] command = effect.command();
        switch (spec.fullName()) {
            case "flushdb" -> keyspace.replayFlush(nowMs, Slot::isLockedByMe);
            case "swapdb" -> {
                Keyspace one = database(Arguments.toInt(command[1]));
                one.replaySwap(database(Arguments.toInt(command[2])), Slot::isLockedByMe);
            }
            default -> {
                Slot first = locks.count() == 0 ? keyspace.slot(0) : locks.first();
                return runner.runInKeyspace(keyspace, first, nowMs, spec, command);
            }
        }
        return null;
    }
}
