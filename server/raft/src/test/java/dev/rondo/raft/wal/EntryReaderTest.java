package dev.rondo.raft.wal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
                NodeRuntime.system(), DiskFolder.open(folder), "cluster", 7, true, SEGMENT_BYTES, new Random(1));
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

    private static void assertReadsFromEachIndex(WriteAheadLog log) throws IOException {
        for (int index = 1; index < ENTRIES; index++) {
            List<String> commands = log.read(0, index, 2 * ENTRY_BYTES).stream()
                    .map(entry -> new String(((Entry.Command) entry.content()).bytes(), ISO_8859_1))
                    .toList();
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
            assertEquals(10, log.size().entries());
            assertEquals(10, log.size().bytes() / ENTRY_BYTES);
        }
    }

    @Test
    void aDamagedEntryIsNotPassedOn() throws IOException {
        try (WriteAheadLog log = filled()) {
            Path file = folder.resolve(Segment.fileName(0));
            Files.writeString(file, Files.readString(file, ISO_8859_1).replace("command 17", "command 71"), ISO_8859_1);
            assertThrows(CorruptWalException.class, () -> log.read(0, 17, 1));
        }
    }
}
