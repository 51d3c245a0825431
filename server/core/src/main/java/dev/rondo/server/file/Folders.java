package dev.rondo.server.file;

import dev.rondo.runtime.FolderSync;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Folders on disk. */
public final class Folders {
    /** A full disk, a quota, or the limit of {@code ulimit -f}. An operator can lift each while the node runs. */
    private static final Pattern NO_ROOM = Pattern.compile("No space left|[Qq]uota exceeded|File too large");

    private static final long NO_ROOM_BYTES = 1 << 20;

    /** A file system that tells no size counts as very large. */
    private static final long UNKNOWN_FREE_BYTES = 1L << 50;

    private Folders() {}

    /**
     * Creates a folder and its missing parents, and waits until their names are on disk. Otherwise a power failure
     * could take the folder away with all that was synced in it.
     *
     * @return the folder
     */
    public static Path create(Path folder) throws IOException {
        Path parent = folder.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            create(parent);
        }
        boolean isNew = !Files.isDirectory(folder);
        Files.createDirectories(folder);
        try {
            forceParentOf(folder); // also an old name: a killed process may have left it unsynced
        } catch (IOException e) {
            if (isNew) { // the parent of a folder that somebody else has made may be closed to this process
                throw e;
            }
        }
        return folder;
    }

    /** Waits until the names of the files in a folder are on disk, so that they survive a power failure. */
    public static void force(Path folder) throws IOException {
        FolderSync.force(folder);
    }

    /** Like {@link #force}, for the folder that holds a file or another folder. */
    public static void forceParentOf(Path path) throws IOException {
        Path parent = path.toAbsolutePath().getParent();
        if (parent != null) {
            force(parent);
        }
    }

    /** The bytes that this process may still write to the disk of a folder. */
    public static long freeBytes(Path folder) {
        if (!folder.getFileSystem().equals(FileSystems.getDefault())) {
            return usableBytes(folder);
        }
        File file = folder.toFile(); // a FileStore would read the table of all mounts
        long bytes = file.getUsableSpace();
        return bytes == 0 && file.getTotalSpace() == 0 ? UNKNOWN_FREE_BYTES : bytes;
    }

    private static long usableBytes(Path folder) {
        try {
            return Files.getFileStore(folder).getUsableSpace();
        } catch (IOException e) {
            return UNKNOWN_FREE_BYTES;
        }
    }

    /** The size of a file; 0 if it can't be read, for example because it has just been deleted. */
    public static long sizeOrZero(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            return 0;
        }
    }

    /** The files in a folder; none if it can't be read. */
    public static List<Path> listOrEmpty(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    /**
     * Whether a write into a folder has failed for lack of room. Java gives only the text of the error, which may be
     * translated. So the free space counts too.
     */
    public static boolean isOutOfRoom(Path folder, IOException failure) {
        return NO_ROOM.matcher(String.valueOf(failure.getMessage())).find() || freeBytes(folder) < NO_ROOM_BYTES;
    }

    /** Deletes a folder with all that is in it, if it exists. Follows no links. */
    public static void delete(Path folder) throws IOException {
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
