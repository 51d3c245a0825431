package dev.rondo.server.persistence.aof.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A file of the file system. */
final class ChannelFile implements AofFile {
    /** The JDK copies each write to a direct buffer of the same size, which it keeps. So no write may be large. */
    private static final int MAX_WRITE_BYTES = 1 << 19;

    private final FileChannel channel;

    ChannelFile(Path path) throws IOException {
        channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        channel.position(channel.size());
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        int limit = bytes.limit();
        bytes.limit(Math.min(limit, bytes.position() + MAX_WRITE_BYTES));
        try {
            return channel.write(bytes);
        } finally {
            bytes.limit(limit);
        }
    }

    @Override
    public void force() throws IOException {
        channel.force(false);
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
        channel.position(size);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
