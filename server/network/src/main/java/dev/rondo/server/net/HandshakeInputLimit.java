package dev.rondo.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;

/**
 * Stops reading from a client that has sent much during its TLS handshake, until this handler is removed. While a step
 * of the handshake waits for its thread, Netty would read and keep all that arrives. The client is not closed, because
 * in TLS 1.3 it may send requests before the server has checked its certificate.
 */
final class HandshakeInputLimit extends ChannelDuplexHandler {
    /** More than any handshake needs. The JDK takes no message of more than 32 KB. */
    static final int MAX_BYTES = 128 * 1024;

    private long receivedBytes;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        receivedBytes += ((ByteBuf) message).readableBytes();
        if (isReached()) {
            context.channel().config().setAutoRead(false);
        }
        context.fireChannelRead(message);
    }

    /** Netty's handler for TLS asks for more input by itself. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isReached()) {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (isReached()) {
            context.channel().config().setAutoRead(true);
        }
    }

    private boolean isReached() {
        return receivedBytes > MAX_BYTES;
    }
}
