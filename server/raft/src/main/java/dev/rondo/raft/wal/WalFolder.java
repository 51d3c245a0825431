package dev.rondo.raft.wal;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The part of a file system that the WAL needs. A test can put one in its place that loses what was not forced to disk.
 * All methods may block. Used by one thread at a time, while another one may delete files and force the folder.
 * {@code toString} names the folder in messages.
 */
interface WalFolder {
    /** The names of the files. */
    List<String> names() throws IOException;

    /** Creates an empty file. The name must be unused. */
    WalFile create(String name) throws IOException;

    /** Opens a file that is there. */
    WalFile open(String name) throws IOException;

    void delete(String name) throws IOException;

    /** Waits until all created files are on disk with their names, and deleted ones are gone. */
    void force() throws IOException;

    /** A file to read and write. */
    interface WalFile extends Closeable {
        long size() throws IOException;

        /** Reads bytes {@code from} to {@code to} of the array, which the file must have at this offset. */
        void read(long offset, byte[] into, int from, int to) throws IOException;

        /** Writes bytes {@code from} to {@code to} of the array, beginning at this offset of the file. */
        void write(long offset, byte[] bytes, int from, int to) throws IOException;

        /** Waits until the content is on disk, whoever has written it. */
        void force() throws IOException;
    }
}
