package dev.rondo.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.Buffer;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import jdk.internal.vm.annotation.Contended;

/**
 * One direct buffer for the short replies of all connections of an event loop, until they are {@linkplain Flushes
 * flushed}. It starts from its beginning whenever all replies have left, so it stays in the processor's cache. Confined
 * to the event loop.
 */
@Contended
final class ShortReplies {
    static final int CAPACITY_BYTES = 64 * 1024;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(CAPACITY_BYTES);
    private int end;
    private int unreleased;

    boolean hasRoomFor(int size) {
        return size <= CAPACITY_BYTES - end;
    }

    /** Copies the first {@code size} bytes, and returns their offset. One call of {@link #release} must follow. */
    int add(byte[] bytes, int size) {
        int offset = end;
        buffer.put(offset, bytes, 0, size);
        end += size;
        unreleased++;
        return offset;
    }

    /** Returns the number of bytes that the socket has taken. */
    int send(int offset, int size, Socket socket) throws IOException {
        // Passing the address saves a JNI callback for each send.
        return socket.sendAddress(Buffer.memoryAddress(buffer), offset, offset + size);
    }

    /** Appends bytes to {@code target}, and returns it. */
    ByteBuf copy(int offset, int size, ByteBuf target) {
        return target.writeBytes(buffer.slice(offset, size));
    }

    /** Gives up one reply. Its bytes stay valid until the next {@link #add}. */
    void release() {
        if (--unreleased == 0) {
            end = 0;
        }
    }
}
