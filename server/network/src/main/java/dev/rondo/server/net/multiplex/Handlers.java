package dev.rondo.server.net.multiplex;

import dev.rondo.runtime.Guard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the handlers of links and streams have in common. */
public final class Handlers {
    private static final Logger log = LoggerFactory.getLogger(Handlers.class);

    private Handlers() {}

    /** Returns a copy that needs no release, and releases the original. Even a few bytes can keep a large buffer. */
    public static ByteBuf toHeap(ByteBuf bytes) {
        try {
            return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes));
        } finally {
            bytes.release();
        }
    }

    /** Closes a channel after a failure. */
    public static void fail(ChannelHandlerContext context, Throwable cause) {
        context.close();
        if (cause instanceof Exception) {
            log.debug("The relay's channel {} has failed: {}", context.channel(), cause.toString());
        } else {
            Guard.tell(log, "Closing a channel of the relay after an unexpected error", cause);
        }
    }
}
