package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Where the readable part of a file ends.
 *
 * @param size size of the readable part in bytes
 * @param lostBytes number of bytes after it, which a writer has not completed; 0 if the file is complete
 * @param reason why these bytes are not readable
 * @param isAtLoss whether the writer has noted here that it may have lost changes. Then nothing after this place is
 *     used, and the AOF must not be continued
 */
public record AofEnd(Path file, long size, long lostBytes, String reason, boolean isAtLoss) {
    private static final int COPY_BYTES = 1 << 20;

    AofEnd(Path file, long size, long lostBytes, String reason) {
        this(file, size, lostBytes, reason, false);
    }

    static AofEnd atLoss(Path file, long size, long lostBytes) {
        return new AofEnd(file, size, lostBytes, "earlier changes could not be written to disk", true);
    }

    /** Whether the file has bytes after the readable part. */
    public boolean isTorn() {
        return lostBytes > 0;
    }

    /**
     * Moves the unreadable bytes to a new file next to this one, {@code NAME.torn-OFFSET}. Both files are on disk
     * afterwards. Returns the new file.
     */
    public Path cut() throws IOException {
        Path aside = unusedName();
        Path unfinished = unfinished(aside);
        try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ);
                FileChannel to = FileChannel.open(
                        unfinished,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            long end = from.size();
            for (long at = size; at < end; ) {
                at += from.transferTo(at, Math.min(COPY_BYTES, end - at), to);
            }
            to.force(true);
            Files.move(unfinished, aside, StandardCopyOption.ATOMIC_MOVE);
            Folders.forceParentOf(aside);
        }
        discard();
        return aside;
    }

    /** Like {@link #cut}, but keeps no copy. So it needs no room on the disk. */
    public void discard() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
            channel.force(true);
        }
        Files.deleteIfExists(unfinished(unusedName()));
    }

    private static Path unfinished(Path aside) {
        return aside.resolveSibling(AofDirectory.TEMPORARY + aside.getFileName());
    }

    /** A file can be torn at the same offset more than once. */
    private Path unusedName() {
        String name = file.getFileName() + ".torn-" + size;
        Path result = file.resolveSibling(name);
        for (int i = 2; Files.exists(result); i++) {
            result = file.resolveSibling(name + "-" + i);
        }
        return result;
    }
}
