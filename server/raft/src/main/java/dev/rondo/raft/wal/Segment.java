package dev.rondo.raft.wal;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** One of the files that a WAL consists of. Its name has the WAL position of its first byte. */
final class Segment {
    private static final Pattern FILE_NAME = Pattern.compile("raft-([0-9a-f]{16})\\.log");

    final long start;
    /** The size of the records in this segment that are still needed. */
    long liveBytes;

    Segment(long start) {
        this.start = start;
    }

    static String fileName(long start) {
        return "raft-" + HexFormat.of().toHexDigits(start) + ".log";
    }

    static boolean isSegment(String fileName) {
        return FILE_NAME.matcher(fileName).matches();
    }

    /** Returns the start of the segment with this file name. */
    static long start(String fileName) {
        int from = fileName.indexOf('-') + 1;
        return HexFormat.fromHexDigitsToLong(fileName, from, from + 2 * Long.BYTES);
    }
}
