package dev.rondo.server.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.node.Records;
import dev.rondo.raft.wal.GroupStore.Step;
import dev.rondo.raft.wal.WalContents;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.snapshot.CheckpointFile;
import dev.rondo.server.rdb.RdbFileWriter;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All members of a sharded group give a record the same offset, wherever their checkpoints and their logs end. */
class Version3GroupsTest {
    private static final String CLUSTER = "c".repeat(40);
    private static final NodeId NODE = new NodeId("1".repeat(40));
    private static final MemberId SELF = new MemberId(PeerTable.number(NODE), 11);
    private static final Members FIRST = new Members(List.of(SELF), List.of());
    private static final Members LATER = new Members(List.of(SELF), List.of(new MemberId(2, 22)));
    private static final HardState VOTE = new HardState(2, SELF);

    /** Six changes of the slots 0 and 1. Each pair is a slot and its sequence number. */
    private static final List<Entry> LOG = List.of(
            new Entry(1, 1, new Entry.TermStart()),
            changes(2, 1, 0, 1),
            changes(3, 1, 0, 2),
            new Entry(4, 1, LATER),
            changes(5, 2, 1, 1),
            changes(6, 2, 0, 3, 1, 2, 0, 4));

    @TempDir
    Path folder;

    private record Migrated(Snapshot checkpoint, long offsetOfCheckpoint, List<Long> offsets) {}

    @Test
    void aLogWithoutCheckpointCountsFromOne() throws IOException {
        Snapshot none = Snapshot.ofNewGroup(FIRST);
        assertEquals(new Migrated(none, 0, List.of(1L, 2L, 3L, 4L, 5L, 6L)), migrate(none, 0, 0, LOG));
    }

    @Test
    void aLogCountsOnFromItsCheckpoint() throws IOException {
        Snapshot exact = new Snapshot(3, 1, FIRST);
        assertEquals(new Migrated(exact, 2, List.of(3L, 4L, 5L, 6L)), migrate(exact, 2, 0, LOG.subList(3, 6)));
    }

    @Test
    void aCheckpointThatEndsInsideALaterEntryReplacesOnlyWholeEntries() throws IOException {
        assertEquals(
                new Migrated(new Snapshot(5, 2, LATER), 5, List.of(4L, 5L, 6L)),
                migrate(new Snapshot(2, 1, FIRST), 3, 2, LOG.subList(2, 6)));
    }

    @Test
    void aCheckpointThatIsAheadOfTheWholeLogReplacesIt() throws IOException {
        assertEquals(
                new Migrated(new Snapshot(3, 1, FIRST), 6, List.of()),
                migrate(new Snapshot(2, 1, FIRST), 4, 2, LOG.subList(2, 4)));
    }

    @Test
    void aLogOnAnotherDiskStaysThere(@TempDir Path otherDisk) throws IOException {
        Path link = Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("raft")).resolve("log"), otherDisk);
        assertEquals(6, migrate(Snapshot.ofNewGroup(FIRST), 0, 0, LOG).offsets.size());
        assertEquals(otherDisk, Files.readSymbolicLink(link));
    }

    @Test
    void aMissingChangeIsDamage() {
        String sentence = assertThrows(
                        IOException.class, () -> migrate(new Snapshot(5, 2, LATER), 1, 1, LOG.subList(5, 6)))
                .getMessage();
        assertTrue(sentence.endsWith("is damaged: change 3 of slot 0 is out of order"), sentence);
    }

    private Migrated migrate(Snapshot checkpoint, long ofSlot0, long ofSlot1, List<Entry> entries) throws IOException {
        Path raft = folder.resolve("raft");
        Path checkpoints = Files.createDirectories(raft.resolve("checkpoints"));
        Files.write(raft.resolve("cluster"), FileFormat.RAFT_CLUSTER.withLabel(Ascii.bytes(CLUSTER + "\n")));
        Files.write(raft.resolve("departures"), FileFormat.RAFT_DEPARTURES.withLabel(Ascii.bytes("0 ".repeat(64))));
        writeCheckpoint(CheckpointFolder.file(checkpoints, 0, checkpoint), ofSlot0, ofSlot1);
        try (WriteAheadLog wal = WriteAheadLog.create(NodeRuntime.system(), raft.resolve("log"), CLUSTER, SELF)) {
            wal.write(List.of(Step.beginning(0, VOTE, checkpoint), Step.appending(0, entries)));
        }

        Version3Groups groups = new Version3Groups(GroupScheme.SLOT_RANGES, folder);
        groups.prepare(NodeRuntime.system(), NODE);
        groups.replace();

        WalContents wal = WalContents.read(raft.resolve("log"));
        StoredState state = wal.groups().get(0);
        assertEquals(List.of(SELF, VOTE), List.of(wal.member(), state.hardState()));
        assertEquals(entries.getLast().index(), state.lastIndex());
        Snapshot start = state.snapshot();
        return new Migrated(
                start,
                start.index() == 0 ? 0 : offsetIn(CheckpointFolder.file(checkpoints, 0, start)),
                offsetsOf(state));
    }

    private static void writeCheckpoint(Path file, long ofSlot0, long ofSlot1) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            RdbFileWriter writer = new RdbFileWriter(channel);
            FileFormat.RAFT_CHECKPOINT.writeLabel(writer::aux);
            writer.aux("rondo-changes", ofSlot0 + " 7\n" + ofSlot1 + " 7\n" + "0 0\n".repeat(254));
            writer.finish();
        }
    }

    private static long offsetIn(Path checkpoint) throws IOException {
        Databases keys = Databases.sharded(NodeRuntime.system(), 1, AllTypes.TYPES);
        return Long.parseLong(CheckpointFile.read(checkpoint, keys, 0).apply("rondo-offset"));
    }

    private static List<Long> offsetsOf(StoredState state) {
        List<Long> offsets = new ArrayList<>();
        for (Entry entry : state.entries()) {
            if (entry.content() instanceof Entry.Command command) {
                Records.of(List.of(command.bytes())).forEach(record -> offsets.add(record.getLong(1)));
            }
        }
        return offsets;
    }

    /** An entry of version 3, with an EFFECTS record without commands for each pair. */
    private static Entry changes(long index, long term, int... pairs) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < pairs.length; i += 2) {
            RecordWriter record =
                    new RecordWriter().begin((byte) 1).number(pairs[i]).number(pairs[i + 1]);
            record.number(7).number(0).number(0);
            bytes.writeBytes(Records.entryOf(record.contentBytes(), record::copyContent));
        }
        return new Entry(index, term, new Entry.Command(ByteBuffer.wrap(bytes.toByteArray())));
    }
}
