package dev.rondo.server.cluster.raft.data;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.Guard;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.KeyspaceFile;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.scripting.ScriptException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that the log of a replicated server describes: the keys, the scripts from EVAL, and the source of
 * REPLICAOF. Brings it from and to checkpoints, and applies records. The methods must run one at a time. Only the
 * digests of the scrub may be applied while a script runs.
 */
public final class GroupState {
    /** Stands for the keys of a failed effect that has named none. */
    public static final Key UNKNOWN_KEYS = GroupLog.SOURCE;

    private static final Logger logger = LoggerFactory.getLogger(GroupState.class);
    private static final String OFFSET = "rondo-offset";
    private static final String SOURCE = "rondo-source";
    private static final String SCRIPT = "rondo-script-";

    /** The state after exactly one record. */
    record Cut(KeyspaceFile keys, Map<String, byte[]> facts) {
        /** Must be called once, and may run beside everything else. */
        void write(Path file) throws IOException {
            try (keys) {
                keys.write(file, facts);
            }
        }
    }

    private final Databases databases;
    private final ScriptCache scripts;
    private final GroupLog log;
    private final WriteApplier units;
    private final SuspectKeys suspects;
    private final RepairReceiver repair;
    private final Scrub scrub;

    GroupState(
            Databases databases,
            Supplier<CommandTable> commands,
            CommandStats stats,
            ScriptCache scripts,
            Quarantine quarantine) {
        this.databases = databases;
        this.scripts = scripts;
        this.log = new GroupLog(databases, commands);
        this.units = new WriteApplier(databases, commands, stats, log, quarantine);
        this.suspects = new SuspectKeys(databases);
        this.repair = new RepairReceiver(databases, log, suspects, this::applyUnit);
        this.scrub = new Scrub(databases, log, suspects);
        scripts.listener(log);
    }

    /**
     * Fills databases from the files of a node that does not run.
     *
     * @param checkpoint null if the node has none
     * @return the names of the keys that may differ from the primary's; perhaps {@link #UNKNOWN_KEYS}
     */
    public static Set<Key> recover(
            Databases databases,
            CommandTable commands,
            Quarantine quarantine,
            @Nullable Path checkpoint,
            Iterable<byte[]> records)
            throws IOException {
        GroupState state = new GroupState(
                databases, () -> commands, new CommandStats(commands.size()), new ScriptCache(), quarantine);
        state.load(checkpoint, databases.runtime().wallMs());
        records.forEach(state::apply);
        state.repair.end();
        return state.suspects.names();
    }

    GroupLog log() {
        return log;
    }

    SuspectKeys suspects() {
        return suspects;
    }

    RepairReceiver repair() {
        return repair;
    }

    Scrub scrub() {
        return scrub;
    }

    /** Applies a committed record, unless the state has it already. */
    void apply(byte[] bytes) {
        long offset = LogRecord.offsetOf(bytes);
        if (offset <= log.offset() || log.contents() != GroupLog.Contents.VALID) {
            return;
        }
        if (offset != log.offset() + 1) {
            throw new IllegalStateException("record " + offset + " comes after " + log.offset());
        }
        LogRecord record = LogRecord.decode(bytes);
        if (record instanceof LogRecord.Unit unit) {
            if (!repair.holds(bytes)) {
                applyUnit(unit);
            }
        } else if (record instanceof LogRecord.Repair header) {
            repair.begin(header);
        } else if (record instanceof LogRecord.Pieces pieces) {
            repair.add(pieces);
        } else if (record instanceof LogRecord.Digests digests) {
            if (!repair.isReceiving()) {
                Guard.run(logger, "Keys can't be compared with those of the primary", () -> scrub.compare(digests));
            }
        } else if (record instanceof LogRecord.Script script) {
            define(script.body());
        } else {
            scripts.flushEvaluated();
        }
        log.applied(offset);
    }

    private void applyUnit(LogRecord.Unit unit) {
        WriteApplier.Damage damage = units.apply(unit);
        if (damage != null) {
            suspects.add(damage);
        }
    }

    private void define(byte[] body) {
        try {
            scripts.define(body, false);
        } catch (ScriptException e) {
            logger.warn("A script of the primary can't be compiled here: {}", e.getMessage());
        }
    }

    /** Takes the content of a checkpoint. Returns null if keys are dirty, or if a repair holds writes back. */
    @Nullable Cut cut() {
        Map<String, byte[]> facts = new LinkedHashMap<>();
        KeyspaceFile keys = new KeyspaceFile(databases, () -> {
            if (log.isClean() && !repair.isReceiving()) {
                facts.put(OFFSET, Ascii.decimal(log.offset()));
                facts.put(SOURCE, Ascii.bytes(databases.source()));
                List<byte[]> bodies = scripts.evaluatedBodies();
                for (int i = 0; i < bodies.size(); i++) {
                    facts.put(SCRIPT + i, bodies.get(i));
                }
            }
        });
        if (facts.isEmpty()) {
            keys.close();
            return null;
        }
        return new Cut(keys, facts);
    }

    /**
     * Replaces the state.
     *
     * @param checkpoint any RDB file; null for the empty state of a new group
     */
    void load(@Nullable Path checkpoint, long nowMs) throws IOException {
        clear();
        if (checkpoint == null) {
            log.loaded(0);
            return;
        }
        Function<String, @Nullable String> facts = KeyspaceFile.read(checkpoint, databases, nowMs);
        databases.source(Objects.requireNonNullElse(facts.apply(SOURCE), ""));
        for (int i = 0; facts.apply(SCRIPT + i) != null; i++) {
            define(Ascii.bytes(requireNonNull(facts.apply(SCRIPT + i))));
        }
        suspects.reset();
        log.loaded(Long.parseLong(Objects.requireNonNullElse(facts.apply(OFFSET), "0")));
    }

    /** Removes everything. Clients get the error LOADING from now on. */
    void clear() {
        log.reset();
        repair.reset();
        for (Keyspace keyspace : databases.existing()) {
            for (Slot slot : keyspace.slots()) {
                slot.lock();
                try {
                    slot.flush(slot.position().lastVersion(), true);
                } finally {
                    slot.unlock();
                }
            }
        }
        suspects.reset();
        databases.tracking().flushed(null);
        databases.source("");
        scripts.flushEvaluated();
    }
}
