package dev.rondo.server.backup.store;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.file.FileErrors;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.stream.Stream;

/** Backups in a folder. Only the owner of the files can read them. A link is never listed as a folder. */
record FolderStore(Path root) implements BackupStore {
    /** Otherwise, the last sync holds up all other writes to the disk. */
    private static final long FORCED_BYTES = 32 << 20;

    @Override
    public List<String> list(String folder) throws IOException {
        try (Stream<Path> files = Files.list(root.resolve(folder))) {
            return files.map(file ->
                            file.getFileName() + (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) ? "/" : ""))
                    .sorted()
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw failure(root.resolve(folder), "listed", e);
        }
    }

    @Override
    public InputStream read(String path) throws IOException {
        try {
            if (!Files.readAttributes(root.resolve(path), BasicFileAttributes.class)
                    .isRegularFile()) {
                throw new IOException(locate(path) + " is not a regular file"); // a pipe would block for ever
            }
            return Files.newInputStream(root.resolve(path));
        } catch (AccessDeniedException e) {
            throw failure(root.resolve(path), "read", e);
        }
    }

    @Override
    public Upload create(String path, long expectedBytes) throws IOException {
        Path file = root.resolve(path).toAbsolutePath();
        try {
            return new FileUpload(file);
        } catch (IOException e) {
            throw failure(file, "written", e);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        if (!path.endsWith("/") || list(path).isEmpty()) {
            Files.deleteIfExists(root.resolve(path));
        }
    }

    @Override
    public String locate(String path) {
        return root.resolve(path).toString();
    }

    private static IOException failure(Path file, String verb, IOException cause) {
        return new IOException(file + " can't be " + verb + ": " + FileErrors.reason(cause), cause);
    }

    private static final class FileUpload implements Upload {
        private final Path file;
        private final Path folder;
        private final Path unfinished;
        private final FileChannel channel;
        private long unforcedBytes;

        FileUpload(Path file) throws IOException {
            this.file = file;
            this.folder = Folders.create(requireNonNull(file.getParent()));
            this.unfinished = Files.createTempFile(folder, file.getFileName() + ".", ".tmp");
            this.channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            try {
                ByteBuffer rest = ByteBuffer.wrap(bytes, from, length);
                while (rest.hasRemaining()) {
                    unforcedBytes += channel.write(rest);
                }
                if (unforcedBytes >= FORCED_BYTES) {
                    channel.force(false);
                    unforcedBytes = 0;
                }
            } catch (IOException e) {
                throw failure(file, "written", e);
            }
        }

        @Override
        public void commit() throws IOException {
            try {
                channel.force(true);
                Files.move(unfinished, file);
                forceName();
            } catch (IOException e) {
                throw failure(file, "written", e);
            }
        }

        /** A commit that fails leaves no file. A manifest would make the failed backup look complete. */
        private void forceName() throws IOException {
            try {
                Folders.force(folder);
            } catch (IOException e) {
                Files.deleteIfExists(file);
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            try {
                channel.close();
            } finally {
                Files.deleteIfExists(unfinished);
            }
        }
    }
}
