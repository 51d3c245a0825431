package dev.rondo.server.consensus.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class CheckpointFolderTest {
    @TempDir
    Path parent;

    public static Snapshot checkpoint(long index) {
        return new Snapshot(index, 2, new Members(List.of(new MemberId(1, 1)), List.of()));
    }

    private Path path() {
        return parent.resolve("raft").resolve("checkpoints");
    }

    private static void write(CheckpointFolder folder, int group, long index) throws IOException {
        Path temporary = folder.temporary(group, "own");
        Files.writeString(temporary, "content " + index);
        folder.finish(temporary, group, checkpoint(index));
    }

    private Set<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path())) {
            return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
        }
    }

    @Test
    void aCompleteFileGetsItsName() throws IOException {
        CheckpointFolder folder = new CheckpointFolder(path());
        write(folder, 63, 9);
        assertEquals("content 9", Files.readString(folder.file(63, checkpoint(9))));
        assertEquals(Set.of("63-9-2.rdb"), names());
    }

    @Test
    void olderFilesOfTheGroupAreDeleted() throws IOException {
        CheckpointFolder folder = new CheckpointFolder(path());
        for (long index : new long[] {9, 10, 100}) {
            write(folder, 1, index);
            write(folder, 11, index);
        }
        Files.writeString(path().resolve("notes"), "of somebody else");
        folder.keep(1, checkpoint(10));
        assertEquals(
                Set.of("1-10-2.rdb", "1-100-2.rdb", "11-9-2.rdb", "11-10-2.rdb", "11-100-2.rdb", "notes"), names());
    }

    @Test
    void allFilesOfAGroupCanBeDeleted() throws IOException {
        CheckpointFolder folder = new CheckpointFolder(path());
        write(folder, 1, 9);
        write(folder, 1, 10);
        write(folder, 11, 9);
        Files.writeString(folder.temporary(1, "own"), "somebody writes it");
        folder.deleteAll(1);
        assertEquals(Set.of("11-9-2.rdb", "1-own.tmp"), names());
    }

    @Test
    void unfinishedFilesAreDeletedAtTheStart() throws IOException {
        CheckpointFolder folder = new CheckpointFolder(path());
        write(folder, 1, 9);
        Files.writeString(folder.temporary(1, "own"), "half");
        Files.writeString(folder.temporary(1, "copy"), "half");
        assertEquals(3, names().size());
        new CheckpointFolder(path());
        assertEquals(Set.of("1-9-2.rdb"), names());
    }
}
