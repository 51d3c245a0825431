package dev.rondo.raft.wal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryReaderTest {
    private static final int ENTRIES = 100;
    private static final int ENTRY_BYTES = 10_000;
    private static final int SEGMENT_BYTES = 300_000;

    @TempDir
    Path folder;

    private WriteAheadLog open() throws IOException {
        return WriteAheadLog.open(
                NodeRuntime.system(),
                DiskFolder.open(folder),
                "cluster",
                7,
                SEGMENT_BYTES,
                new Random(1),
                Runnable::run);
    }

    private WriteAheadLog filled() throws IOException {
        WriteAheadLog log = open();
        log.write(List.of(Groups.founded(0)));
        for (int first = 1; first <= ENTRIES; first += 20) {
            log.write(IntStream.range(first, first + 20)
                    .mapToObj(index -> Groups.entry(0, index, command(index)))
                    .toList());
        }
        return log;
    }

    private static String command(int index) {
        return "command " + index + ".".repeat(ENTRY_BYTES);
    }

    private static List<String> commandsOf(List<Entry> entries) {
        return entries.stream()
                .map(entry -> ISO_8859_1
                        .decode(((Entry.Command) entry.content()).bytes())
                        .toString())
                .toList();
    }

    private void replaceInFile(String text, String damaged) throws IOException {
        Path file = folder.resolve(Segment.fileName(0));
        Files.writeString(file, Files.readString(file, ISO_8859_1).replace(text, damaged), ISO_8859_1);
    }

    private static void assertReadsFromEachIndex(WriteAheadLog log) throws IOException {
        for (int index = 1; index < ENTRIES; index++) {
            List<String> commands = commandsOf(log.read(0, index, 2 * ENTRY_BYTES));
            assertEquals(List.of(command(index), command(index + 1)), commands);
        }
    }

    @Test
    void aRestartLeavesTheCommandsOnDisk() throws IOException {
        Entry termStart = new Entry(ENTRIES + 1, 2, new Entry.TermStart());
        try (WriteAheadLog log = filled()) {
            assertReadsFromEachIndex(log);
            log.write(List.of(Groups.step(0, null, null, List.of(termStart))));
        }
        try (WriteAheadLog log = open()) {
            StoredState state = log.groups().get(0);
            assertEquals(List.of(termStart), state.entries());
            assertEquals(ENTRIES + 1, state.lastIndex());
            assertReadsFromEachIndex(log);
        }
    }

    @Test
    void aCheckpointRemovesTheEntriesBeforeIt() throws IOException {
        try (WriteAheadLog log = filled()) {
            log.write(List.of(Groups.checkpoint(0, 90)));
            assertEquals(List.of(), log.read(0, 90, Long.MAX_VALUE));
            assertEquals(10, log.read(0, 91, Long.MAX_VALUE).size());
            assertEquals(10, log.sizes().get(0).entries());
            assertEquals(10, log.sizes().get(0).bytes() / ENTRY_BYTES);
        }
    }

    @Test
    void aDamagedEntryIsNotPassedOn() throws IOException {
        try (WriteAheadLog log = filled()) {
            replaceInFile("command 17", "command 71");
            assertThrows(CorruptWalException.class, () -> log.read(0, 17, 1));
        }
    }

    @Test
    void aFileThatHasLostItsEndIsDamaged() throws IOException {
        try (WriteAheadLog log = filled();
                FileChannel file = FileChannel.open(folder.resolve(Segment.fileName(0)), StandardOpenOption.WRITE)) {
            file.truncate(3 * ENTRY_BYTES / 2);
            assertEquals(List.of(command(1)), commandsOf(log.read(0, 1, 1)));
            assertThrows(CorruptWalException.class, () -> log.read(0, 2, 1));
        }
    }

    /** All entries are in one frame. Each has a checksum of its own, also after a restart. */
    @Test
    void aGroupReadsOnlyItsOwnEntriesAmongThoseOfOthers() throws IOException {
        try (WriteAheadLog log = open()) {
            log.write(List.of(
                    Groups.founded(0),
                    Groups.founded(1),
                    Groups.entry(0, 1, "zero 1"),
                    Groups.entry(1, 1, "one 1"),
                    Groups.entry(0, 2, "zero 2"),
                    Groups.entry(1, 2, "one 2"),
                    Groups.entry(0, 3, "zero 3")));
        }
        try (WriteAheadLog log = open()) {
            assertEquals(3, log.sizes().get(0).entries());
            assertEquals(List.of("one 1", "one 2"), commandsOf(log.read(1, 1, Long.MAX_VALUE)));
            replaceInFile("one 1", "one 7");
            assertEquals(List.of("zero 1", "zero 2", "zero 3"), commandsOf(log.read(0, 1, Long.MAX_VALUE)));
            assertEquals(List.of("one 2"), commandsOf(log.read(1, 2, Long.MAX_VALUE)));
            assertThrows(CorruptWalException.class, () -> log.read(1, 1, Long.MAX_VALUE));
        }
    }
}
