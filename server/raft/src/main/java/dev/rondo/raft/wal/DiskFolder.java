package dev.rondo.raft.wal;

import dev.rondo.runtime.FolderSync;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** A folder of the file system. */
final class DiskFolder implements WalFolder {
    private final Path path;
    private final boolean isWritable;

    private DiskFolder(Path path, boolean isWritable) {
        this.path = path;
        this.isWritable = isWritable;
    }

    /** A folder that opens its files only for reading. */
    static DiskFolder readOnly(Path path) {
        return new DiskFolder(path, false);
    }

    /** Opens a folder, and creates it if it is missing. Its parent must exist. */
    static DiskFolder open(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            Files.createDirectory(path);
        }
        new DiskFolder(path.toAbsolutePath().resolve(".."), true).force();
        return new DiskFolder(path, true);
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(each -> each.getFileName().toString()).toList();
        }
    }

    @Override
    public WalFile create(String name) throws IOException {
        return open(name, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @Override
    public WalFile open(String name) throws IOException {
        return isWritable
                ? open(name, StandardOpenOption.READ, StandardOpenOption.WRITE)
                : open(name, StandardOpenOption.READ);
    }

    private WalFile open(String name, StandardOpenOption... options) throws IOException {
        return new DiskFile(FileChannel.open(path.resolve(name), options));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(path.resolve(name));
    }

    @Override
    public void force() throws IOException {
        FolderSync.force(path);
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private record DiskFile(FileChannel channel) implements WalFile {
        /** The JDK copies through a direct buffer of the same size, which it keeps. So no step may be large. */
        private static final int MAX_STEP_BYTES = 1 << 19;

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void read(long offset, byte[] into, int from, int to) throws IOException {
            for (int at = from; at < to; ) {
                ByteBuffer step = ByteBuffer.wrap(into, at, Math.min(MAX_STEP_BYTES, to - at));
                int count = channel.read(step, offset + at - from);
                if (count < 0) {
                    throw new EOFException("a file of the log was cut while it was read");
                }
                at += count;
            }
        }

        @Override
        public void write(long offset, byte[] bytes, int from, int to) throws IOException {
            for (int at = from; at < to; ) {
                ByteBuffer step = ByteBuffer.wrap(bytes, at, Math.min(MAX_STEP_BYTES, to - at));
                at += channel.write(step, offset + at - from);
            }
        }

        @Override
        public void force() throws IOException {
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
