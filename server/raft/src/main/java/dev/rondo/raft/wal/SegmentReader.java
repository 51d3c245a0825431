package dev.rondo.raft.wal;

import dev.rondo.raft.wal.WalFolder.WalFile;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a segment.
 *
 * <pre>{@code
 * while (reader.nextFrame()) {
 *     while (reader.nextRecord()) {
 *         use(reader.recordPosition(), reader.record());
 *     }
 * }
 * }</pre>
 *
 * <p>A frame is read as a whole, so a damaged one has no records. Used by one thread at a time.
 */
final class SegmentReader implements Closeable {
    private static final int BUFFER_BYTES = 1 << 18;

    private final WalFile file;
    private final SegmentHeader header;
    private final FrameHeader frameHeader;
    private final long size;

    private byte[] buffer;
    private int from; // of the next bytes in the buffer
    private int to;
    private long offset = SegmentHeader.BYTES; // of the next bytes in the file

    private long lastWriteOffset; // where the write of the last frame has begun
    private int frameEnd;
    private int record;
    private int recordEnd;
    private boolean isTorn;

    private SegmentReader(WalFile file, SegmentHeader header, long size) {
        this.file = file;
        this.header = header;
        this.frameHeader = new FrameHeader(header.salt());
        this.size = size;
        this.buffer = new byte[(int) Math.min(BUFFER_BYTES, size)];
    }

    /**
     * Opens a segment.
     *
     * @param end the WAL position at which the next segment begins. Later bytes are left from a crash
     * @return null if the file has no whole header
     */
    static @Nullable SegmentReader open(WalFolder folder, long start, long end) throws IOException {
        WalFile file = folder.open(Segment.fileName(start));
        try {
            SegmentHeader header = SegmentHeader.read(folder, file);
            if (header != null && header.start() == start) {
                return new SegmentReader(file, header, Math.min(file.size(), end - start));
            }
            file.close();
            return null;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    SegmentHeader header() {
        return header;
    }

    /** The offset after the last frame. */
    long offset() {
        return offset;
    }

    /** The number of bytes after the last frame. */
    long remaining() {
        return size - offset;
    }

    /** Goes to the next frame. Returns false if there is no valid one at this place. */
    boolean nextFrame() throws IOException {
        if (!isHeaderNext()) {
            return false;
        }
        int length = FrameHeader.length(intAt(from));
        if (!fill((long) FrameHeader.BYTES + length)) {
            return false;
        }
        int end = from + FrameHeader.BYTES + length;
        if (frameHeader.checksum(buffer, from + FrameHeader.BYTES, end) != intAt(from + Integer.BYTES)) {
            return false;
        }
        if (FrameHeader.isFirst(intAt(from))) {
            lastWriteOffset = offset;
        }
        frameEnd = end;
        recordEnd = from + FrameHeader.BYTES;
        skip(end - from);
        return true;
    }

    private boolean isHeaderNext() throws IOException {
        return fill(FrameHeader.BYTES)
                && intAt(from + 2 * Integer.BYTES)
                        == frameHeader.check(header.start() + offset, intAt(from), intAt(from + Integer.BYTES));
    }

    private int intAt(int at) throws IOException {
        return new ByteReader(buffer, at, at + Integer.BYTES).readInt();
    }

    private void skip(int count) {
        from += count;
        offset += count;
    }

    /** Reads the next {@code count} bytes into the buffer. Returns false if there are fewer. */
    private boolean fill(long count) throws IOException {
        if (count <= to - from) {
            return true;
        }
        if (count > remaining()) {
            return false;
        }
        byte[] filled = count > buffer.length ? new byte[Math.toIntExact(count)] : buffer;
        System.arraycopy(buffer, from, filled, 0, to - from);
        to -= from;
        from = 0;
        buffer = filled;
        int end = (int) Math.min(buffer.length, remaining());
        file.read(offset + to, buffer, to, end);
        to = end;
        return true;
    }

    /** Goes to the next record of the frame. Returns false at its end. */
    boolean nextRecord() throws IOException {
        if (recordEnd == frameEnd) {
            return false;
        }
        record = recordEnd;
        ByteReader rest = new ByteReader(buffer, record, frameEnd);
        int length = rest.readInt();
        if (length < 0 || length > rest.remaining()) {
            throw new IOException("a record is longer than its frame");
        }
        recordEnd = record + SegmentWriter.LENGTH_BYTES + length;
        return true;
    }

    /** The WAL position of the record. */
    long recordPosition() {
        return header.start() + offset - (frameEnd - record);
    }

    /** The record, for one reading. Valid until the next frame. */
    ByteReader record() {
        return new ByteReader(buffer, record + SegmentWriter.LENGTH_BYTES, recordEnd);
    }

    /**
     * Whether a write began somewhere after the last frame. Then everything before that place was on disk once. Goes to
     * the end of the file otherwise.
     */
    boolean hasLaterWrite() throws IOException {
        while (fill(FrameHeader.BYTES + 1)) {
            isTorn |= buffer[from] != 0;
            skip(1);
            if (FrameHeader.isFirst(intAt(from)) && isHeaderNext()) {
                return true;
            }
        }
        return false;
    }

    /** Whether {@link #hasLaterWrite} has passed the remains of a write. The end of a file can have zeros. */
    boolean isTorn() {
        return isTorn;
    }

    /**
     * Writes the last write again, up to an offset. After a failed fsync, Linux counts pages as clean that the disk
     * lacks. They can still be read, and each later fsync succeeds without them. Ends the reading.
     */
    void repeatLastWrite(long endOffset) throws IOException {
        for (long at = lastWriteOffset; at < endOffset; at += buffer.length) {
            int length = (int) Math.min(buffer.length, endOffset - at);
            file.read(at, buffer, 0, length);
            file.write(at, buffer, 0, length);
        }
    }

    /** Waits until the file is on disk. */
    void force() throws IOException {
        file.force();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
