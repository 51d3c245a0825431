package dev.rondo.server.net;

import dev.rondo.server.resp.BufferReservation;
import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.ReplyScanner;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another server on the event loop of a client's {@link Connection}. Requests are pipelined. Replies
 * are passed on as bytes, in order.
 *
 * <p>Requests leave in groups, which cost both sides far fewer system calls. This is Nagle's algorithm, with one more
 * group so that the server never runs dry:
 *
 * <ul>
 *   <li>A full group leaves at once. So the server works on it while this loop reads from further clients.
 *   <li>A smaller group waits for replies while two other groups are under way. The server could not begin with it
 *       earlier anyway.
 *   <li>Otherwise requests leave at the end of the loop's round.
 * </ul>
 *
 * <p>Confined to its event loop.
 */
public final class Upstream extends ChannelInboundHandlerAdapter {
    /** Receives what happens to the connection, on its event loop. */
    public interface Events {
        /** Called when requests can be sent. */
        void connected();

        /** Called for each complete reply. The array is reused after the call. */
        void replied(byte[] bytes, int from, int to);

        /**
         * Called instead of {@link #replied} as soon as a reply is known to be larger than the maximum. The reply is
         * skipped, unless this call closes the connection.
         */
        void replyIsTooLarge();

        /**
         * Called once, when the connection has ended, or could not be established.
         *
         * @param unsent the number of requests that have surely not left: the last ones
         */
        void closed(String reason, long unsent);
    }

    private static final int SPILL_BYTES = 64 * 1024;
    /** Measured with the gateway: smaller groups cost too many system calls, and larger ones leave cores idle. */
    static final int GROUP_REQUESTS = 128;

    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);
    private static final byte[] NOTHING = {};

    private final IntFunction<byte[]> scratch;
    private final EventLoop loop;
    private final Events events;
    private final ReplyWriter requests = ReplyWriter.referring(1024);
    private final BufferReservation reservation; // for an incomplete reply
    private final HeldOutput held;
    private final ReplyScanner scanner = new ReplyScanner();
    private byte[] leftover = NOTHING;
    private int leftoverBytes;
    private boolean flushIsDue;
    private boolean isInSend;
    private boolean awaitsEndOfRound;
    private long written; // requests
    private long answered;
    private long firstGroupEnd; // the number of requests up to the end of the older group that is under way
    private long secondGroupEnd;
    private boolean chunkUnderWay;
    private boolean closed;
    private @Nullable Channel channel;
    private int maxReplyBytes;
    private boolean isSkipping; // the rest of a reply that is too large

    /** {@code scratch} returns an array of at least a given size, which is used only during a read. */
    Upstream(
            IntFunction<byte[]> scratch,
            EventLoop loop,
            SharedBytes shared,
            BufferReservation reservation,
            Events events) {
        this.scratch = scratch;
        this.loop = loop;
        this.held = new HeldOutput(shared);
        this.reservation = reservation;
        this.events = events;
    }

    /** Begins to connect to a server. {@code near} is any client of the event loop that shall own the connection. */
    public static Upstream open(Connection near, ChannelOpener server, int maxReplyBytes, Events events) {
        return near.newUpstream(events).open(server, maxReplyBytes);
    }

    /** Begins to connect to a server without being near a client. */
    public static Upstream open(EventLoop loop, ChannelOpener server, int maxReplyBytes, Events events) {
        return new Upstream(byte[]::new, loop, new SharedBytes(), new BufferReservation(null), events)
                .open(server, maxReplyBytes);
    }

    private Upstream open(ChannelOpener server, int newMaxReplyBytes) {
        maxReplyBytes = newMaxReplyBytes;
        loop.execute(
                () -> { // no event is reported during this call
                    Future<Channel> opening = server.open(loop);
                    opening.addListener(done -> opened(opening));
                });
        return this;
    }

    private void opened(Future<Channel> opening) {
        Channel open = opening.getNow();
        if (open == null) {
            end(String.valueOf(opening.cause().getMessage()));
        } else if (closed) {
            open.close();
        } else {
            channel = open;
            open.config().setWriteBufferWaterMark(WATER_MARK);
            open.pipeline().addLast(this);
            events.connected();
        }
    }

    // ---- requests ----

    /** Sends a request soon. The arguments must not change. No event is reported during this call. */
    public void send(byte[]... arguments) {
        requests.bulks(arguments);
        written++;
        if (!flushIsDue) {
            flushIsDue = true;
            flushSoon();
        } else if (isGroupFull()) {
            isInSend = true;
            try {
                flush();
            } finally {
                isInSend = false;
            }
        }
    }

    /** Puts encoded bytes before the next request, which must follow at once. The server must not answer them. */
    public void prefix(byte[] header) {
        requests.raw(header);
    }

    /** Whether the server takes requests fast enough. Otherwise no more should be sent for now. */
    public boolean isWritable() {
        return !closed
                && channel != null
                && channel.isActive()
                && channel.isWritable()
                && requests.size() < WATER_MARK.high();
    }

    private void flushSoon() {
        if (flushIsDue && !awaitsEndOfRound) {
            awaitsEndOfRound = true;
            loop.execute(this::endRound);
        }
    }

    private void endRound() {
        awaitsEndOfRound = false;
        flush();
    }

    private boolean isGroupFull() {
        return written - secondGroupEnd >= GROUP_REQUESTS || requests.size() >= SPILL_BYTES;
    }

    private void flush() {
        Channel open = channel;
        boolean mustWait = answered < firstGroupEnd && !isGroupFull(); // for the next replies
        if (closed || open == null || !flushIsDue || mustWait) {
            return;
        }
        flushIsDue = false;
        firstGroupEnd = secondGroupEnd;
        secondGroupEnd = written;
        if (requests.size() <= SPILL_BYTES && !requests.hasReferences() && held.isEmpty()) {
            ByteBuf out = open.alloc().ioBuffer(requests.size());
            out.writeBytes(requests.array(), 0, requests.size());
            open.writeAndFlush(out, open.voidPromise());
        } else {
            requests.pieces().forEach(held::add);
            sendHeld(open);
        }
        requests.reset();
    }

    /** Sends what did not fit into one buffer, chunk by chunk, so that it takes little direct memory. */
    private void sendHeld(Channel open) {
        while (!chunkUnderWay) {
            ByteBuf chunk = held.next(open.alloc()::ioBuffer);
            if (chunk == null) {
                break;
            }
            ChannelFuture sent = open.writeAndFlush(chunk);
            if (!sent.isDone()) {
                chunkUnderWay = true;
                sent.addListener(done -> {
                    chunkUnderWay = false;
                    sendHeld(open);
                });
            }
        }
        held.limit(open);
    }

    /**
     * Tells the server that no further request comes. It still sends the replies that it has, and then closes the
     * connection. If requests have not left yet, the connection ends at once.
     */
    public void shutdownOutput(String reason) {
        if (flushIsDue || !held.isEmpty() || !(channel instanceof DuplexChannel open)) {
            end(reason);
        } else {
            open.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> open.shutdownOutput());
        }
    }

    // ---- replies ----

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws ProtocolException {
        ByteBuf bytes = (ByteBuf) message;
        int received = bytes.readableBytes();
        int limit = leftoverBytes + received;
        boolean isScratch = leftoverBytes == 0;
        byte[] input = leftover;
        if (isScratch) {
            input = scratch.apply(received);
        } else if (input.length < limit) {
            input = Arrays.copyOf(input, roomFor(input[0], limit));
        }
        bytes.readBytes(input, leftoverBytes, received);
        bytes.release();
        int from = passOn(input, limit);
        if (from > 0) {
            flushSoon();
        }
        scanner.moveBy(-from);
        leftoverBytes = limit - from;
        leftover =
                leftoverBytes == 0 ? NOTHING : isScratch || from > 0 ? Arrays.copyOfRange(input, from, limit) : input;
    }

    /** Passes on the complete replies in {@code input[0..limit)}. Returns the index of the first byte to keep. */
    private int passOn(byte[] input, int limit) throws ProtocolException {
        int from = 0;
        while (from < limit && !closed && scanner.isComplete(input, limit)) {
            if (isSkipping) {
                isSkipping = false;
            } else {
                answered++;
                reservation.resize(0); // the receiver counts the reply from now on
                events.replied(input, from, scanner.position());
            }
            from = scanner.position();
        }
        int restBytes = Math.max(limit, scanner.position()) - from;
        if (!isSkipping && !closed && (restBytes > maxReplyBytes || !reservation.resize(restBytes))) {
            reservation.resize(0);
            isSkipping = true;
            answered++;
            events.replyIsTooLarge();
        }
        return isSkipping ? Math.min(limit, scanner.position()) : from;
    }

    /**
     * The size of the array for an incomplete reply: twice as much as has arrived. A bulk string needs no more than its
     * size. For other types, that size is not known yet.
     */
    private int roomFor(byte type, int limit) {
        long doubled = Math.min(2L * limit, Integer.MAX_VALUE - 16);
        long wanted = type == '$' ? Math.min(doubled, scanner.position()) : doubled;
        return (int) Math.max(limit, wanted);
    }

    // ---- the end ----

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end("the connection was closed");
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            Throwable cause = handshake.cause();
            end("the TLS handshake has failed: "
                    + (cause instanceof NotSslRecordException
                            ? "the server does not use TLS"
                            : TlsAcceptor.reason(cause)));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(String.valueOf(cause.getMessage()));
    }

    /** Closes the connection. {@link Events#closed} follows at once, unless it has been called before. */
    public void close(String reason) {
        end(reason);
    }

    private void end(String reason) {
        if (isInSend) { // a write has failed, and the caller of send has not counted its request yet
            loop.execute(() -> end(reason));
        } else if (!closed) {
            closed = true;
            held.clear();
            reservation.resize(0);
            if (channel != null) {
                channel.close();
            }
            events.closed(reason, written - secondGroupEnd);
        }
    }
}
