package dev.rondo.server.encoding;

import dev.rondo.server.resp.Ascii;

/** Receives the elements of a collection in order, without copies of them. */
public interface ElementVisitor {
    /** Called for an element in a part of an array. The array holds the bytes until the collection changes. */
    void bytes(byte[] array, int offset, int length);

    /** Called for an element that is the canonical form of an integer. */
    default void number(long value) {
        byte[] digits = Ascii.decimal(value);
        bytes(digits, 0, digits.length);
    }
}
