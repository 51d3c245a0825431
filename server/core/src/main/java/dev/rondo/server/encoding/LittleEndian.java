package dev.rondo.server.encoding;

/** Reads the numbers of Redis's formats, which have their lowest byte first. */
public final class LittleEndian {
    private LittleEndian() {}

    /** The unsigned number in {@code count} bytes, up to eight. */
    public static long read(byte[] bytes, int at, int count) {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value |= (bytes[at + i] & 0xffL) << 8 * i;
        }
        return value;
    }
}
