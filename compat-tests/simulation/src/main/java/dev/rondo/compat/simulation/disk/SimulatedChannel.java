package dev.rondo.compat.simulation.disk;

import dev.rondo.compat.simulation.disk.SimulatedDisk.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.NonReadableChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An open file or directory. Each operation tells the listener first, and then happens in one step. So it uses the
 * position and the length that it finds when the listener returns. Interrupts don't close the channel.
 */
final class SimulatedChannel extends FileChannel {
    private static final int MAX_TRANSFER_BYTES = 8 << 20;

    private final SimulatedFileSystem mount;
    private final Path path;
    private final Inode inode;
    private final OpenMode mode;
    private long position;

    private SimulatedChannel(SimulatedFileSystem mount, Path path, Inode inode, OpenMode mode) {
        this.mount = mount;
        this.path = path.toAbsolutePath();
        this.inode = inode;
        this.mode = mode;
    }

    static SimulatedChannel open(SimulatedFileSystem mount, Path path, Inode inode, OpenMode mode) {
        SimulatedChannel channel = new SimulatedChannel(mount, path, inode, mode);
        mount.opened(channel);
        if (inode instanceof RegularFile file) {
            file.retain();
        }
        return channel;
    }

    @Override
    protected void implCloseChannel() {
        mount.closed(this);
        inode.locks().releaseAll(this);
        if (inode instanceof RegularFile file) {
            file.release();
        }
    }

    private void checkOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    private void checkAccess(boolean writes) throws ClosedChannelException {
        checkOpen();
        if (writes && !mode.writes()) {
            throw new NonWritableChannelException();
        }
        if (!writes && !mode.reads()) {
            throw new NonReadableChannelException();
        }
    }

    private static void checkNotNegative(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative position or size: " + value);
        }
    }

    private void before(Operation operation, long bytes) throws IOException {
        checkOpen();
        mount.before(operation, path, bytes);
        checkOpen();
    }

    /** Announces a read or a write. */
    private RegularFile fileFor(Operation operation, long bytes) throws IOException {
        checkAccess(operation == Operation.WRITE);
        if (!(inode instanceof RegularFile file)) {
            throw new IOException("Is a directory");
        }
        before(operation, bytes);
        return file;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        RegularFile file = fileFor(Operation.READ, into.remaining());
        int count = file.read(position, into);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public int read(ByteBuffer into, long at) throws IOException {
        checkNotNegative(at);
        return fileFor(Operation.READ, into.remaining()).read(at, into);
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
        List<ByteBuffer> parts = parts(buffers, offset, length);
        ByteBuffer all = ByteBuffer.allocate(remaining(parts));
        int count = read(all);
        all.flip();
        for (ByteBuffer part : parts) {
            int step = Math.min(part.remaining(), all.remaining());
            part.put(all.array(), all.position(), step);
            all.position(all.position() + step);
        }
        return count;
    }

    @Override
    public int write(ByteBuffer bytes) throws IOException {
        RegularFile file = fileFor(Operation.WRITE, bytes.remaining());
        int count = file.write(mode.appends() ? file.length() : position, bytes);
        position += count;
        syncIfAsked();
        return count;
    }

    /** As on Linux, a channel that appends ignores the position. */
    @Override
    public int write(ByteBuffer bytes, long at) throws IOException {
        checkNotNegative(at);
        RegularFile file = fileFor(Operation.WRITE, bytes.remaining());
        int count = file.write(mode.appends() ? file.length() : at, bytes);
        syncIfAsked();
        return count;
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        List<ByteBuffer> parts = parts(buffers, offset, length);
        ByteBuffer all = ByteBuffer.allocate(remaining(parts));
        parts.forEach(part -> all.put(part.duplicate()));
        int count = write(all.flip());
        int left = count;
        for (ByteBuffer part : parts) {
            int step = Math.min(part.remaining(), left);
            part.position(part.position() + step);
            left -= step;
        }
        return count;
    }

    private static List<ByteBuffer> parts(ByteBuffer[] buffers, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffers.length);
        return Arrays.asList(buffers).subList(offset, offset + length);
    }

    private static int remaining(List<ByteBuffer> parts) {
        return Math.toIntExact(parts.stream().mapToLong(ByteBuffer::remaining).sum());
    }

    private void syncIfAsked() throws IOException {
        if (mode.syncsEachWrite()) {
            force(false);
        }
    }

    @Override
    public long position() throws IOException {
        checkOpen();
        return mode.appends() ? inode.length() : position;
    }

    @Override
    public FileChannel position(long newPosition) throws IOException {
        checkOpen();
        checkNotNegative(newPosition);
        position = newPosition;
        return this;
    }

    @Override
    public long size() throws IOException {
        before(Operation.METADATA, 0);
        return inode.length();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        checkNotNegative(size);
        fileFor(Operation.WRITE, 0).truncate(size);
        position = Math.min(position, size);
        return this;
    }

    /** Covers what was written before this call, but not what other tasks write while the listener holds it up. */
    @Override
    public void force(boolean withMetadata) throws IOException {
        long lastChange = mount.device().lastChange();
        before(Operation.SYNC, inode instanceof RegularFile file ? file.unsyncedBytes() : 0);
        mount.tree().sync(inode, lastChange);
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        checkNotNegative(count);
        ByteBuffer bytes = transferBuffer(Math.min(count, Math.max(0, inode.length() - at)));
        return read(bytes, at) <= 0 ? 0 : target.write(bytes.flip());
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) throws IOException {
        checkAccess(true);
        checkNotNegative(Math.min(at, count));
        ByteBuffer bytes = transferBuffer(count);
        if (at > inode.length() || source.read(bytes) <= 0) {
            return 0;
        }
        bytes.flip();
        while (bytes.hasRemaining()) {
            write(bytes, at + bytes.position());
        }
        return bytes.limit();
    }

    private static ByteBuffer transferBuffer(long count) {
        return ByteBuffer.allocate((int) Math.min(count, MAX_TRANSFER_BYTES));
    }

    @Override
    public @Nullable FileLock tryLock(long at, long size, boolean shared) throws IOException {
        checkAccess(!shared);
        before(Operation.METADATA, 0);
        return inode.locks().tryLock(mount, this, at, size, shared);
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) throws IOException {
        FileLock lock = tryLock(at, size, shared);
        if (lock == null) {
            throw new UnsupportedOperationException("a simulated disk can't wait for a lock");
        }
        return lock;
    }

    @Override
    public MappedByteBuffer map(MapMode mapMode, long at, long size) {
        throw new UnsupportedOperationException("a simulated file can't be mapped");
    }
}
