package dev.rondo.server.persistence.aof.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A file that grows at its end. All methods may block. Used by one thread at a time. */
public interface AofFile extends Closeable {
    /** The size in bytes. */
    long size() throws IOException;

    /** Appends some of the remaining bytes, at least one, and returns their number. */
    int write(ByteBuffer bytes) throws IOException;

    /** Waits until all written bytes are on disk. */
    void force() throws IOException;

    /** Removes all bytes after the first {@code size} ones. */
    void truncate(long size) throws IOException;

    /** Opens a file of the file system, and creates it if it is missing. */
    static AofFile open(Path path) throws IOException {
        return new ChannelFile(path);
    }
}
