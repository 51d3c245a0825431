package dev.rondo.server.net;

import dev.rondo.server.net.multiplex.Handlers;
import dev.rondo.server.net.multiplex.StreamChannel;
import dev.rondo.server.resp.BufferReservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Has the socket of a client that no {@link Connection} of this node serves. It either waits, or copies bytes between
 * the client and a stream to another node, without looking at them.
 *
 * <ul>
 *   <li>It reads from one side only while the other side takes bytes. So it holds little memory, and the other node
 *       notices a slow client.
 *   <li>The end of the client's input goes on to the stream.
 *   <li>If the other node {@linkplain InputEcho hands the client back}, the pipe waits again.
 *   <li>If the stream closes, the client gets all that has arrived, and then its connection closes.
 * </ul>
 *
 * <p>Confined to the event loop of the client. Any thread may call {@link #drain} and {@link #whenClosed}.
 */
public final class ClientPipe {
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(32 * 1024, 64 * 1024);

    private final Channel client;
    private final Listener listener;
    private final BufferReservation reservation; // for input that was read before, or handed back
    private final Deque<ByteBuf> unsent = new ArrayDeque<>(1); // on the heap
    private final ChannelFutureListener whenSocketCloses = closed -> end();
    private Runnable whenEnded = () -> {};
    private boolean hasInputEnded; // further input is dropped
    private @Nullable StreamSide relay; // null while the pipe waits

    ClientPipe(Channel client, Listener listener) {
        this.client = client;
        this.listener = listener;
        this.reservation = listener.newReservation(client);
    }

    /** Makes the pipe known to the listener, until it ends. */
    void register() {
        listener.opened(this);
        client.closeFuture().addListener(whenSocketCloses);
    }

    /** Begins to wait, with the input that was read before. {@code isAll} says that no further input follows. */
    void start(List<byte[]> earlier, boolean isAll) {
        earlier.stream().filter(bytes -> bytes.length > 0).forEach(bytes -> unsent.add(Unpooled.wrappedBuffer(bytes)));
        hasInputEnded = isAll;
        client.config().setWriteBufferWaterMark(WATER_MARK);
        client.pipeline().addLast(new ClientSide());
        reservation.resize(unsent.stream().mapToLong(ByteBuf::readableBytes).sum()); // without room, it is there anyway
        send();
    }

    /** Whether the client has closed its side, or this node takes no more input from it. */
    public boolean hasInputEnded() {
        return hasInputEnded;
    }

    public boolean isOpen() {
        return client.isActive();
    }

    /** Sets an action for the end of the pipe: when the socket has closed, or after {@link #serveHere}. */
    public void whenEnded(Runnable action) {
        whenEnded = action;
    }

    private void end() {
        listener.closed(this);
        dropInput();
        if (relay != null) {
            relay.stream.close();
        }
        whenEnded.run();
    }

    // ---- the ways out of the wait ----

    /**
     * Opens a stream, and begins to copy.
     *
     * @param link an open link of the client's event loop
     * @param whenHandedBack gets the note of the other node; the pipe waits again then
     */
    public void relay(RelayLink link, byte[] header, Consumer<byte[]> whenHandedBack) {
        StreamChannel stream = link.open(header);
        relay = new StreamSide(stream, whenHandedBack);
        stream.config().setWriteBufferWaterMark(WATER_MARK);
        stream.pipeline().addLast(relay);
        send();
    }

    /** Gives the client to a new connection of the main port. No request runs during this call. */
    public Connection serveHere() {
        List<byte[]> input = unsent.stream().map(ByteBufUtil::getBytes).toList();
        client.pipeline().remove(ClientSide.class);
        client.closeFuture().removeListener(whenSocketCloses);
        Connection connection = listener.acceptAgain(client);
        connection.preload(input, hasInputEnded);
        end(); // last, so that a stop finds either the pipe or the connection
        return connection;
    }

    /** Closes the socket when the client has taken its replies. */
    public void close() {
        dropInput();
        if (client.isActive()) {
            updateReading();
            client.pipeline().addFirst(new LingeringClose(listener::isFinishing));
            client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            Runnable close = client::close;
            Future<?> timeout = client.eventLoop().schedule(close, Handoff.LAST_REPLIES_MS, TimeUnit.MILLISECONDS);
            whenClosed(() -> timeout.cancel(false));
        }
    }

    // ---- copying ----

    /** Writes input as far as the stream takes it. */
    private void send() {
        StreamSide side = relay;
        if (side != null && !side.takesBack && side.stream.isActive()) {
            while (!unsent.isEmpty() && side.stream.isWritable()) {
                ByteBuf first = unsent.element();
                side.stream.write(
                        first.readableBytes() > HeldOutput.CHUNK_BYTES
                                ? first.readRetainedSlice(HeldOutput.CHUNK_BYTES)
                                : unsent.remove(),
                        side.stream.voidPromise());
            }
            if (unsent.isEmpty()) {
                reservation.resize(0);
                if (hasInputEnded) {
                    side.sendEnd();
                }
            }
            side.stream.flush();
        }
        updateReading();
    }

    private void updateReading() {
        StreamSide side = relay;
        client.config().setAutoRead(hasInputEnded || unsent.isEmpty() && (side == null || side.stream.isWritable()));
        if (side != null) {
            side.stream.config().setAutoRead(client.isWritable() || side.takesBack);
        }
    }

    private void dropInput() {
        hasInputEnded = true;
        unsent.clear();
        reservation.resize(0);
    }

    /** Takes no further input. The pipe closes when the rest is answered. */
    void drain() {
        client.eventLoop().execute(() -> {
            if (!hasInputEnded) {
                hasInputEnded = true;
                send();
            }
        });
    }

    /** Runs an action on the event loop when the client's socket has closed. */
    void whenClosed(Runnable action) {
        client.closeFuture().addListener(closed -> action.run());
    }

    private final class ClientSide extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (hasInputEnded) {
                ReferenceCountUtil.release(bytes);
            } else {
                unsent.add(Handlers.toHeap((ByteBuf) bytes));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            send();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            updateReading();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
                hasInputEnded = true;
                send();
            } else if (event instanceof ChannelOutputShutdownEvent) {
                context.close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            dropInput(); // later bytes must never follow a gap
            Handlers.fail(context, cause);
        }
    }

    private final class StreamSide extends ChannelInboundHandlerAdapter {
        final StreamChannel stream;
        private final Consumer<byte[]> whenHandedBack;
        private final Deque<ByteBuf> returned = new ArrayDeque<>(0);
        boolean takesBack; // the stream returns the input that has not run
        private boolean isEndSent;
        private long returnedBytes;
        private byte[] note = {};

        StreamSide(StreamChannel stream, Consumer<byte[]> whenHandedBack) {
            this.stream = stream;
            this.whenHandedBack = whenHandedBack;
        }

        void sendEnd() {
            if (!isEndSent) {
                isEndSent = true;
                stream.writeAndFlush(StreamChannel.Signal.END);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
            ByteBuf bytes = (ByteBuf) message;
            if (takesBack) {
                returnedBytes += bytes.readableBytes();
                returned.add(Handlers.toHeap(bytes));
                if (returnedBytes > Handoff.MAX_BYTES || !reservation.resize(returnedBytes)) {
                    throw new IOException("there is no room for " + returnedBytes + " bytes of requests");
                }
                return;
            }
            try {
                client.write(client.alloc().ioBuffer(bytes.readableBytes()).writeBytes(bytes), client.voidPromise());
            } finally {
                bytes.release();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            client.flush();
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (stream.isWritable()) { // deferred, since this call may come from a flush
                context.executor().execute(() -> {
                    if (relay == this) {
                        send();
                    }
                });
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event == StreamChannel.Signal.MARK) {
                takesBack = true;
                stream.pipeline().addFirst(new Preamble(listener.newReservation(client), bytes -> note = bytes));
                sendEnd();
                updateReading();
            } else if (event instanceof ChannelInputShutdownEvent && takesBack) {
                returned.descendingIterator().forEachRemaining(unsent::addFirst);
                relay = null;
                stream.close();
                updateReading();
                handedBack();
            }
        }

        private void handedBack() {
            try {
                whenHandedBack.accept(note);
            } catch (RuntimeException | Error e) {
                client.close();
                throw e;
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (relay == this) {
                close();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Handlers.fail(context, cause);
        }
    }
}
