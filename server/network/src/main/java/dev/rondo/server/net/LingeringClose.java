package dev.rondo.server.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Closes a socket in two steps, because a closed socket answers input with a reset. The reset destroys the replies that
 * are not sent yet. It also fails the client's write, so the client may stop reading. See RFC 9112, section 9.6.
 *
 * <ol>
 *   <li>It closes the sending side, and drops all input.
 *   <li>It closes the socket when the client has closed its side, or has stopped sending, or after 30 s.
 * </ol>
 *
 * <p>Must be the first handler of the pipeline. Confined to the event loop. If the loop ends, the socket closes.
 */
final class LingeringClose extends ChannelDuplexHandler {
    /** A client has stopped sending if nothing arrives for this time. */
    private static final long QUIET_MS = 5000;
    /** The time between two checks. A node that stops closes after the first one without input. */
    private static final long CHECK_MS = 100;

    private static final long MAX_LINGER_MS = 30_000;

    private final BooleanSupplier isNodeStopping;
    private long lingeredMs;
    private long quietMs;
    private boolean isLingering;
    private boolean hasInput; // since the last check

    LingeringClose(BooleanSupplier isNodeStopping) {
        this.isNodeStopping = isNodeStopping;
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (!(ctx.channel() instanceof DuplexChannel socket) || socket.isInputShutdown()) {
            ctx.close(promise);
            return;
        }
        socket.closeFuture().addListener(closed -> promise.trySuccess());
        if (!isLingering) {
            isLingering = true;
            socket.shutdownOutput();
            closeWhenQuiet(ctx);
        }
    }

    private void closeWhenQuiet(ChannelHandlerContext ctx) {
        hasInput = false;
        Runnable check = () -> {
            lingeredMs += CHECK_MS;
            quietMs = hasInput ? 0 : quietMs + CHECK_MS;
            boolean mayWait = lingeredMs < MAX_LINGER_MS && ctx.channel().isOpen();
            if (mayWait && quietMs < (isNodeStopping.getAsBoolean() ? CHECK_MS : QUIET_MS)) {
                closeWhenQuiet(ctx);
            } else {
                ctx.close();
            }
        };
        ctx.executor().schedule(check, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        hasInput = true;
        ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (isLingering && event instanceof ChannelInputShutdownEvent) {
            ctx.close();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }
}
