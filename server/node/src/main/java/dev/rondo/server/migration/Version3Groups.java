package dev.rondo.server.migration;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Records;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.raft.wal.WalReader;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftFolder;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.file.Folders;
import dev.rondo.server.replication.stream.RecordWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the WAL and the checkpoints of one node from cluster version 3 to 4.
 *
 * <p>A node can't know which of its last entries are committed. So it applies none of them. Each entry keeps its index
 * and its term, and only its records are translated. All nodes get the same bytes for an entry, and Raft then decides
 * as it would have in the old build. Only {@link #BATCH_BYTES} of a log are in memory at a time.
 */
final class Version3Groups {
    private static final long BATCH_BYTES = 8 << 20;

    // The names that version 3 has used.
    private static final String LOG = "log";
    private static final String CHECKPOINTS = "checkpoints";
    private static final String DEPARTURES = "departures";

    /** The functions of cluster version 1. The cluster's state has had them since version 2. */
    private static final String LIBRARIES = "libraries";

    private final GroupScheme scheme;
    private final Path folder;
    private final ReplacedFolder log;
    private final ReplacedFolder checkpoints;

    Version3Groups(GroupScheme scheme, Path dataFolder) {
        this.scheme = scheme;
        this.folder = scheme.folderIn(dataFolder).path();
        this.log = new ReplacedFolder(folder.resolve(LOG));
        this.checkpoints = new ReplacedFolder(folder.resolve(CHECKPOINTS));
    }

    /** Writes the new files beside the old ones, and returns when they are on disk. */
    void prepare(NodeRuntime runtime, NodeId node) throws IOException {
        discard();
        WalReader old = openLog();
        if (old != null) {
            new RaftFolder(folder).check(node, old);
            write(runtime, old, log.prepared(), checkpoints.prepared(), false);
        }
    }

    void discard() throws IOException {
        log.discard();
        checkpoints.discard();
    }

    /** Puts the prepared files in place of the old ones. Can be repeated after a crash. */
    void replace() throws IOException {
        log.replace();
        checkpoints.replace();
        Files.deleteIfExists(folder.resolve(LIBRARIES));
    }

    /**
     * Writes all Raft files into another data folder. A group with a damaged checkpoint gets neither that file nor its
     * entries, so a recovery reports it and uses another node's copy.
     */
    void copyTo(NodeRuntime runtime, Path dataFolder) throws IOException {
        Path target = scheme.folderIn(dataFolder).path();
        WalReader old = openLog();
        if (old == null) {
            return;
        }
        write(runtime, old, target.resolve(LOG), target.resolve(CHECKPOINTS), true);
        if (Files.exists(folder.resolve(DEPARTURES))) {
            Files.write(target.resolve(DEPARTURES), Files.readAllBytes(folder.resolve(DEPARTURES)));
        }
    }

    /** Returns null if the node has never belonged to a group. */
    private @Nullable WalReader openLog() throws IOException {
        return Files.isDirectory(log.path()) ? WalReader.open(log.path()) : null;
    }

    private void write(NodeRuntime runtime, WalReader old, Path newLog, Path newCheckpoints, boolean skipsDamage)
            throws IOException {
        Folders.create(newCheckpoints);
        try (WriteAheadLog wal = WriteAheadLog.create(runtime, newLog, old.cluster(), old.member())) {
            for (Map.Entry<Integer, StoredState> each : old.groups().entrySet()) {
                Group group = new Group(each.getKey(), each.getValue(), old, wal, newCheckpoints);
                try {
                    group.write();
                } catch (Version3Checkpoint.DamagedException e) {
                    if (!skipsDamage) {
                        throw e;
                    }
                    group.begin(group.state.snapshot());
                }
            }
        }
        Folders.force(newCheckpoints);
    }

    /** One group on its way from the old WAL to the new one. */
    private final class Group {
        private final int number;
        private final StoredState state;
        private final WalReader old;
        private final WriteAheadLog wal;
        private final Function<Snapshot, Path> newCheckpoint;
        private final Path checkpoint;
        private final boolean hasCheckpoint;

        Group(int number, StoredState state, WalReader old, WriteAheadLog wal, Path newCheckpoints) {
            this.number = number;
            this.state = state;
            this.old = old;
            this.wal = wal;
            this.newCheckpoint = snapshot -> CheckpointFolder.file(newCheckpoints, number, snapshot);
            this.checkpoint = CheckpointFolder.file(checkpoints.path(), number, state.snapshot());
            this.hasCheckpoint = state.snapshot().index() > 0;
        }

        void write() throws IOException {
            try {
                if (scheme == GroupScheme.ONE_GROUP) {
                    writeReplicated();
                } else {
                    writeSharded();
                }
            } catch (IllegalArgumentException | IllegalStateException e) {
                throw new IOException(
                        "the log of group " + number + " in " + folder + " is damaged: " + e.getMessage(), e);
            }
        }

        private void writeReplicated() throws IOException {
            if (hasCheckpoint) {
                Version3Checkpoint.open(checkpoint).copyTo(newCheckpoint.apply(state.snapshot()));
            }
            writeLog(state.snapshot(), Version3Records::ofReplicatedServer);
        }

        private void writeSharded() throws IOException {
            if (!hasCheckpoint) {
                writeLog(state.snapshot(), Version3Offsets.ofNewGroup(number)::translate);
                return;
            }
            Version3Checkpoint keys = Version3Checkpoint.open(checkpoint);
            Version3Offsets offsets = new Version3Offsets(number, keys.sequences());
            Snapshot start = lastEntryInCheckpoint(offsets);
            keys.copyTo(newCheckpoint.apply(start), offsets.ofCheckpoint());
            writeLog(start, offsets::translate);
        }

        /**
         * A checkpoint can include entries after its index. These are committed, so the new checkpoint gets the index
         * of the last one, and the new log begins after it. Keeping them would need their offsets. Those can't be
         * computed if the checkpoint also includes entries that this node's log lacks.
         */
        private Snapshot lastEntryInCheckpoint(Version3Offsets offsets) throws IOException {
            Snapshot last = state.snapshot();
            Members members = last.members();
            for (long index = last.index() + 1; index <= state.lastIndex(); index++) {
                Entry entry = old.read(number, index, 1).getFirst();
                switch (entry.content()) {
                    case Entry.TermStart _ -> {}
                    case Members changed -> members = changed;
                    case Entry.Command command -> {
                        if (!offsets.skipIfInCheckpoint(recordsOf(command))) {
                            return last;
                        }
                        last = new Snapshot(index, entry.term(), members);
                    }
                }
            }
            return last;
        }

        void begin(Snapshot start) throws IOException {
            wal.write(List.of(GroupStore.Step.beginning(number, state.hardState(), start)));
        }

        private void writeLog(Snapshot start, Function<ByteBuffer, RecordWriter> translation) throws IOException {
            begin(start);
            for (long index = start.index() + 1; index <= state.lastIndex(); ) {
                List<Entry> entries = old.read(number, index, BATCH_BYTES).stream()
                        .map(entry -> translate(entry, translation))
                        .toList();
                wal.write(List.of(GroupStore.Step.appending(number, entries)));
                index = entries.getLast().index() + 1;
            }
        }
    }

    private static Entry translate(Entry entry, Function<ByteBuffer, RecordWriter> translation) {
        return switch (entry.content()) {
            case Entry.TermStart _, Members _ -> entry;
            case Entry.Command command -> {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                for (ByteBuffer old : recordsOf(command)) {
                    RecordWriter record = translation.apply(old);
                    bytes.writeBytes(Records.entryOf(record.contentBytes(), record::copyContent));
                }
                yield new Entry(entry.index(), entry.term(), new Entry.Command(ByteBuffer.wrap(bytes.toByteArray())));
            }
        };
    }

    private static Iterable<ByteBuffer> recordsOf(Entry.Command command) {
        return Records.of(List.of(command.bytes()));
    }
}
