package dev.rondo.server.encoding;

/** The elements of a small collection, in a form that can be copied into the array of their key. */
public interface Packable {
    /** The number of bytes that {@link #pack} writes. */
    int packedBytes();

    /** Writes one byte that describes the elements, and then the elements. */
    void pack(byte[] target, int at);
}
