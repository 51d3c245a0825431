package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class HandshakeInputLimitTest {
    private int reads;

    @Test
    void readingPausesAtTheLimitUntilTheHandshakeIsOver() {
        ChannelOutboundHandlerAdapter socket = new ChannelOutboundHandlerAdapter() {
            @Override
            public void read(ChannelHandlerContext context) {
                reads++;
            }
        };
        HandshakeInputLimit limit = new HandshakeInputLimit();
        EmbeddedChannel channel = new EmbeddedChannel(socket, limit);
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[HandshakeInputLimit.MAX_BYTES]));
        assertTrue(channel.config().isAutoRead());

        reads = 0;
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
        channel.read();
        assertFalse(channel.config().isAutoRead());
        assertEquals(0, reads);
        assertEquals(2, channel.inboundMessages().size());

        channel.pipeline().remove(limit);
        assertTrue(channel.config().isAutoRead());
        assertEquals(1, reads);
        channel.finishAndReleaseAll();
    }
}
