package dev.rondo.server.net.multiplex;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.ProtocolException;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * One stream of a {@link Multiplexer}. It behaves like a socket, with its window in place of the kernel's buffers.
 * It takes buffers and {@link Signal}s, and they arrive in order.
 *
 * <p>A buffer that was read is a slice of the link's input. A handler must copy what it keeps.
 *
 * <p>Confined to the event loop of its link, like any channel.
 */
public final class StreamChannel extends AbstractChannel {
    /** A side may send so many bytes that the other side has not consumed yet. */
    static final int WINDOW_BYTES = 128 * 1024;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    /** The receiver of a signal first gets all earlier bytes, also if it does not read at present. */
    public enum Signal {
        /** Says that the following bytes have another meaning. It arrives as a user event. */
        MARK,
        /** Says that no more bytes follow. It arrives as a {@link ChannelInputShutdownEvent}. */
        END
    }

    private final Multiplexer multiplexer;
    private final long number;
    private final ChannelConfig config = new DefaultChannelConfig(this);
    private volatile boolean isOpen = true;
    private boolean isClosedByPeer;

    private int credit = WINDOW_BYTES;
    private boolean awaitsRoom;

    private @Nullable ByteBuf unread; // on the heap
    private volatile int unreadBytes;
    private int uncreditedBytes; // consumed, but the sender does not know that yet
    private boolean isReadIncomplete;

    StreamChannel(Multiplexer multiplexer, Channel link, long number) {
        super(link, new StreamId(link.id(), number));
        this.multiplexer = multiplexer;
        this.number = number;
        config.setAllocator(link.alloc());
    }

    /** The bytes that have arrived while nobody was reading. Any thread may call it. */
    public int unreadBytes() {
        return unreadBytes;
    }

    // ---- reading ----

    void received(FrameType type, int size, ByteBuf body) throws ProtocolException {
        switch (type) {
            case DATA -> receivedData(body);
            case CREDIT -> receivedCredit(size);
            case MARK -> signal(Signal.MARK);
            case END -> signal(ChannelInputShutdownEvent.INSTANCE);
            case CLOSE -> closedByPeer();
            case OPEN, PING -> throw new ProtocolException(type + " is not meant for a stream");
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private void receivedData(ByteBuf data) throws ProtocolException {
        if (data.readableBytes() > WINDOW_BYTES - uncreditedBytes - unreadBytes) {
            throw new ProtocolException("a stream has sent more than its window");
        }
        if (unread == null && config.isAutoRead()) {
            if (!isReadIncomplete) {
                multiplexer.awaitEndOfRead(this);
            }
            deliver(data.retain());
        } else {
            unread = (unread == null ? Unpooled.buffer(data.readableBytes()) : unread).writeBytes(data);
            unreadBytes = unread.readableBytes();
        }
    }

    private void deliver(ByteBuf data) {
        uncreditedBytes += data.readableBytes();
        if (uncreditedBytes >= WINDOW_BYTES / 4) {
            multiplexer.send(FrameType.CREDIT, number, uncreditedBytes);
            uncreditedBytes = 0;
        }
        isReadIncomplete = true;
        pipeline().fireChannelRead(data);
    }

    private void deliverUnread() {
        ByteBuf data = unread;
        if (data != null) {
            unread = null;
            unreadBytes = 0;
            deliver(data);
        }
        completeRead();
    }

    void completeRead() {
        if (isReadIncomplete) {
            isReadIncomplete = false;
            if (isOpen) {
                pipeline().fireChannelReadComplete();
            }
        }
    }

    @Override
    protected void doBeginRead() {
        if (unread != null) { // deferred, since the caller may be in the middle of a read
            eventLoop().execute(() -> {
                if (config.isAutoRead()) {
                    deliverUnread();
                }
            });
        }
    }

    private void signal(Object event) {
        deliverUnread();
        if (isOpen) {
            pipeline().fireUserEventTriggered(event);
        }
    }

    void closedByPeer() {
        isClosedByPeer = true;
        deliverUnread();
        unsafe().close(unsafe().voidPromise());
    }

    // ---- writing ----

    @Override
    protected void doWrite(ChannelOutboundBuffer queue) {
        for (Object next = queue.current(); next != null; next = queue.current()) {
            if (next instanceof Signal signal) {
                multiplexer.send(signal == Signal.MARK ? FrameType.MARK : FrameType.END, number, 0);
            } else if (!send((ByteBuf) next)) {
                return;
            }
            queue.remove();
        }
    }

    /** Returns whether all bytes have left. Otherwise {@link #takeTurn} or new credit goes on with the rest. */
    private boolean send(ByteBuf data) {
        while (data.isReadable() && credit > 0 && !awaitsRoom) {
            if (multiplexer.hasRoom()) {
                int size = Math.min(Math.min(data.readableBytes(), credit), FrameType.MAX_DATA_BYTES);
                credit -= size;
                multiplexer.sendData(number, data, size);
            } else {
                awaitsRoom = true;
                multiplexer.awaitRoom(this);
            }
        }
        return !data.isReadable();
    }

    private void receivedCredit(int bytes) throws ProtocolException {
        if (bytes > WINDOW_BYTES - credit) {
            throw new ProtocolException("a stream has more credit than its window");
        }
        credit += bytes;
        ((StreamUnsafe) unsafe()).resumeFlush();
    }

    void takeTurn() {
        awaitsRoom = false;
        ((StreamUnsafe) unsafe()).resumeFlush();
    }

    @Override
    protected void doClose() {
        isOpen = false;
        unread = null;
        unreadBytes = 0;
        if (!isClosedByPeer) {
            multiplexer.send(FrameType.CLOSE, number, 0);
        }
        multiplexer.closed(number);
    }

    // ---- what Netty asks of every channel ----

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    protected boolean isCompatible(EventLoop loop) {
        return loop == parent().eventLoop();
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return parent().remoteAddress();
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a stream has the addresses of its link");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new StreamUnsafe();
    }

    private final class StreamUnsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            promise.setFailure(new UnsupportedOperationException("a stream is connected from the start"));
        }

        void resumeFlush() {
            flush0();
        }
    }
}
