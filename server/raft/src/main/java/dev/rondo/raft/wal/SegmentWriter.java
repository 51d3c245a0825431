package dev.rondo.raft.wal;

import dev.rondo.raft.wal.WalFolder.WalFile;
import java.io.Closeable;
import java.io.IOException;

/**
 * Writes a new segment. It collects records in frames, and appends these to the file. A record is on disk after {@link
 * #sync}. Used by one thread at a time.
 *
 * <p>While writes are small, the file grows in large steps, and has zeros after the last frame. A write that does not
 * grow the file is on disk sooner, because the file system need not write a new file size.
 */
final class SegmentWriter implements Closeable {
    /** Size of the length field before each record. */
    static final int LENGTH_BYTES = Integer.BYTES;

    /** Zeros double the bytes that the disk gets. That pays only if they serve so many writes. */
    private static final int MIN_WRITES_PER_STEP = 32;

    private final WalFile file;
    private final SegmentHeader header;
    private final FrameHeader frameHeader;
    private final byte[] zeros; // one step of growth
    private final ByteWriter frame = new ByteWriter();
    private long framePosition;
    private long fileEnd; // as a WAL position
    private long syncedPosition;
    private int recordOffset; // of the last record, in the frame
    private boolean isFirstFrame = true; // whether the next frame is the first one since the last sync

    private SegmentWriter(WalFile file, SegmentHeader header, long position, int stepBytes) {
        this.file = file;
        this.header = header;
        this.frameHeader = new FrameHeader(header.salt());
        this.zeros = new byte[stepBytes];
        this.syncedPosition = position;
        beginFrame(position);
    }

    /**
     * Creates a segment. It is on disk with its header when this method returns.
     *
     * @param stepBytes by how much the file grows when it is full
     */
    static SegmentWriter create(WalFolder folder, SegmentHeader header, int stepBytes) throws IOException {
        WalFile file = folder.create(Segment.fileName(header.start()));
        try {
            file.write(0, header.toBytes(), 0, SegmentHeader.BYTES);
            file.force();
            folder.force();
            return new SegmentWriter(file, header, header.start() + SegmentHeader.BYTES, stepBytes);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /**
     * Marks the end of a segment when the next segment is on disk. If the next segment gets lost, recovery finds the
     * mark and fails. Otherwise nobody reads the mark, because the next segment begins at the same WAL position.
     */
    static void seal(WalFolder folder, SegmentHeader header, long end) throws IOException {
        try (SegmentWriter writer = new SegmentWriter(folder.open(Segment.fileName(header.start())), header, end, 0)) {
            WalRecords.writeSeal(writer.beginRecord());
            writer.endRecord();
            writer.sync();
        }
    }

    private void beginFrame(long position) {
        framePosition = position;
        frame.clear();
        for (int i = 0; i < FrameHeader.BYTES; i += Integer.BYTES) {
            frame.writeInt(0);
        }
    }

    SegmentHeader header() {
        return header;
    }

    /** The WAL position after everything so far. */
    long end() {
        return isFrameEmpty() ? framePosition : framePosition + frame.size();
    }

    /** The size of the segment. */
    long size() {
        return end() - header.start();
    }

    private boolean isFrameEmpty() {
        return frame.size() == FrameHeader.BYTES;
    }

    int frameSize() {
        return frame.size();
    }

    /** Begins a record. The caller writes it to the result, and calls {@link #endRecord}. */
    ByteWriter beginRecord() {
        recordOffset = frame.size();
        frame.writeInt(0);
        return frame;
    }

    /** Ends a record, and returns it. The result is valid until the next call of a method. */
    ByteReader endRecord() {
        int from = recordOffset + LENGTH_BYTES;
        frame.setInt(recordOffset, frame.size() - from);
        return new ByteReader(frame.array(), from, frame.size());
    }

    /** The WAL position of the last record. */
    long recordPosition() {
        return framePosition + recordOffset;
    }

    /** Appends the frame to the file, even if it is empty. */
    void endFrame() throws IOException {
        frameHeader.write(frame, framePosition, isFirstFrame);
        file.write(framePosition - header.start(), frame.array(), 0, frame.size());
        isFirstFrame = false;
        beginFrame(framePosition + frame.size());
    }

    /** Ends a write: waits until all records are on disk. */
    void sync() throws IOException {
        if (!isFrameEmpty()) {
            endFrame();
        }
        if (!isFirstFrame) {
            growFile();
            syncedPosition = framePosition;
            file.force();
            isFirstFrame = true;
        }
    }

    private void growFile() throws IOException {
        boolean isSmallWrite = framePosition - syncedPosition < zeros.length / MIN_WRITES_PER_STEP;
        if (framePosition > fileEnd && isSmallWrite) {
            file.write(framePosition - header.start(), zeros, 0, zeros.length);
            fileEnd = framePosition + zeros.length;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
