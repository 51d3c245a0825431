package dev.rondo.raft.wal;

import java.util.zip.CRC32C;

/**
 * Checks and makes the {@link #BYTES} bytes before each frame of a segment. Used by one thread at a time.
 *
 * <table>
 *   <caption>The fields</caption>
 *   <tr><td>4 bytes</td><td>length of the frame without the header; the highest bit marks the first frame of a
 *   write</td></tr>
 *   <tr><td>4 bytes</td><td>CRC-32C of the frame without the header</td></tr>
 *   <tr><td>4 bytes</td><td>CRC-32C of the other fields, the salt of the segment, and the frame's WAL position. So a
 *   header is valid only in its place</td></tr>
 * </table>
 */
final class FrameHeader {
    static final int BYTES = 3 * Integer.BYTES;
    private static final int FIRST = 1 << 31;

    private final long salt;
    private final CRC32C crc = new CRC32C();
    private final ByteWriter fields = new ByteWriter();

    FrameHeader(long salt) {
        this.salt = salt;
    }

    /**
     * Fills in the header of a frame.
     *
     * @param frame the header, still empty, and the frame
     * @param position the WAL position of the header
     * @param isFirst whether a write begins with this frame
     */
    void write(ByteWriter frame, long position, boolean isFirst) {
        int size = frame.size() - BYTES;
        int length = isFirst ? size | FIRST : size;
        int checksum = checksum(frame.array(), BYTES, frame.size());
        frame.setInt(0, length);
        frame.setInt(Integer.BYTES, checksum);
        frame.setInt(2 * Integer.BYTES, check(position, length, checksum));
    }

    static int length(int lengthField) {
        return lengthField & ~FIRST;
    }

    static boolean isFirst(int lengthField) {
        return (lengthField & FIRST) != 0;
    }

    /** Returns the last field of a header with these other fields. */
    int check(long position, int lengthField, int checksum) {
        fields.clear();
        fields.writeLong(salt);
        fields.writeLong(position);
        fields.writeInt(lengthField);
        fields.writeInt(checksum);
        return checksum(fields.array(), 0, fields.size());
    }

    int checksum(byte[] bytes, int from, int to) {
        crc.reset();
        crc.update(bytes, from, to - from);
        return (int) crc.getValue();
    }
}
