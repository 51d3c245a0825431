package dev.rondo.server.consensus.data;

import dev.rondo.runtime.Guard;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Everything that the log of a group describes. Applies records, and brings the state from and to checkpoints. The
 * methods must run one at a time. Only the digests of the scrub may be applied beside a script.
 */
public final class GroupReplica {
    /** Stands for the keys of a failed effect that has named none. */
    public static final Key UNKNOWN_KEYS = GroupLog.SOURCE;

    private static final Logger logger = LoggerFactory.getLogger(GroupReplica.class);
    private static final String OFFSET = "rondo-offset";

    /** The state after exactly one record. One of the methods must be called, and may run beside everything else. */
    public record Cut(CheckpointFile keys, Map<String, byte[]> metadata) {
        /** Returns when the checkpoint is on disk. */
        public void write(Path file) throws IOException {
            try (keys) {
                keys.write(file, metadata);
            }
        }

        /** Adds only the keys to another RDB file. */
        public void appendTo(RdbFileWriter file) throws IOException {
            try (keys) {
                keys.appendTo(file);
            }
        }
    }

    private final GroupKeys keys;
    private final ClientAccess access;
    private final GroupLog log;
    private final WriteApplier writes;
    private final SuspectKeys suspects;
    private final RepairReceiver repair;
    private final Scrub scrub;
    private final Prefetcher prefetcher = new Prefetcher();

    public GroupReplica(GroupKeys keys, ClientAccess access, Supplier<CommandTable> commands, Quarantine quarantine) {
        this.keys = keys;
        this.access = access;
        this.log = new GroupLog(keys, commands, access::stateChanged);
        this.writes = new WriteApplier(keys, commands, log, quarantine);
        this.suspects = new SuspectKeys(keys);
        this.repair = new RepairReceiver(keys, log, suspects, this::apply);
        this.scrub = new Scrub(keys, log, suspects);
    }

    /**
     * Replaces the state by that in the files of a node that does not run.
     *
     * @param checkpoint null if the node has none
     * @return the names of the keys that may differ from the primary's; perhaps {@link #UNKNOWN_KEYS}
     */
    public Set<Key> recover(@Nullable Path checkpoint, Iterable<ByteBuffer> records, long nowMs) throws IOException {
        load(checkpoint, nowMs);
        records.forEach(this::apply);
        repair.end();
        return suspects.names();
    }

    public GroupKeys keys() {
        return keys;
    }

    ClientAccess access() {
        return access;
    }

    public GroupLog log() {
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

    /** Loads the keys of the next few records into the processor's caches. */
    void prefetch(List<ByteBuffer> records) {
        if (records.size() >= Prefetcher.MIN_KEYS) {
            prefetcher.fetch(records, this::peekKey);
        }
    }

    private void peekKey(ByteBuffer record, BiConsumer<Slot, byte[]> visitor) {
        if (LogRecord.kindOf(record) == LogRecord.Kind.WRITE) {
            RecordReader fields = RecordReader.of(record);
            fields.skip(LogRecord.HEADER_BYTES);
            int slot = fields.slot();
            EffectsRecord.peekKey(fields, (keyspace, key) -> {
                if (keyspace < keys.databases().count()) {
                    visitor.accept(keys.databases().get(keyspace).slot(slot), key);
                }
            });
        }
    }

    /** Applies a committed record, unless the state has it already. */
    void apply(ByteBuffer bytes) {
        long offset = LogRecord.offsetOf(bytes);
        if (offset <= log.offset() || log.contents() != GroupLog.Contents.VALID) {
            return;
        }
        if (offset != log.offset() + 1) {
            throw new IllegalStateException("record " + offset + " comes after " + log.offset());
        }
        switch (LogRecord.decode(bytes)) {
            case LogRecord.Write write -> {
                if (!repair.holds(bytes)) {
                    apply(write.effects());
                }
            }
            case LogRecord.Repair header -> repair.begin(header);
            case LogRecord.Pieces pieces -> repair.add(pieces);
            case LogRecord.Script script -> keys.apply(script);
            case LogRecord.Digests digests -> {
                if (!repair.isReceiving()) {
                    Guard.run(logger, "Keys can't be compared with those of the primary", () -> scrub.compare(digests));
                }
            }
        }
        log.applied(offset);
    }

    private void apply(EffectsRecord write) {
        WriteApplier.Damage damage = writes.apply(write);
        if (damage != null) {
            suspects.add(damage);
        }
    }

    /**
     * Takes the content of a checkpoint. Returns null if keys are dirty, if a repair holds writes back, or if a script
     * is half done.
     */
    public @Nullable Cut cut() {
        Map<String, byte[]> metadata = new LinkedHashMap<>();
        CheckpointFile file =
                CheckpointFile.take(keys.databases(), keys.firstSlot(), keys.endSlot(), keys.sharesPositions(), () -> {
                    metadata.put(OFFSET, Ascii.decimal(log.offset()));
                    metadata.putAll(keys.metadata());
                    return log.isClean() && !repair.isReceiving();
                });
        return file == null ? null : new Cut(file, metadata);
    }

    /**
     * Replaces the state.
     *
     * @param checkpoint null for the empty state of a new group. Any RDB file is a checkpoint with the offset 0
     */
    void load(@Nullable Path checkpoint, long nowMs) throws IOException {
        clear(true);
        long offset = 0;
        if (checkpoint != null) {
            Function<String, @Nullable String> metadata = CheckpointFile.read(checkpoint, keys.databases(), nowMs);
            keys.loaded(metadata);
            suspects.reset();
            offset = Long.parseLong(Objects.requireNonNullElse(metadata.apply(OFFSET), "0"));
        }
        log.loaded(offset);
    }

    /** Removes everything. Clients can't read the keys from now on. */
    public void clear(boolean isMember) {
        log.reset(isMember);
        access.update();
        repair.reset();
        keys.clear();
        suspects.reset();
    }
}
