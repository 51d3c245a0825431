package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbWriter;

/** Writes one value as a series of items, such as the members of a set or the nodes of a list. Not thread-safe. */
public interface ItemWriter {
    /**
     * Writes the next item. Returns false if there is none. After a long search, it may return true without writing
     * anything, so that the caller can release its lock.
     *
     * @param roomBytes the size of the item, if the writer can choose it; at least 1
     */
    boolean writeNext(RdbWriter out, int roomBytes);

    /** Makes sure that changes of the value do not affect the remaining items. Called at most once. */
    void detach();

    /** Must be called if the writer is given up before the last item. */
    default void close() {}
}
