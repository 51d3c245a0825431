package dev.rondo.server.net;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

/**
 * The input of a connection that was read, but must not be processed yet. It is kept in pieces, so that adding and
 * taking need the same time however much waits. Confined to the connection's event loop, apart from {@link #bytes}.
 */
final class WaitingInput {
    /** {@link #takeBehind} joins short pieces until it has this many bytes. */
    static final int SLICE_BYTES = 16 * 1024;
    /** Counted for each piece, because a client can send single bytes. */
    private static final int OVERHEAD_BYTES = 24;

    private final Deque<byte[]> pieces = new ArrayDeque<>(0);
    private volatile long bytes;

    boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** The memory in bytes that the input takes. Any thread may call it. */
    long bytes() {
        return bytes;
    }

    /** Adds a copy of {@code input[0..length)}. */
    void add(byte[] input, int length) {
        pieces.add(Arrays.copyOf(input, length));
        resize(bytes + length + OVERHEAD_BYTES);
    }

    /** Removes the oldest input, and returns it behind the bytes of {@code start}. */
    byte[] takeBehind(byte[] start) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.writeBytes(start);
        while (!pieces.isEmpty() && joined.size() - start.length < SLICE_BYTES) {
            byte[] piece = pieces.remove();
            joined.writeBytes(piece);
            resize(bytes - piece.length - OVERHEAD_BYTES);
        }
        return joined.toByteArray();
    }

    void clear() {
        pieces.clear();
        resize(0);
    }

    private void resize(long newBytes) { // only the event loop writes, so no change is lost
        bytes = newBytes;
    }
}
