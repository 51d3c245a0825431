package dev.rondo.server.net;

import dev.rondo.server.net.multiplex.Handlers;
import dev.rondo.server.resp.BufferReservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Reads the message that goes before the bytes of a client on a stream: a length of four bytes, and as many bytes. Then
 * it leaves the pipeline. It closes the stream if the message is cut short, or if there is no memory for it.
 */
final class Preamble extends ChannelInboundHandlerAdapter {
    private final BufferReservation reservation;
    private final Consumer<byte[]> receiver;
    private ByteBuffer wanted = ByteBuffer.allocate(Integer.BYTES);
    private boolean hasLength;

    /** @param receiver gets the message, and adds the handler for the bytes behind it */
    Preamble(BufferReservation reservation, Consumer<byte[]> receiver) {
        this.reservation = reservation;
        this.receiver = receiver;
    }

    static void write(Channel stream, byte[] message) {
        ByteBuf length = Unpooled.copyInt(message.length);
        stream.write(Unpooled.wrappedBuffer(length, Unpooled.wrappedBuffer(message)));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (isComplete(bytes)) {
                receiver.accept(wanted.array());
                if (bytes.isReadable()) {
                    context.fireChannelRead(bytes.retain());
                }
                context.pipeline().remove(this);
            }
        } finally {
            bytes.release();
        }
    }

    private boolean isComplete(ByteBuf bytes) throws IOException {
        int count = Math.min(wanted.remaining(), bytes.readableBytes());
        bytes.readBytes(wanted.array(), wanted.position(), count);
        wanted.position(wanted.position() + count);
        if (wanted.hasRemaining() || hasLength) {
            return !wanted.hasRemaining();
        }
        int length = wanted.getInt(0);
        if (length < 0 || length > Handoff.MAX_BYTES || !reservation.resize(length)) {
            throw new IOException("there is no room for a message of " + length + " bytes");
        }
        hasLength = true;
        wanted = ByteBuffer.allocate(length);
        return isComplete(bytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Handlers.fail(context, cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        reservation.resize(0);
    }
}
