package dev.rondo.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * The direct buffers for the reads of a {@link Worker}, and for writes that are flushed at once. Netty's pool hands out
 * many buffers in turns, and these are not in the processor's cache. The pool is used only while somebody else has not
 * released a buffer, for instance a socket that is full. Confined to the event loop.
 */
final class SocketBuffers {
    /** These buffers can't grow, so they must have room for any chunk. */
    private static final int BYTES = HeldOutput.CHUNK_BYTES;

    private static final int LONG_READ_BYTES = 256 * 1024;

    private final ByteBuf input = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BYTES));
    private final ByteBuf longInput = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(LONG_READ_BYTES));
    private final ByteBuf output = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BYTES));

    /** Returns an empty buffer with room for so many bytes. The caller must release it, or pass it to a channel. */
    ByteBuf forWrite(int bytes) {
        return lend(output, bytes);
    }

    /** Returns an empty buffer. Its size limits the read. The caller must release it. */
    ByteBuf forRead(boolean isLong) {
        return isLong ? lend(longInput, LONG_READ_BYTES) : lend(input, BYTES);
    }

    private static ByteBuf lend(ByteBuf own, int bytes) {
        return own.refCnt() == 1 && bytes <= own.capacity()
                ? own.clear().retain()
                : PooledByteBufAllocator.DEFAULT.ioBuffer(bytes);
    }

    /**
     * For a channel without TLS. The handler of TLS would keep the buffer.
     *
     * @param buffers gives a buffer of the channel's present loop; Netty keeps the allocator when a channel moves
     */
    static RecvByteBufAllocator forReads(Supplier<ByteBuf> buffers, int maxReadsInARow) {
        return new DefaultMaxMessagesRecvByteBufAllocator(maxReadsInARow) {
            @Override
            @SuppressWarnings("deprecation") // Netty's own interface returns this type
            public Handle newHandle() {
                return new MaxMessageHandle() {
                    @Override
                    public ByteBuf allocate(ByteBufAllocator unused) {
                        return buffers.get();
                    }

                    @Override
                    public int guess() {
                        return BYTES;
                    }
                };
            }
        };
    }
}
