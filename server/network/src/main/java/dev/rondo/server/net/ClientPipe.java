package dev.rondo.server.net;

import dev.rondo.runtime.Guard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes between a client and a link to another node, without looking at them.
 *
 * <ul>
 *   <li>It reads from one side only while the other side takes bytes. So it holds little memory, and the other node
 *       notices a slow client.
 *   <li>The end of the client's input goes on as a half-close of the link.
 *   <li>When the link ends, the client gets all that has arrived, and then its connection closes.
 * </ul>
 *
 * <p>Both channels belong to one event loop. Any thread may call {@link #drain}, {@link #finish} and
 * {@link #whenClosed}.
 */
public final class ClientPipe {
    private static final Logger log = LoggerFactory.getLogger(ClientPipe.class);

    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 * 1024, 128 * 1024);
    private static final long HELD_OUTPUT_POLL_MS = 10;

    /** After {@link #finish}, a node that is silent for this time is taken for lost. */
    private static final long SILENCE_MS = 1000;

    /** The time for a client to take the rest of the output, after the link has ended. */
    private static final long LAST_OUTPUT_MS = 30_000;

    private enum Input {
        OPEN,
        /** Further input is dropped. Earlier input is still sent. */
        ENDED,
        END_SENT
    }

    private final Channel client;
    private final Channel link;
    private final BooleanSupplier isNodeStopping;
    private final Deque<ByteBuf> unsent = new ArrayDeque<>(1);
    private Input input = Input.OPEN;
    private boolean hasProgress; // since the last check for silence

    ClientPipe(Channel client, Channel link, BooleanSupplier isNodeStopping) {
        this.client = client;
        this.link = link;
        this.isNodeStopping = isNodeStopping;
    }

    /**
     * Opens a link, and turns a connection into a pipe to it. Must be called on the connection's event loop, and the
     * result completes there. After a failure nothing was sent, and the connection is unchanged.
     *
     * @param request the suspended request of the connection; the link gets it first
     * @param isWanted asked right before the connection changes
     */
    public static CompletableFuture<ClientPipe> open(
            Connection connection, ChannelOpener node, byte[][] request, BooleanSupplier isWanted) {
        CompletableFuture<ClientPipe> result = new CompletableFuture<>();
        Future<Channel> opening = node.open(connection.eventLoop());
        opening.addListener(done -> {
            if (done.isSuccess()) {
                connection.execute(() -> takeOver(connection, opening.getNow(), request, isWanted, result));
            } else {
                result.completeExceptionally(done.cause());
            }
        });
        return result;
    }

    private static void takeOver(
            Connection connection,
            Channel link,
            byte[][] request,
            BooleanSupplier isWanted,
            CompletableFuture<ClientPipe> result) {
        if (!link.isActive()) {
            result.completeExceptionally(new IOException("it has closed the connection"));
        } else if (!connection.isServed() || !connection.isSocketOpen() || !isWanted.getAsBoolean()) {
            link.close();
            result.cancel(false);
        } else if (connection.hasHeldOutput()) { // the replies to earlier requests come first
            Runnable again = () -> takeOver(connection, link, request, isWanted, result);
            connection.loop().schedule(() -> connection.execute(again), HELD_OUTPUT_POLL_MS, TimeUnit.MILLISECONDS);
        } else {
            try {
                result.complete(connection.detach(link, request));
            } catch (RuntimeException | Error e) {
                link.close();
                result.completeExceptionally(e);
                throw e;
            }
        }
    }

    /** Begins with the input that was read before. {@code isAll} says that no further input follows. */
    void start(List<byte[]> earlier, boolean isAll) {
        client.config().setWriteBufferWaterMark(WATER_MARK);
        link.config().setWriteBufferWaterMark(WATER_MARK);
        link.config().setAutoClose(false); // after a failed write, replies can still be read
        client.pipeline().addLast(new ClientSide());
        link.pipeline().addLast(new LinkSide());
        earlier.forEach(bytes -> unsent.add(Unpooled.wrappedBuffer(bytes)));
        if (isAll) {
            endInput();
        }
        send();
    }

    /** Writes input as far as the link takes it. A large first request takes little direct memory that way. */
    private void send() {
        while (!unsent.isEmpty() && link.isWritable()) {
            ByteBuf first = unsent.element();
            ByteBuf chunk = first.readableBytes() > HeldOutput.CHUNK_BYTES
                    ? first.readRetainedSlice(HeldOutput.CHUNK_BYTES)
                    : unsent.remove();
            link.write(chunk).addListener(written -> {
                if (!written.isSuccess()) { // later bytes must never follow a gap
                    dropInput();
                    client.eventLoop().execute(this::send);
                }
            });
        }
        if (input == Input.ENDED && unsent.isEmpty()) {
            input = Input.END_SENT;
            link.write(Unpooled.EMPTY_BUFFER).addListener(sent -> ((DuplexChannel) link).shutdownOutput());
        }
        link.flush();
        updateReading();
    }

    private void updateReading() {
        client.config().setAutoRead(input != Input.OPEN || unsent.isEmpty() && link.isWritable());
        link.config().setAutoRead(client.isWritable());
    }

    private void endInput() {
        if (input == Input.OPEN) {
            input = Input.ENDED;
        }
    }

    private void dropInput() {
        endInput();
        unsent.forEach(ByteBuf::release);
        unsent.clear();
    }

    /** Passes on no further input. The pipe closes when the other node has answered the rest. */
    void drain() {
        client.eventLoop().execute(() -> {
            endInput();
            send();
        });
    }

    /** Like {@link #drain}, for a node that may be lost. The pipe also closes if that node stays silent. */
    public void finish() {
        drain();
        client.eventLoop().execute(this::closeWhenSilent);
    }

    private void closeWhenSilent() {
        hasProgress = false;
        Runnable check = () -> {
            if (link.isOpen() && (hasProgress || !client.isWritable())) {
                closeWhenSilent();
            } else {
                link.close();
            }
        };
        client.eventLoop().schedule(check, SILENCE_MS, TimeUnit.MILLISECONDS);
    }

    /** Runs an action on the event loop when the client's socket has closed. */
    public void whenClosed(Runnable action) {
        client.closeFuture().addListener(closed -> action.run());
    }

    private static void fail(ChannelHandlerContext context, Throwable cause) {
        context.close();
        if (cause instanceof Exception) {
            log.debug("Relayed connection {} failed: {}", context.channel(), cause.toString());
        } else {
            Guard.tell(log, "Closing a relayed connection after an unexpected error", cause);
        }
    }

    private final class ClientSide extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (input == Input.OPEN) {
                unsent.add((ByteBuf) bytes);
            } else {
                ReferenceCountUtil.release(bytes);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            send();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            hasProgress = true;
            updateReading();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
                endInput();
                send();
            } else if (event instanceof ChannelOutputShutdownEvent) {
                context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            link.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context, cause);
        }
    }

    private final class LinkSide extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            hasProgress = true;
            client.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            client.flush();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (link.isWritable()) { // deferred, since this call may come from a flush
                context.executor().execute(ClientPipe.this::send);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            dropInput();
            if (client.isActive()) {
                updateReading();
                client.pipeline().addFirst(new LingeringClose(isNodeStopping));
                client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                Runnable close = client::close;
                Future<?> timeout = client.eventLoop().schedule(close, LAST_OUTPUT_MS, TimeUnit.MILLISECONDS);
                whenClosed(() -> timeout.cancel(false));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context, cause);
        }
    }
}
