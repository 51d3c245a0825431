package dev.rondo.server.replication.stream;

/** Numbers of variable length: 7 bits in each byte, the lowest first. */
public final class Varints {
    static final int MAX_BYTES = 10;

    private Varints() {}

    public static int sizeOf(long value) {
        return (Long.SIZE - 1 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
    }

    /** Returns the offset after the number. */
    public static int write(byte[] array, int offset, long value) {
        int at = offset;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            array[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        array[at] = (byte) rest;
        return at + 1;
    }
}
