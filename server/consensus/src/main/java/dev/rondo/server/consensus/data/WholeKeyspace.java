package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.replay.EffectRunner;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.scripting.ScriptException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data of a replicated server: all slots of all databases, the scripts from EVAL, and the source of REPLICAOF.
 *
 * <p>FLUSHDB and SWAPDB lock only slots that have keys or get some, and change only locked slots. A request that ends
 * after its term can fill another slot meanwhile. Locking it out of order could deadlock, and a repair replaces its
 * keys anyway.
 */
public final class WholeKeyspace implements GroupKeys {
    private static final Logger log = LoggerFactory.getLogger(WholeKeyspace.class);
    private static final byte[][] NO_KEYS = {};
    private static final String SOURCE = "rondo-source";
    private static final String SCRIPT = "rondo-script-";

    private final Databases databases;
    private final Supplier<CommandTable> commands;
    private final ScriptCache scripts;
    private final EffectRunner runner;
    private final BitSet swappedDatabases = new BitSet(); // by the present write

    /** @param commands need not be complete before the first record */
    public WholeKeyspace(
            Databases databases, Supplier<CommandTable> commands, CommandStats stats, ScriptCache scripts) {
        this.databases = databases;
        this.commands = commands;
        this.scripts = scripts;
        this.runner = new EffectRunner(databases, stats.newShard(false));
    }

    @Override
    public Databases databases() {
        return databases;
    }

    @Override
    public int firstSlot() {
        return 0;
    }

    @Override
    public int endSlot() {
        return KeySlot.SLOTS;
    }

    @Override
    public long bytes() {
        return databases.memory().usage().dataBytes();
    }

    /** A write can change many slots, so each node numbers the changes of a slot by itself. */
    @Override
    public boolean sharesPositions() {
        return false;
    }

    // ---- records ----

    @Override
    public void addSlots(EffectsRecord write, List<Effect> effects, SlotLocks locks) {
        swappedDatabases.clear();
        for (Effect effect : effects) {
            addSlots(effect, locks);
        }
        if (!swappedDatabases.isEmpty()) {
            addSwappedSlots(locks);
        }
    }

    private void addSlots(Effect effect, SlotLocks locks) {
        byte[][] command = effect.wordsWithGap();
        CommandSpec spec = WriteApplier.specOf(commands.get(), command);
        Keyspace keyspace = database(effect.keyspace());
        if (spec.isWholeKeyspace()) {
            addSlots(keyspace, keyspace.slotsWithKeys(), locks);
            for (int argument : spec.databaseArguments()) {
                swappedDatabases.set(Arguments.toInt(command[argument]));
            }
        } else if (spec.hasKeys()) {
            int other = spec.hasOtherDatabase() ? spec.otherDatabase(command) : -1;
            locks.add(keyspace, requireNonNullElse(spec.keys(command), NO_KEYS), other < 0 ? null : database(other));
        }
    }

    private static void addSlots(Keyspace keyspace, BitSet indexes, SlotLocks locks) {
        indexes.stream().forEach(index -> locks.add(keyspace.slot(index)));
    }

    /** Swaps can carry a key to the same slot of each swapped database, also a key that this write sets. */
    private void addSwappedSlots(SlotLocks locks) {
        BitSet indexes = new BitSet();
        locks.all().forEach(slot -> indexes.set(slot.index()));
        swappedDatabases.stream().forEach(number -> indexes.or(database(number).slotsWithKeys()));
        swappedDatabases.stream().forEach(number -> addSlots(database(number), indexes, locks));
    }

    private Keyspace database(int number) {
        if (number >= databases.count()) {
            throw new IllegalStateException("the primary uses database " + number
                    + ", but the directive databases allows only " + databases.count() + " here");
        }
        return databases.get(number);
    }

    @Override
    public @Nullable String run(EffectsRecord write, Effect effect, SlotLocks locks) {
        Keyspace keyspace = database(effect.keyspace());
        byte[][] command = effect.wordsWithGap();
        CommandSpec spec = WriteApplier.specOf(commands.get(), command);
        switch (spec.fullName()) {
            case "flushdb" -> keyspace.replayFlush(write.nowMs(), Slot::isLockedByMe);
            case "swapdb" -> {
                Keyspace one = database(Arguments.toInt(command[1]));
                one.replaySwap(database(Arguments.toInt(command[2])), Slot::isLockedByMe);
            }
            default -> {
                Slot first = locks.count() == 0 ? keyspace.slot(0) : locks.first();
                return runner.runInKeyspace(keyspace, first, write.nowMs(), spec, command, effect.value());
            }
        }
        return null;
    }

    @Override
    public void apply(LogRecord.Script record) {
        byte[] body = record.body();
        if (body == null) {
            scripts.flushEvaluated();
        } else {
            define(body);
        }
    }

    private void define(byte[] body) {
        try {
            scripts.define(body, false);
        } catch (ScriptException e) {
            log.warn("A script of the primary can't be compiled here: {}", e.getMessage());
        }
    }

    // ---- checkpoints ----

    @Override
    public Map<String, byte[]> metadata() {
        Map<String, byte[]> fields = new LinkedHashMap<>();
        fields.put(SOURCE, Ascii.bytes(databases.source()));
        List<byte[]> bodies = scripts.evaluatedBodies();
        for (int i = 0; i < bodies.size(); i++) {
            fields.put(SCRIPT + i, bodies.get(i));
        }
        return fields;
    }

    @Override
    public void loaded(Function<String, @Nullable String> metadata) {
        databases.source(requireNonNullElse(metadata.apply(SOURCE), ""));
        for (int i = 0; metadata.apply(SCRIPT + i) != null; i++) {
            define(Ascii.bytes(requireNonNull(metadata.apply(SCRIPT + i))));
        }
    }

    @Override
    public void clear() {
        for (Keyspace keyspace : databases.existing()) {
            for (Slot slot : keyspace.slots()) {
                slot.locked(() -> slot.flush(slot.position().lastVersion(), true));
            }
        }
        databases.tracking().flushed(null);
        databases.source("");
        scripts.flushEvaluated();
    }
}
