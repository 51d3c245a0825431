package dev.rondo.server.file;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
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

    /** Waits until the names of the files in a folder are on disk, so that they survive a power failure. */
    public static void force(Path folder) throws IOException {
        try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
            channel.force(true);
        }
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
        File file = folder.toFile(); // a FileStore would read the table of all mounts
        long bytes = file.getUsableSpace();
        return bytes == 0 && file.getTotalSpace() == 0 ? UNKNOWN_FREE_BYTES : bytes;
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
