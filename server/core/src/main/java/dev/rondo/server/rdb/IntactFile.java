package dev.rondo.server.rdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An RDB file of Rondo with the right checksum. If one of its values can't be decoded, the cause is a bug, and the
 * files of all nodes have that value. This class lets a reader go on after it. For one thread.
 */
public final class IntactFile {
    private static final int SKIPPED_AT_ONCE_BYTES = 1 << 16;

    private final Path path;
    private final long size;

    private IntactFile(Path path, long size) {
        this.path = path;
        this.size = size;
    }

    /** Reads the whole file. Returns null if it is damaged, or has no checksum. */
    public static @Nullable IntactFile of(Path path) throws IOException {
        long size = Files.size(path);
        if (size < Long.BYTES) {
            return null;
        }
        try (InputStream content = Files.newInputStream(path);
                InputStream end = openAt(path, size - Long.BYTES)) {
            RdbFileReader.checkBeginning(content, size);
            return Arrays.equals(end.readAllBytes(), new byte[Long.BYTES]) ? null : new IntactFile(path, size);
        } catch (RdbFormatException e) {
            return null;
        }
    }

    private static InputStream openAt(Path path, long offset) throws IOException {
        return Channels.newInputStream(Files.newByteChannel(path).position(offset));
    }

    /**
     * Moves the key's reader to the end of its value, from wherever the decoder has left it.
     *
     * @param remainingBytes the bytes from the beginning of the value to the end of the file
     */
    public void skipRest(RdbFileReader.EncodedKey key, long remainingBytes) throws IOException, RdbFormatException {
        try (InputStream content = openAt(path, size - remainingBytes)) {
            RdbReader again = new RdbReader(new RdbFileReader.FileContent(content, remainingBytes));
            new ValueSkipper(again).skip(key.type());
            for (long left = key.in().remaining() - again.remaining(); left != 0; ) {
                left -= key.in().readBytes(Math.min(left, SKIPPED_AT_ONCE_BYTES)).length;
            }
        }
    }
}
