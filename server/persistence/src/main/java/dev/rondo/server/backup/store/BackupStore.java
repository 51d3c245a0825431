package dev.rondo.server.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A folder or a prefix in S3. Paths are relative to it, and use slashes. Thread-safe; all methods block. */
public interface BackupStore extends AutoCloseable {
    /** A new file. Nobody sees it before {@link #commit}, and {@link #close} discards it otherwise. For one thread. */
    interface Upload extends Closeable {
        void write(byte[] bytes, int from, int length) throws IOException;

        /** Returns when the file is durable. */
        void commit() throws IOException;
    }

    /** Opens a folder or {@code s3://bucket/prefix}. A relative folder begins at {@code base}. */
    static BackupStore open(String location, Path base) throws IOException {
        if (!location.contains("://")) {
            return new FolderStore(base.resolve(location));
        }
        Matcher s3 = Pattern.compile("s3://([^/@]+)/*(.*?)/*").matcher(location);
        if (!s3.matches()) {
            throw new IOException(location + " is neither a folder nor s3://BUCKET/PREFIX");
        }
        try {
            return new S3Store(s3.group(1), s3.group(2));
        } catch (NoClassDefFoundError e) {
            throw new IOException(
                    "S3 needs the libraries s3, sts and url-connection-client of software.amazon.awssdk", e);
        }
    }

    /** The sorted names in a folder; none if it does not exist. Folders end with a slash, except the empty root. */
    List<String> list(String folder) throws IOException;

    /** Throws {@link java.nio.file.NoSuchFileException} if the file does not exist. */
    InputStream read(String path) throws IOException;

    /** Begins a file. A rough estimate of its size is enough. */
    Upload create(String path, long expectedBytes) throws IOException;

    /** Deletes a file or an empty folder, if there is one. */
    void delete(String path) throws IOException;

    /** The full name of a path, for users. */
    String locate(String path);

    @Override
    default void close() {}
}
