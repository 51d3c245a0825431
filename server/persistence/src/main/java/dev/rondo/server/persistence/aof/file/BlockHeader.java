package dev.rondo.server.persistence.aof.file;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The line before each block of commands. It begins with '#', so redis-server ignores it. Its form is {@code
 * #CRC:checksum:length:unsynced:check}, with hexadecimal numbers.
 *
 * <p>The header stands before its block, not after it. So a reader knows which bytes belong together before it uses
 * any of them. It can also tell a block that was not completely written from commands that redis-server has added to
 * the file, which have no header.
 *
 * @param checksum the CRC-64 of the block
 * @param length length of the block in bytes, without the header
 * @param unsynced number of bytes directly before the header that were perhaps not on disk yet when it was written
 */
record BlockHeader(long checksum, long length, long unsynced) {
    static final String PREFIX = "#CRC:";
    static final int MAX_BYTES = 80;
    /**
     * Says that changes before it may be lost. It stands where the writer has noticed that, and at the beginning of
     * each further file until there is a new base. The checksum of no bytes is 0, so no block has this header.
     */
    static final BlockHeader AFTER_LOSS = new BlockHeader(1, 0, 0);

    private static final int FIELDS = 4;

    /**
     * The line with its line break. Its last field is a checksum of the other fields and of the offset, so that a
     * header is valid only in its place.
     *
     * @param offset offset of the header in the file
     */
    String line(long offset) {
        String fields =
                String.join(":", Long.toHexString(checksum), Long.toHexString(length), Long.toHexString(unsynced));
        CRC32 check = new CRC32();
        check.update((offset + ":" + fields).getBytes(StandardCharsets.US_ASCII));
        return PREFIX + fields + ":" + Long.toHexString(check.getValue()) + "\r\n";
    }

    /**
     * Returns the header in a line that was read at this offset, or null if it has none. A damaged prefix does not
     * matter here: {@link #isIntact} tells.
     */
    static @Nullable BlockHeader parse(String line, long offset) {
        if (line.length() <= PREFIX.length() || line.length() > MAX_BYTES) {
            return null;
        }
        String[] fields = line.substring(PREFIX.length()).split(":", -1);
        if (fields.length != FIELDS) {
            return null;
        }
        BlockHeader header;
        try {
            header = new BlockHeader(
                    Long.parseUnsignedLong(fields[0], 16),
                    Long.parseLong(fields[1], 16),
                    Long.parseLong(fields[2], 16));
        } catch (NumberFormatException e) {
            return null;
        }
        String expected = header.line(offset).substring(PREFIX.length());
        return expected.equals(line.substring(PREFIX.length())) ? header : null;
    }

    /** Whether a line that has a header also has the right prefix. */
    static boolean isIntact(String line) {
        return line.startsWith(PREFIX);
    }
}
