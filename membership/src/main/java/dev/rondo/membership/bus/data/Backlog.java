package dev.rondo.membership.bus.data;

import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The messages of a session that the receiver has not acknowledged. Not thread-safe. */
final class Backlog {
    /** The backlog is full at this size. */
    static final int MAX_BYTES = 8 << 20;
    /** Counted for each message, for the objects around its bytes. */
    private static final int OVERHEAD_BYTES = 64;

    /** A copy of a message, in {@code array[0..length)}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Message(byte[] array, int length) {}

    private final Deque<Message> written = new ArrayDeque<>();
    private final Deque<Message> unwritten = new ArrayDeque<>();
    private final MessageArrays arrays;
    private long acknowledged;
    private long everWritten;
    private long sizeBytes;

    Backlog(MessageArrays arrays) {
        this.arrays = arrays;
    }

    boolean isFull() {
        return sizeBytes >= MAX_BYTES;
    }

    /** Adds a copy of a message. */
    void add(byte[] bytes, int offset, int length) {
        byte[] copy = arrays.take(length);
        System.arraycopy(bytes, offset, copy, 0, length);
        unwritten.add(new Message(copy, length));
        sizeBytes += length + OVERHEAD_BYTES;
    }

    /** Returns the next message for the current connection, which counts as written from now on; null if none waits. */
    @Nullable Message nextToWrite() {
        Message next = unwritten.poll();
        if (next != null) {
            written.add(next);
            everWritten = Math.max(everWritten, position());
        }
        return next;
    }

    /** The number of the next message to write. */
    long position() {
        return acknowledged + written.size();
    }

    /** The number of messages that the receiver has acknowledged. */
    long acknowledged() {
        return acknowledged;
    }

    /** The number of messages that may have reached the receiver, on any connection. */
    long everWritten() {
        return everWritten;
    }

    /**
     * Drops the messages before this number.
     *
     * @throws ProtocolException if the receiver can't have this number of messages
     */
    void acknowledge(long count) throws ProtocolException {
        if (count < acknowledged || count > everWritten) {
            throw new ProtocolException(
                    "acknowledges " + count + " messages, but must have " + acknowledged + " to " + everWritten);
        }
        for (; acknowledged < count; acknowledged++) {
            Message done = written.isEmpty() ? unwritten.remove() : written.remove();
            sizeBytes -= done.length + OVERHEAD_BYTES;
            arrays.giveBack(done.array);
        }
    }

    /** Prepares for a new connection: all messages that are not acknowledged must be written again. */
    void rewind() {
        while (!written.isEmpty()) {
            unwritten.addFirst(written.removeLast());
        }
    }
}
