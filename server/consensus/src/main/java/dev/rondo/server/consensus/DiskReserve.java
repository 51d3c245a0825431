package dev.rondo.server.consensus;

import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of zeros that gives its room to the WAL when the disk is full. It is for the writes under way, elections and
 * restarts. Used by one thread at a time.
 *
 * <p>Zeros at the end of a segment would not help a start, which begins a new segment, nor a file system that copies on
 * write.
 */
final class DiskReserve {
    static final long MIN_BYTES = 4L << 20;
    static final long MAX_BYTES = 32L << 20;

    /** The file shrinks in small steps, because the program that has filled the disk takes what the WAL leaves. */
    private static final int STEP_BYTES = 256 << 10;

    private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);

    private final Path file;

    DiskReserve(Path file) {
        this.file = file;
    }

    long bytes() {
        return Folders.sizeOrZero(file);
    }

    /** Grows a little towards the size of the WAL, within the limits. So a node with few writes pays little. */
    void grow(long logBytes) {
        long wanted = Math.min(Math.max(MIN_BYTES, logBytes), Math.min(MAX_BYTES, bytes() + MIN_BYTES));
        if (bytes() >= wanted) {
            return;
        }
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            byte[] zeros = new byte[STEP_BYTES];
            for (long size = bytes(); size < wanted; size += STEP_BYTES) {
                out.write(zeros);
            }
        } catch (IOException e) {
            log.debug("{} can't grow now", file, e);
        }
    }

    /** Frees some room. Returns false if nothing is left. */
    boolean shrink() {
        if (bytes() == 0) {
            return false;
        }
        try (FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE)) {
            open.truncate(Math.max(0, open.size() - STEP_BYTES));
            return true;
        } catch (IOException e) {
            log.debug("{} can't shrink now", file, e);
            return false;
        }
    }
}
