package dev.rondo.server.consensus.checkpoint;

import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The files with the contents of checkpoints. Each name has the group, the index and the term. Thread-safe. */
public final class CheckpointFolder {
    private static final Pattern NAME = Pattern.compile("(\\d+)-(\\d+)-(\\d+)\\.rdb");

    private final Path folder;

    /** Creates the folder if it is missing, deletes unfinished files, and checks the format version of the others. */
    public CheckpointFolder(Path folder) throws IOException {
        this.folder = folder;
        Folders.create(folder);
        for (Path file : files()) {
            if (file.toString().endsWith(".tmp")) {
                Files.delete(file);
            } else if (NAME.matcher(file.getFileName().toString()).matches()) {
                FileFormat.RAFT_CHECKPOINT.checkVersion(file);
            }
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    /**
     * The sizes of the files in a folder.
     *
     * @param passingBytes the part that is not the newest checkpoint of a group: unfinished and replaced files
     */
    public record Usage(long bytes, long passingBytes) {}

    /** Measures a folder while its files come and go. */
    public static Usage usage(Path folder) {
        Map<String, Long> newestIndexes = new HashMap<>();
        Map<String, Long> newestSizes = new HashMap<>();
        long bytes = 0;
        for (Path file : Folders.listOrEmpty(folder)) {
            long size = Folders.sizeOrZero(file);
            bytes += size;
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches() && Long.parseLong(name.group(2)) > newestIndexes.getOrDefault(name.group(1), -1L)) {
                newestIndexes.put(name.group(1), Long.valueOf(name.group(2)));
                newestSizes.put(name.group(1), size);
            }
        }
        return new Usage(
                bytes,
                bytes - newestSizes.values().stream().mapToLong(Long::longValue).sum());
    }

    long freeBytes() {
        return Folders.freeBytes(folder);
    }

    /** The error for a file that can't be read, with the remedy. */
    public static IOException damaged(Path file, Exception cause) {
        return new IOException(
                file + " is damaged or missing; empty this node's folder, and start it with --join", cause);
    }

    /** The file of a checkpoint. */
    public Path file(int group, Snapshot checkpoint) {
        return file(folder, group, checkpoint);
    }

    /** The same for a folder that must stay as it is. */
    public static Path file(Path folder, int group, Snapshot checkpoint) {
        return folder.resolve(group + "-" + checkpoint.index() + "-" + checkpoint.term() + ".rdb");
    }

    /** The checkpoints of a group in a folder that must stay as it is. A file's name does not tell the members. */
    public static List<Snapshot> list(Path folder, int group, Members members) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> NAME.matcher(file.getFileName().toString()))
                    .filter(name -> name.matches() && Integer.parseInt(name.group(1)) == group)
                    .map(name -> new Snapshot(Long.parseLong(name.group(2)), Long.parseLong(name.group(3)), members))
                    .toList();
        }
    }

    /**
     * A file to write before it gets its name.
     *
     * @param purpose a word, so that two files of a group can be written at the same time
     */
    Path temporary(int group, String purpose) {
        return folder.resolve(group + "-" + purpose + ".tmp");
    }

    /** Gives a complete file its name, and returns when that is on disk. */
    void finish(Path temporary, int group, Snapshot checkpoint) throws IOException {
        Files.move(temporary, file(group, checkpoint), StandardCopyOption.ATOMIC_MOVE);
        Folders.force(folder);
    }

    /** Deletes the files of a group with lower indexes. */
    void keep(int group, Snapshot checkpoint) throws IOException {
        deleteBefore(group, checkpoint.index());
    }

    /** Deletes all files of a group, except for those that have no name yet. */
    void deleteAll(int group) throws IOException {
        deleteBefore(group, Long.MAX_VALUE);
    }

    private void deleteBefore(int group, long index) throws IOException {
        for (Path file : files()) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches() && Integer.parseInt(name.group(1)) == group && Long.parseLong(name.group(2)) < index) {
                Files.deleteIfExists(file);
            }
        }
    }
}
