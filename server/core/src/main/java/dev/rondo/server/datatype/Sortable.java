package dev.rondo.server.datatype;

import java.util.List;

/** A {@link Value} that SORT accepts. */
public interface Sortable {
    long size();

    /** Whether the elements have an order of their own, which is the same on every node. */
    boolean isOrdered();

    /** The elements with the ranks {@code [from..to)}. A value without an order ignores the direction. */
    List<byte[]> slice(int from, int to, boolean descending);

    /** The average bytes that {@link #slice} copies for an element. */
    default long copiedBytesPerElement() {
        return 0;
    }
}
