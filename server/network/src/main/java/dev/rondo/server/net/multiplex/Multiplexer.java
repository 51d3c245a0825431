package dev.rondo.server.net.multiplex;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import io.netty.util.concurrent.Future;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries many {@linkplain StreamChannel streams} on one link. Only the node that has called opens streams.
 *
 * <ul>
 *   <li>It always reads from the link. A stream that is not read runs out of credit, and delays no other one.
 *   <li>While the link is full, the streams that have something to send take turns.
 *   <li>When the link closes, all its streams close. It closes too if nothing arrives for about 10 s.
 * </ul>
 *
 * <p>Confined to the event loop of the link, like all its streams.
 */
public final class Multiplexer {
    private static final Logger log = LoggerFactory.getLogger(Multiplexer.class);

    static final long PING_MS = 1000;
    /** Counted in pings, so that a pause of this process does not count. */
    static final int MAX_SILENT_PINGS = 10;

    private final Channel link;
    private final @Nullable Consumer<StreamChannel> acceptor; // null at the caller
    private final FrameWriter writer;
    private final LongObjectMap<StreamChannel> streams = new LongObjectHashMap<>();
    private final Deque<StreamChannel> awaitingRoom = new ArrayDeque<>();
    private final List<StreamChannel> haveRead = new ArrayList<>();
    private final Future<?> pings;
    private long lastStream;
    private int silentPings;
    private @Nullable Runnable whenIdle;
    private boolean isFinished;

    private Multiplexer(Channel link, @Nullable Consumer<StreamChannel> acceptor) {
        this.link = link;
        this.acceptor = acceptor;
        this.writer = new FrameWriter(link);
        this.pings = link.eventLoop().scheduleWithFixedDelay(this::ping, PING_MS, PING_MS, TimeUnit.MILLISECONDS);
        link.pipeline().addLast(new FrameReader());
    }

    /** Takes over an active link at the node that has called. */
    public static Multiplexer ofCaller(Channel link) {
        return new Multiplexer(link, null);
    }

    /** Takes over an active link at the called node. {@code acceptor} gets each new stream before its first input. */
    public static Multiplexer ofCallee(Channel link, Consumer<StreamChannel> acceptor) {
        return new Multiplexer(link, acceptor);
    }

    /** Opens a stream, which can be used at once. The link must be active. */
    public StreamChannel open() {
        StreamChannel stream = add(lastStream + 1);
        send(FrameType.OPEN, lastStream, 0);
        return stream;
    }

    private StreamChannel add(long number) {
        lastStream = number;
        StreamChannel stream = new StreamChannel(this, link, number);
        streams.put(number, stream);
        link.eventLoop().register(stream);
        return stream;
    }

    /** Runs an action as soon as no stream is left, and all frames are written. The action must close the link. */
    public void finish(Runnable action) {
        whenIdle = action;
        finishIfIdle();
    }

    private void finishIfIdle() {
        if (whenIdle != null && streams.isEmpty() && !isFinished) {
            isFinished = true;
            writer.flush();
            whenIdle.run();
        }
    }

    private void ping() {
        if (++silentPings > MAX_SILENT_PINGS) {
            log.debug("The link {} is silent", link);
            link.close();
        } else {
            send(FrameType.PING, 0, 0);
        }
    }

    // ---- for streams ----

    private boolean isOpen() {
        return !isFinished && link.isActive();
    }

    void send(FrameType type, long stream, int size) {
        if (isOpen()) {
            writer.add(type, stream, size);
        }
    }

    /** Whether {@link #sendData} may be called. */
    boolean hasRoom() {
        return isOpen() && link.isWritable();
    }

    void sendData(long stream, ByteBuf data, int size) {
        writer.addData(stream, data, size);
    }

    /** Calls {@link StreamChannel#takeTurn} when the link has room, after the streams that wait already. */
    void awaitRoom(StreamChannel stream) {
        awaitingRoom.add(stream);
    }

    private void giveTurns() {
        while (hasRoom() && !awaitingRoom.isEmpty()) {
            awaitingRoom.remove().takeTurn();
        }
    }

    /** Calls {@link StreamChannel#completeRead} at the end of the present read. */
    void awaitEndOfRead(StreamChannel stream) {
        haveRead.add(stream);
    }

    void closed(long stream) {
        streams.remove(stream);
        finishIfIdle();
    }

    // ---- reading ----

    private void received(FrameType type, long number, int size, ByteBuf body) throws ProtocolException {
        switch (type) {
            case OPEN -> accept(number);
            case DATA, CREDIT, MARK, END, CLOSE, PING -> {
                StreamChannel stream = streams.get(number);
                if (stream != null) {
                    stream.received(type, size, body);
                }
            }
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private void accept(long number) throws ProtocolException {
        if (acceptor == null || number <= lastStream) {
            throw new ProtocolException("the stream " + number + " can't be opened");
        }
        if (!isFinished) {
            acceptor.accept(add(number));
        }
    }

    private final class FrameReader extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws ProtocolException {
            silentPings = 0;
            while (in.readableBytes() >= FrameType.HEADER_BYTES) {
                int at = in.readerIndex();
                FrameType type = FrameType.of(in.getUnsignedByte(at));
                int size = in.getInt(at + 1 + Long.BYTES);
                int bodyBytes = type == FrameType.DATA ? size : 0;
                if (size < 0 || bodyBytes > FrameType.MAX_DATA_BYTES) {
                    throw new ProtocolException("a frame can't have the size " + size);
                }
                if (in.readableBytes() < FrameType.HEADER_BYTES + bodyBytes) {
                    return;
                }
                long number = in.getLong(at + 1);
                received(
                        type, number, size, in.skipBytes(FrameType.HEADER_BYTES).readSlice(bodyBytes));
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) throws Exception {
            haveRead.forEach(StreamChannel::completeRead);
            haveRead.clear();
            super.channelReadComplete(context);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (link.isWritable()) { // deferred, since this call may come from a flush
                context.executor().execute(Multiplexer.this::giveTurns);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) throws Exception {
            super.channelInactive(context);
            pings.cancel(false);
            awaitingRoom.clear();
            List.copyOf(streams.values()).forEach(StreamChannel::closedByPeer);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Handlers.fail(context, cause);
        }
    }
}
