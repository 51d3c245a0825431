package dev.rondo.server.transport;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;

/** The framing of all connections: a length of four bytes, and then as many bytes. */
final class Frames {
    /** Maximum size of a frame of the handshake. A stranger can't make a node keep more. */
    static final int MAX_HANDSHAKE_BYTES = 2048;

    /** Maximum size of a later frame. A message consists of full frames and a shorter one, which can be empty. */
    static final int MAX_BYTES = 256 * 1024;

    private Frames() {}

    static void addCodec(ChannelPipeline pipeline, int maxBytes) {
        pipeline.addLast(decoder(maxBytes), new LengthFieldPrepender(Integer.BYTES));
    }

    static LengthFieldBasedFrameDecoder decoder(int maxBytes) {
        return new LengthFieldBasedFrameDecoder(Integer.BYTES + maxBytes, 0, Integer.BYTES, 0, Integer.BYTES);
    }

    static void removeCodec(ChannelPipeline pipeline) {
        pipeline.remove(LengthFieldPrepender.class);
        pipeline.remove(LengthFieldBasedFrameDecoder.class);
    }

    static ByteBuf of(MessageLite message) {
        return Unpooled.wrappedBuffer(message.toByteArray());
    }
}
