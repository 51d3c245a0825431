package dev.rondo.server.net;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The large arrays in the output of one connection. Keys and other clients may have the same arrays. Thread-safe. */
public final class LargeOutput {
    /** About what a place in the output takes besides its array. */
    private static final int REFERENCE_BYTES = 128;

    private final SharedBytes shared;
    private final Map<Object, Integer> uses = new HashMap<>(); // arrays compare by identity
    private long added;
    private long removed;
    private volatile long bytes;

    LargeOutput(SharedBytes shared) {
        this.shared = shared;
    }

    synchronized void add(byte[] array) {
        uses.merge(array, 1, Integer::sum);
        shared.use(array);
        added++;
        bytes += array.length;
    }

    synchronized void remove(byte[] array) {
        uses.computeIfPresent(array, (same, count) -> count == 1 ? null : count - 1);
        shared.leave(array);
        removed++;
        bytes -= array.length;
    }

    /** The bytes that the client will get. */
    long bytes() {
        return bytes;
    }

    /** Each of the arrays once. */
    public synchronized List<byte[]> arrays() {
        return uses.keySet().stream().map(byte[].class::cast).toList();
    }

    /** The memory without the arrays. */
    public synchronized long overheadBytes() {
        return (added - removed) * REFERENCE_BYTES;
    }

    /** A number that grows while the client reads. */
    public synchronized long progress() {
        return removed;
    }
}
