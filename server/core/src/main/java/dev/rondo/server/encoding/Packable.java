package dev.rondo.server.encoding;

/** The elements of a small collection, in a form that can be copied into the record of their key. */
public interface Packable {
    /** The bytes for the number of elements. */
    int COUNT_BYTES = 2;

    /** The room that an unpacked collection has for a new element, so that most changes need no second array. */
    int SPARE_BYTES = 32;

    /** Copies {@code source[from..to)} to the start of an array with spare room. */
    static byte[] copyOut(byte[] source, int from, int to) {
        byte[] copy = new byte[to - from + SPARE_BYTES];
        System.arraycopy(source, from, copy, 0, to - from);
        return copy;
    }

    static int readCount(byte[] source, int at) {
        return (int) LittleEndian.read(source, at, COUNT_BYTES);
    }

    static void writeCount(byte[] target, int at, int count) {
        ListpackElement.writeLittleEndian(target, at, count, COUNT_BYTES);
    }

    /** The number of bytes that {@link #pack} writes. */
    int packedBytes();

    /** Writes the number or the width of the elements, and then the elements. */
    void pack(byte[] target, int at);
}
