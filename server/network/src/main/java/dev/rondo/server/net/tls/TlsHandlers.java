package dev.rondo.server.net.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/**
 * Makes every {@link SslHandler} of Rondo. These handlers decrypt on the heap.
 *
 * <p>If a record in a direct buffer has a wrong tag, the JDK's AES-GCM clears the buffer from its first byte, and not
 * from its position (seen in 25.0.3). Netty gives the JDK a buffer for a whole chunk of its pool. So one forged record
 * would overwrite the requests, replies and replicated writes of other connections with zeros.
 */
public final class TlsHandlers {
    private TlsHandlers() {}

    /**
     * Returns a handler for one connection.
     *
     * @param computing runs the expensive steps of the handshake
     */
    public static SslHandler create(SSLEngine engine, Executor computing) {
        SslHandler handler = new SslHandler(engine, computing);
        handler.setCumulator(TlsHandlers::appendOnHeap);
        return handler;
    }

    /** Takes over both buffers. If {@code pending} has bytes, an earlier call has returned it. */
    private static ByteBuf appendOnHeap(ByteBufAllocator allocator, ByteBuf pending, ByteBuf arrived) {
        try {
            if (pending.isReadable()) {
                return pending.writeBytes(arrived);
            }
            ByteBuf copy = allocator.heapBuffer(arrived.readableBytes()).writeBytes(arrived);
            pending.release();
            return copy;
        } finally {
            arrived.release();
        }
    }
}
