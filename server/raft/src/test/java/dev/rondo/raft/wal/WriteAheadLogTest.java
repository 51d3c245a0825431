package dev.rondo.raft.wal;

import static dev.rondo.raft.wal.Groups.checkpoint;
import static dev.rondo.raft.wal.Groups.entry;
import static dev.rondo.raft.wal.Groups.founded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteAheadLogTest {
    private static final int SEGMENT_BYTES = 4096;

    private final Random random = new Random(1);
    private final SimulatedFolder folder = new SimulatedFolder();

    private WriteAheadLog open() throws IOException {
        return WriteAheadLog.open(NodeRuntime.system(), folder, "cluster", 7, SEGMENT_BYTES, random, Runnable::run);
    }

    private static List<GroupStore.Change> entries(int group, int from, int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(index -> entry(group, index, "command " + index))
                .toList();
    }

    private Map<Integer, StoredState> reopen() throws IOException {
        try (WriteAheadLog log = open()) {
            return Groups.of(log);
        }
    }

    @Test
    void aRestartFindsWhatWasWritten(@TempDir Path parent) throws IOException {
        Path path = parent.resolve("raft");
        List<GroupStore.Change> records = new ArrayList<>(List.of(founded(3), founded(4)));
        records.addAll(entries(3, 1, 100));
        MemberId self;
        try (WriteAheadLog log = WriteAheadLog.open(NodeRuntime.system(), path, "cluster", 7)) {
            self = log.self();
            assertEquals(Map.of(), log.groups());
            log.write(records);
            log.write(List.of(checkpoint(3, 90), entry(4, 1, "x".repeat(3_000_000))));
        }
        try (WriteAheadLog log = WriteAheadLog.open(NodeRuntime.system(), path, "cluster", 7)) {
            assertEquals(self, log.self());
            Map<Integer, StoredState> groups = Groups.of(log);
            assertEquals(10, groups.get(3).entries().size());
            List<GroupStore.Change> all = new ArrayList<>(records);
            all.addAll(List.of(checkpoint(3, 90), entry(4, 1, "x".repeat(3_000_000))));
            assertEquals(expected(all), Groups.text(groups));
        }
    }

    private static String expected(List<GroupStore.Change> records) {
        List<Map<Integer, StoredState>> states = Groups.during(Map.of(), records);
        return Groups.text(states.getLast());
    }

    @Test
    void aNodeWithAnEmptyFolderIsANewMember() throws IOException {
        MemberId first = open().self();
        assertEquals(7, first.node());
        assertEquals(first, open().self());
        for (String name : folder.names()) {
            folder.delete(name);
        }
        assertNotEquals(first, open().self());
    }

    @Test
    void theLogOfAnotherNodeOrClusterIsRefused() throws IOException {
        open().close();
        IOException node = assertThrows(
                IOException.class,
                () -> WriteAheadLog.open(
                        NodeRuntime.system(), folder, "cluster", 8, SEGMENT_BYTES, random, Runnable::run));
        assertEquals(
                "The Raft log in simulated belongs to node 7 of cluster cluster, not to node 8 of cluster cluster",
                node.getMessage());
        assertThrows(
                IOException.class,
                () -> WriteAheadLog.open(
                        NodeRuntime.system(), folder, "other", 7, SEGMENT_BYTES, random, Runnable::run));
        open().close();
    }

    @Test
    void theIdOfAClusterHasALimit() throws IOException {
        WriteAheadLog.open(
                        NodeRuntime.system(),
                        new SimulatedFolder(),
                        "x".repeat(256),
                        7,
                        SEGMENT_BYTES,
                        random,
                        Runnable::run)
                .close();
        assertThrows(
                IllegalArgumentException.class,
                () -> WriteAheadLog.open(
                        NodeRuntime.system(), folder, "x".repeat(257), 7, SEGMENT_BYTES, random, Runnable::run));
        assertEquals(List.of(), folder.names());
    }

    @Test
    void aLogOfAnotherVersionIsRefused() throws IOException {
        open().close();
        String name = folder.names().get(0);
        byte[] header = new byte[SegmentHeader.BYTES];
        int checksumOffset = header.length - Integer.BYTES;
        folder.open(name).read(0, header, 0, header.length);
        header["#rondo-format wal ".length()] = '2';
        CRC32C checksum = new CRC32C();
        checksum.update(header, 0, checksumOffset);
        ByteBuffer.wrap(header).putInt(checksumOffset, (int) checksum.getValue());
        folder.open(name).write(0, header, 0, header.length);
        IOException refusal = assertThrows(IOException.class, this::open);
        assertEquals(
                "simulated has format version 2, but this release reads only version 1;"
                        + " start the release that wrote it",
                refusal.getMessage());
    }

    @Test
    void eachWriteNeedsOneForce() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1), founded(2)));
        int before = folder.forces();
        log.write(List.of(entry(1, 1, "a"), entry(2, 1, "b"), entry(1, 2, "c")));
        assertEquals(before + 1, folder.forces());
        log.write(List.of());
        assertEquals(before + 1, folder.forces());
    }

    @Test
    void onlySmallWritesGetZerosAheadOfThem() throws IOException {
        WriteAheadLog log =
                WriteAheadLog.open(NodeRuntime.system(), folder, "cluster", 7, 64 << 20, random, Runnable::run);
        log.write(List.of(founded(1)));
        long grown = folder.sizeBytes();
        log.write(entries(1, 1, 3));
        assertEquals(grown, folder.sizeBytes());

        log.write(List.of(entry(1, 4, "x".repeat(2 << 20))));
        assertEquals(2 << 20, (double) folder.sizeBytes(), 1000);
    }

    @Test
    void storedGroupsAreTakenOnce() throws IOException {
        WriteAheadLog log = open();
        log.groups();
        assertThrows(IllegalStateException.class, log::groups);
    }

    @Test
    void aForgottenGroupCanBeFoundedAgain() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1), entry(1, 1, "old"), entry(1, 2, "old"), founded(2)));
        log.write(List.of(new GroupStore.Forget(1), new GroupStore.Forget(9)));
        assertEquals(expected(List.of(founded(2))), Groups.text(reopen()));
        log = open();
        log.write(List.of(founded(1), entry(1, 1, "new")));
        assertEquals(expected(List.of(founded(1), entry(1, 1, "new"), founded(2))), Groups.text(reopen()));
    }

    @Test
    void entriesThatACheckpointCoversAreIgnored() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1), checkpoint(1, 8)));
        log.write(entries(1, 5, 10));
        List<Entry> left = reopen().get(1).entries();
        assertEquals(List.of(9L, 10L), left.stream().map(Entry::index).toList());
    }

    @Test
    void entriesWithoutTheOnesBeforeAreRefused() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1)));
        IOException gap = assertThrows(IOException.class, () -> log.write(List.of(entry(1, 2, "a"))));
        assertTrue(gap.getMessage().contains("entry 2"), gap.getMessage());
        assertEquals(expected(List.of(founded(1))), Groups.text(reopen()));
    }

    // ---- failures ----

    @Test
    void afterAFailureEveryWriteFailsWithTheSameMessage() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1)));
        folder.failAfter(2); // the force after the write
        IOException first = assertThrows(IOException.class, () -> log.write(entries(1, 1, 1)));
        folder.heal();
        IOException second = assertThrows(IOException.class, () -> log.write(entries(1, 1, 1)));
        assertTrue(first.getMessage().contains("Input/output error"), first.getMessage());
        assertEquals(first.getMessage(), second.getMessage());
        log.close();
        assertTrue(reopen().containsKey(1));
    }

    @Test
    void aFullDiskLosesNothingThatWasWritten() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1)));
        folder.capacity(folder.sizeBytes() + 1000);
        List<GroupStore.Change> written = new ArrayList<>(List.of(founded(1)));
        IOException full = assertThrows(IOException.class, () -> {
            for (int i = 1; i < 1000; i++) {
                log.write(entries(1, i, i));
                written.addAll(entries(1, i, i));
            }
        });
        assertTrue(full.getMessage().contains("No space left"), full.getMessage());
        assertTrue(written.size() > 5, "only " + written.size());
        folder.capacity(Long.MAX_VALUE);
        List<GroupStore.Change> withLast = new ArrayList<>(written);
        withLast.addAll(entries(1, written.size(), written.size())); // its write has failed, but may be in the file
        String found = Groups.text(reopen());
        assertTrue(Set.of(expected(written), expected(withLast)).contains(found), found);
    }

    @Test
    void writesAndStartsThatAFullDiskRefusesGoOnWhenThereIsRoom() throws IOException {
        long[] room = {0};
        folder.capacity(0);
        WalFolder tight = new RetryingFolder(folder, refusal -> {
            room[0] += 7;
            folder.capacity(room[0]);
            return true;
        });
        WriteAheadLog.open(NodeRuntime.system(), tight, "cluster", 7, SEGMENT_BYTES, random, Runnable::run)
                .write(List.of(founded(1)));
        WriteAheadLog log =
                WriteAheadLog.open(NodeRuntime.system(), tight, "cluster", 7, SEGMENT_BYTES, random, Runnable::run);
        for (int i = 1; i <= 300; i++) {
            log.write(entries(1, i, i));
        }

        assertTrue(folder.names().size() > 2);
        folder.failPower(random);
        folder.capacity(Long.MAX_VALUE);
        assertEquals(expected(withFounding(1, entries(1, 1, 300))), Groups.text(reopen()));
    }

    @Test
    void aFailedFsyncIsNeverRepeated() throws IOException {
        WalFolder healing = new RetryingFolder(folder, refusal -> {
            folder.heal();
            return true;
        });
        WriteAheadLog log =
                WriteAheadLog.open(NodeRuntime.system(), healing, "cluster", 7, 1 << 20, random, Runnable::run);
        folder.failAfter(2); // the force after the write

        assertThrows(IOException.class, () -> log.write(List.of(founded(1))));
    }

    /** Returns a WAL in which a checkpoint has just freed several segments. Their deletions wait in the queue. */
    private WriteAheadLog withFreedSegments(Queue<Runnable> deletions) throws IOException {
        WriteAheadLog log =
                WriteAheadLog.open(NodeRuntime.system(), folder, "cluster", 7, SEGMENT_BYTES, random, deletions::add);
        log.write(List.of(founded(1)));
        for (int from = 1; from < 900; from += 300) {
            log.write(entries(1, from, from + 299));
        }
        log.write(List.of(checkpoint(1, 900)));
        return log;
    }

    @Test
    void writesDoNotWaitForTheDeletionOfSegments() throws IOException {
        Queue<Runnable> deletions = new ArrayDeque<>();
        WriteAheadLog log = withFreedSegments(deletions);
        log.write(entries(1, 901, 901));

        List<String> names = folder.names().stream().sorted().toList();
        assertEquals(4, names.size());
        for (int deleted = 1; deleted < names.size(); deleted++) {
            assertEquals(1, deletions.size());
            deletions.remove().run();
            assertEquals(Set.copyOf(names.subList(deleted, names.size())), Set.copyOf(folder.names()));
        }
        log.close();
        assertEquals(901, reopen().get(1).lastIndex());
    }

    @Test
    void aFailedDeletionEndsTheLogWithoutAGap() throws IOException {
        Queue<Runnable> deletions = new ArrayDeque<>();
        WriteAheadLog log = withFreedSegments(deletions);
        folder.failAfter(0);

        deletions.remove().run();

        assertTrue(deletions.isEmpty());
        assertThrows(IOException.class, () -> log.write(entries(1, 901, 901)));
    }

    @Test
    void theGroupsThatKeepOldSegmentsAreKnown() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1), founded(2)));
        log.write(entries(1, 1, 300));
        assertEquals(List.of(), log.groupsInOldSegments());

        log.write(entries(2, 1, 1));
        assertEquals(List.of(1), log.groupsInOldSegments());

        log.write(List.of(checkpoint(1, 300)));
        assertEquals(1, folder.names().size());
    }

    @Test
    void aClosedLogIsNotWritten() throws IOException {
        WriteAheadLog log = open();
        log.close();
        log.close();
        assertThrows(IOException.class, () -> log.write(List.of(founded(1))));
    }

    /** Some file systems show the old content of blocks that were not written before a power failure. */
    @Test
    void theRemainsOfADeletedFileAreNotRead() throws IOException {
        open().close();
        SimulatedFolder deleted = folder.copy();
        WriteAheadLog old =
                WriteAheadLog.open(NodeRuntime.system(), deleted, "cluster", 7, SEGMENT_BYTES, random, Runnable::run);
        old.write(List.of(founded(1)));
        old.write(List.of(entry(1, 1, "old")));
        old.write(List.of(entry(1, 2, "old")));
        WriteAheadLog log = open();
        log.write(List.of(founded(1)));
        log.write(List.of(entry(1, 1, "new")));
        folder.leaveRemains(folder.names().getLast(), deleted);
        assertEquals(expected(List.of(founded(1), entry(1, 1, "new"))), Groups.text(reopen()));
    }

    // ---- segments ----

    /** Group 1 keeps its entries, and is seldom written. Group 2 writes much, and makes checkpoints. */
    private void writeMuch(WriteAheadLog log, Runnable afterEachWrite) throws IOException {
        log.write(List.of(founded(1), founded(2)));
        log.write(entries(1, 1, 20));
        for (int i = 1; i <= 10_000; i++) {
            log.write(entries(2, i, i));
            if (i % 50 == 0) {
                log.write(List.of(checkpoint(2, i - 5)));
            }
            afterEachWrite.run();
        }
    }

    @Test
    void theLogIsBoundedByTheEntriesThatAreNeeded() throws IOException {
        long[] max = new long[1];
        writeMuch(open(), () -> max[0] = Math.max(max[0], folder.sizeBytes()));
        // The needed entries are smaller than a segment. A segment ends after the write that fills it.
        assertTrue(max[0] <= 7L * SEGMENT_BYTES, "it had " + max[0] + " bytes");
        Map<Integer, StoredState> groups = reopen();
        assertEquals(expected(withFounding(1, entries(1, 1, 20))), Groups.text(Map.of(1, groups.get(1))));
        assertEquals(5, groups.get(2).entries().size());
    }

    private static List<GroupStore.Change> withFounding(int group, List<GroupStore.Change> records) {
        List<GroupStore.Change> all = new ArrayList<>(List.of(founded(group)));
        all.addAll(records);
        return all;
    }

    @Test
    void aMissingSegmentIsNoticed() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(founded(1)));
        log.write(entries(1, 1, 300));
        log.write(entries(1, 301, 600));
        log.write(entries(1, 601, 601));
        assertEquals(3, folder.names().size());
        for (String name : folder.names()) {
            SimulatedFolder damaged = folder.copy();
            damaged.delete(name);
            CorruptWalException refusal = assertThrows(
                    CorruptWalException.class,
                    () -> WriteAheadLog.open(
                            NodeRuntime.system(), damaged, "cluster", 7, SEGMENT_BYTES, random, Runnable::run));
            assertTrue(refusal.getMessage().contains("new member"), refusal.getMessage());
        }
    }
}
