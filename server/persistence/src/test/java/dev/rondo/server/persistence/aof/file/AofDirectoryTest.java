package dev.rondo.server.persistence.aof.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.server.file.FileFormat;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AofDirectoryTest {
    private static final String NAME = "appendonly.aof";

    @TempDir
    Path data;

    private Path folder;

    @BeforeEach
    void setUp() {
        folder = data.resolve("appendonlydir");
    }

    private AofDirectory open() throws IOException {
        return AofDirectory.open(data, "appendonlydir", NAME);
    }

    private Set<String> names() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(each -> each.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    private String manifest() throws IOException {
        return Ascii.string(FileFormat.AOF_MANIFEST.read(folder.resolve(NAME + ".manifest")));
    }

    @Test
    void aRewriteReplacesTheFilesBeforeIt() throws IOException {
        AofDirectory directory = open();
        assertNull(directory.base());
        directory.addIncrement().close();
        directory.addIncrement().close();
        long first = directory.lastIncrement();
        Path snapshot = Files.writeString(directory.unfinishedBase(), "REDIS");
        directory.addIncrement().close();
        directory.replaceBase(snapshot, first);
        String expected = """
            file appendonly.aof.1.base.rdb seq 1 type b
            file appendonly.aof.2.incr.aof seq 2 type i
            file appendonly.aof.3.incr.aof seq 3 type i
            """;
        assertEquals(expected, manifest());
        Set<String> files =
                Set.of(NAME + ".manifest", NAME + ".1.base.rdb", NAME + ".2.incr.aof", NAME + ".3.incr.aof");
        assertEquals(files, names());
        assertEquals(directory.manifest(), open().manifest());
    }

    @Test
    void theLastIncrementCanBeContinued() throws IOException {
        try (AofWriter writer = Logs.writer(open().continueIncrement(), FsyncPolicy.NO)) {
            Logs.append(writer, 0, "SET a 1");
        }
        AofDirectory directory = open();
        try (AofWriter writer = Logs.writer(directory.continueIncrement(), FsyncPolicy.NO)) {
            Logs.append(writer, 0, "SET b 2");
        }
        assertEquals(1, directory.lastIncrement());
        assertEquals(
                List.of("0:SET a 1", "0:SET b 2"),
                Logs.read(directory.increments().get(0)));
    }

    @Test
    void onlyTheLastFileWithCommandsMayHaveATornEnd() throws IOException {
        AofDirectory directory = open();
        directory.addIncrement().close();
        directory.addIncrement().close();
        Path first = directory.increments().get(0);
        Path second = directory.increments().get(1);
        String ping = "*1\r\n$4\r\nPING\r\n";
        Files.writeString(first, ping + "*1\r\n");
        Files.writeString(second, "#CR");
        List<String> units = new ArrayList<>();
        List<AofEnd> torn = directory.readIncrements(unit -> units.add(Logs.text(unit)));
        assertEquals(List.of("0:PING"), units);
        assertEquals(List.of(first, second), torn.stream().map(AofEnd::file).toList());

        Files.writeString(second, ping);
        CorruptAofException e = assertThrows(CorruptAofException.class, () -> directory.readIncrements(unit -> {}));
        assertTrue(e.getMessage().startsWith(first + " is damaged at offset " + ping.length()), e.getMessage());
        torn.get(0).cut();
        assertEquals(List.of(), directory.readIncrements(unit -> {}));
    }

    @Test
    void commandsAfterLostOnesNeedANewBase() throws IOException {
        AofDirectory directory = open();
        try (AofWriter writer = Logs.writer(directory.continueIncrement(), FsyncPolicy.NO)) {
            Logs.append(writer, 0, "SET a 1");
            writer.append(0, 1, i -> {
                throw new OutOfMemoryError("test");
            });
            writer.rotate(directory.addIncrement());
            Logs.append(writer, 0, "SET b 2");
            assertFalse(writer.close(Logs.TIMEOUT));
        }
        List<String> before = new ArrayList<>();
        List<AofEnd> ends = open().readIncrements(unit -> before.add(Logs.text(unit)));
        assertEquals(List.of("0:SET a 1"), before);
        assertTrue(ends.get(0).isAtLoss());
        assertEquals(Files.size(directory.increments().get(1)), ends.get(1).lostBytes());

        directory.replaceBase(Files.writeString(directory.unfinishedBase(), "REDIS"), directory.lastIncrement());
        List<String> units = new ArrayList<>();
        assertEquals(List.of(), open().readIncrements(unit -> units.add(Logs.text(unit))));
        assertEquals(List.of("0:SET b 2"), units);
    }

    /** The first file loses everything, also the note of that. The second one stays empty, as its rewrite fails. */
    @Test
    void aLossIsNotedInEachFileUntilThereIsANewBase() throws IOException {
        AofDirectory directory = open();
        directory.addIncrement().close();
        FaultyFile lost = new FaultyFile();
        try (AofWriter writer = Logs.writer(lost, FsyncPolicy.ALWAYS)) {
            lost.failToForce(true);
            Logs.append(writer, 0, "SET a 1");
            writer.rotate(directory.addIncrement());
            writer.rotate(directory.addIncrement());
            Logs.append(writer, 0, "SET b 2");
        }
        List<AofEnd> ends = open().readIncrements(unit -> fail("after a gap: " + Logs.text(unit)));
        assertTrue(ends.get(0).isAtLoss() && ends.get(0).isTorn());
    }

    @Test
    void theWriterOfACancelledBeginningCannotReachTheNextOne() throws IOException {
        AofDirectory directory = open();
        try (AofWriter late = Logs.writer(directory.beginAnew(), FsyncPolicy.NO);
                AofFile next = directory.beginAnew()) {
            Logs.append(late, 0, "SET a 1");
            assertTrue(late.flush(Logs.TIMEOUT));
            assertEquals(0, next.size());
        }
    }

    @Test
    void whatACrashHasLeftIsDeleted() throws IOException {
        open().addIncrement().close();
        Files.writeString(folder.resolve(NAME + ".1.base.rdb"), "old");
        Files.writeString(
                folder.resolve(NAME + ".manifest"), manifest() + "file " + NAME + ".1.base.rdb seq 1 type h\n");
        Files.writeString(folder.resolve("temp-" + NAME + ".2.base.rdb"), "half");
        Files.writeString(folder.resolve(NAME + ".2.incr.aof"), "not named");
        Files.writeString(folder.resolve(NAME + ".1.incr.aof.torn-7"), "kept");
        AofDirectory directory = open();
        Set<String> files =
                Set.of(NAME + ".manifest", NAME + ".1.incr.aof", NAME + ".2.incr.aof", NAME + ".1.incr.aof.torn-7");
        assertEquals(files, names());
        assertEquals("file appendonly.aof.1.incr.aof seq 1 type i\n", manifest());
        try (AofFile file = directory.addIncrement()) {
            assertEquals(0, file.size());
        }
    }

    @Test
    void theSingleFileOfAnOlderRedisBecomesTheBase() throws IOException {
        Path old = Files.writeString(data.resolve(NAME), "old");
        AofDirectory directory = open();
        assertFalse(Files.exists(old));
        assertEquals("file appendonly.aof seq 1 type b\n", manifest());
        assertEquals("old", Files.readString(directory.base()));

        Files.move(directory.base(), old); // as after a crash between the two steps
        assertEquals("old", Files.readString(open().base()));

        open().addIncrement().close();
        Files.writeString(old, "unrelated");
        assertEquals("old", Files.readString(open().base()));
        assertTrue(Files.exists(old));
    }

    @Test
    void aMissingFileIsReported() throws IOException {
        open().addIncrement().close();
        Path file = folder.resolve(NAME + ".1.incr.aof");
        Files.delete(file);
        CorruptAofException e = assertThrows(CorruptAofException.class, this::open);
        assertTrue(e.getMessage().endsWith("names a file that is missing: " + file), e.getMessage());
    }

    @Test
    void commandsWithoutAManifestAreNotOverwritten() throws IOException {
        open().addIncrement().close();
        Files.delete(folder.resolve(NAME + ".manifest"));
        open();
        Files.writeString(folder.resolve(NAME + ".1.incr.aof"), "*1");
        assertThrows(CorruptAofException.class, this::open);
    }

    @Test
    void aNewLogLeavesTheSingleFileOfAnOlderRedisAlone() throws IOException {
        Path old = Files.writeString(data.resolve(NAME), "old");
        AofDirectory directory = AofDirectory.openToReplace(data, "appendonlydir", NAME);
        directory.beginAnew().close();
        directory.replaceBase(Files.writeString(directory.unfinishedBase(), "REDIS"), directory.lastIncrement());
        assertEquals("old", Files.readString(old));
        assertEquals("REDIS", Files.readString(open().base()));
    }

    @Test
    void aNewLogThatIsNotCompleteLeavesNothingToLoad() throws IOException {
        AofDirectory directory = open();
        try (AofWriter writer = Logs.writer(directory.beginAnew(), FsyncPolicy.NO)) {
            Logs.append(writer, 0, "SET a 1");
        }
        Path snapshot = Files.writeString(directory.unfinishedBase(), "REDIS");
        Path obstacle = Files.createDirectory(folder.resolve("temp-" + NAME + ".manifest"));
        assertThrows(IOException.class, () -> directory.replaceBase(snapshot, directory.lastIncrement()));
        Files.delete(obstacle);
        assertEquals(Manifest.EMPTY, open().manifest());
    }

    @Test
    void aDeletedFolderIsCreatedAgain() throws IOException {
        AofDirectory directory = open();
        directory.addIncrement().close();
        deleteFolder();
        directory.addIncrement().close();
        directory.replaceBase(Files.writeString(directory.unfinishedBase(), "REDIS"), directory.lastIncrement());
        assertEquals(directory.manifest(), open().manifest());
        deleteFolder();
        directory.beginAnew().close();
        assertEquals(Manifest.EMPTY, open().manifest());
    }

    private void deleteFolder() throws IOException {
        for (String name : names()) {
            Files.delete(folder.resolve(name));
        }
        Files.delete(folder);
    }

    @Test
    void filesOfOthersAreNotDeleted() throws IOException {
        open();
        Files.writeString(folder.resolve("temp-notes.txt"), "notes");
        open();
        assertEquals(Set.of("temp-notes.txt"), names());
    }

    @Test
    void aTornEndThatCannotBeCopiedLeavesNoFile() throws IOException {
        open().addIncrement().close();
        Path file = Files.writeString(folder.resolve(NAME + ".1.incr.aof"), "*1");
        Files.createDirectory(folder.resolve("temp-" + NAME + ".1.incr.aof.torn-0"));
        Set<String> before = names();
        assertThrows(IOException.class, () -> new AofEnd(file, 0, 2, "test").cut());
        assertEquals(before, names());
        assertEquals("*1", Files.readString(file));
    }
}
