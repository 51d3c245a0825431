package dev.rondo.server.net;

import dev.rondo.server.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The output of a connection that can't be sent yet, in order: held replies, the output after them, and output that the
 * client has not taken yet. It stays on the heap, and large strings are not copied. Only the next chunk takes direct
 * memory, which would run out if many clients did not read.
 *
 * <p>Confined to the connection's event loop, unless a method says otherwise.
 */
final class HeldOutput {
    static final int CHUNK_BYTES = 64 * 1024;

    private static final class Part {
        final @Nullable Hold hold;
        final int sizeBytes;
        int smallBytes; // without the large arrays
        List<byte[]> arrays; // immutable; any thread may replace that of a large string with an empty list

        Part(@Nullable Hold hold, List<byte[]> arrays, int sizeBytes) {
            this.hold = hold;
            this.arrays = arrays;
            this.sizeBytes = sizeBytes;
        }

        Part(byte[] bytes) {
            this(null, List.of(bytes), bytes.length);
        }

        boolean mayLeave() {
            return hold == null || hold.isSettled();
        }

        boolean isLargeString() {
            return hold == null && sizeBytes >= ReplyWriter.LARGE_BYTES;
        }
    }

    private final LargeOutput large;
    private final Deque<Part> parts = new ArrayDeque<>();
    /** The parts that are large strings and still have their arrays. Guarded by itself. */
    private final Set<Part> largeStrings = new HashSet<>();
    /** Number of bytes of the first part that were sent. */
    private int sent;

    private long addedHolds;
    private long releasedHolds;
    private boolean tooMuch;
    private long heldBytes;
    private volatile long smallBytes;

    HeldOutput(SharedBytes shared) {
        this.large = new LargeOutput(shared);
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** The size in bytes, which includes large strings as if they were copied. Any thread may call it. */
    long bytes() {
        return smallBytes + large.bytes();
    }

    /** The size without the {@link #large} arrays. Any thread may call it. */
    long smallBytes() {
        return smallBytes;
    }

    /** Any thread may call it. */
    LargeOutput large() {
        return large;
    }

    /** The number of holds that were ever added. */
    long addedHolds() {
        return addedHolds;
    }

    /** The number of holds that no longer wait. They are released in order. */
    long releasedHolds() {
        return releasedHolds;
    }

    /** Whether any reply waits for its commit, and not only for the client. */
    boolean awaitsCommit() {
        return addedHolds > releasedHolds && !parts.stream().allMatch(Part::mayLeave);
    }

    void add(Hold hold) {
        addedHolds++;
        add(new Part(hold, hold.replies(), hold.sizeBytes()));
    }

    /** Adds output that may leave as soon as everything before it has left. The array must not change. */
    void add(byte[] output) {
        if (output.length > 0) {
            add(new Part(output));
        }
    }

    private void add(Part part) {
        parts.add(part);
        added(part);
    }

    private void added(Part part) {
        part.smallBytes = part.sizeBytes;
        for (byte[] array : part.arrays) {
            if (array.length >= ReplyWriter.LARGE_BYTES) {
                large.add(array);
                part.smallBytes -= array.length;
            }
        }
        if (part.isLargeString()) {
            synchronized (largeStrings) {
                largeStrings.add(part);
            }
        }
        resized(part.sizeBytes, part.smallBytes);
    }

    private void removeFirst() {
        Part part = parts.remove();
        sent = 0;
        releasedHolds += part.hold == null ? 0 : 1;
        if (part.isLargeString()) {
            synchronized (largeStrings) {
                largeStrings.remove(part);
            }
        }
        for (byte[] array : part.arrays) {
            if (array.length >= ReplyWriter.LARGE_BYTES) {
                large.remove(array);
            }
        }
        resized(-part.sizeBytes, -part.smallBytes);
    }

    /**
     * Frees the large strings of a connection that is being closed. No output passes the first of them. Any thread may
     * call it: the event loop may be waiting for the slot of a write that needs this memory.
     */
    void dropLargeStrings() {
        synchronized (largeStrings) {
            for (Part part : largeStrings) {
                part.arrays.forEach(large::remove);
                part.arrays = List.of();
            }
            largeStrings.clear();
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the event loop writes
    private void resized(int byBytes, int bySmallBytes) {
        heldBytes += byBytes;
        smallBytes += bySmallBytes;
    }

    /** Returns the next bytes that may leave, at most one chunk; null if there are none. */
    @Nullable ByteBuf next(IntFunction<ByteBuf> buffers) {
        if (parts.isEmpty() || !parts.element().mayLeave()) {
            return null;
        }
        ByteBuf chunk = buffers.apply((int) Math.min(CHUNK_BYTES, heldBytes));
        boolean hasBytes = false; // not if the client wants none of the replies
        try {
            fill(chunk);
            hasBytes = chunk.isReadable();
        } finally {
            if (!hasBytes) {
                chunk.release();
            }
        }
        return hasBytes ? chunk : null;
    }

    private void fill(ByteBuf chunk) {
        for (Part first = parts.peek(); first != null && first.mayLeave(); first = parts.peek()) {
            int room = CHUNK_BYTES - chunk.readableBytes();
            if (first.hold == null) {
                List<byte[]> arrays = first.arrays;
                if (arrays.isEmpty()) {
                    return;
                }
                int count = Math.min(first.sizeBytes - sent, room);
                chunk.writeBytes(arrays.get(0), sent, count);
                sent += count;
                if (sent < first.sizeBytes) {
                    return;
                }
                removeFirst();
            } else {
                unfold(first.hold);
            }
        }
    }

    /** Drops all output that may leave. */
    void discardSettled() {
        for (Part first = parts.peek(); first != null && first.mayLeave(); first = parts.peek()) {
            if (first.hold == null) {
                removeFirst();
            } else {
                unfold(first.hold);
            }
        }
    }

    /** Replaces the first part, which is settled, with its bytes. */
    private void unfold(Hold hold) {
        removeFirst();
        List<byte[]> pieces = hold.pieces();
        for (int i = pieces.size() - 1; i >= 0; i--) {
            byte[] piece = pieces.get(i);
            if (piece.length > 0) {
                Part part = new Part(piece);
                parts.addFirst(part);
                added(part);
            }
        }
    }

    /** Marks the channel as unwritable while it holds too much output, so that no more requests are processed. */
    void limit(Channel channel) {
        WriteBufferWaterMark mark = channel.config().getWriteBufferWaterMark();
        boolean nowTooMuch = heldBytes > (tooMuch ? mark.low() : mark.high());
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (nowTooMuch != tooMuch && buffer != null) {
            tooMuch = nowTooMuch;
            buffer.setUserDefinedWritability(1, !tooMuch);
        }
    }

    void clear() {
        while (!parts.isEmpty()) {
            removeFirst();
        }
    }
}
