package dev.rondo.compat.simulation.network;

import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A TCP connection as a channel of Netty. It fires the same events as a channel with NIO. */
final class SimulatedSocketChannel extends AbstractChannel implements DuplexChannel, SimulatedEventLoop.Selectable {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);

    private final Network network;
    private final Host host;
    private final SocketOptions config = new SocketOptions(this);

    private @Nullable TcpSocket socket;
    private @Nullable ChannelPromise connecting;
    private boolean isConnected;
    private boolean isOpen = true;
    private boolean isReadRequested; // without auto-read
    private boolean isInputShut;
    private boolean isOutputShut;
    private boolean awaitsRoom;

    /** A channel that can connect. */
    SimulatedSocketChannel(Network network, Host host) {
        this(network, host, null, null);
    }

    SimulatedSocketChannel(Network network, Host host, @Nullable Channel parent, @Nullable TcpSocket accepted) {
        super(parent, new NumberedChannelId(network.nextChannelId()));
        this.network = network;
        this.host = host;
        this.socket = accepted;
        this.isConnected = accepted != null;
        if (accepted != null) {
            accepted.whenChanged(this::select);
        }
    }

    private void select() {
        if (isRegistered()) {
            ((SimulatedEventLoop) eventLoop()).select(this);
        }
    }

    @Override
    public void serve() {
        if (socket == null || !isOpen) {
            return;
        }
        if (connecting != null) {
            finishConnecting(socket, connecting);
        }
        if (awaitsRoom && (socket.room() > 0 || socket.state() == TcpSocket.State.RESET)) {
            awaitsRoom = false;
            ((SocketUnsafe) unsafe()).flushNow();
        }
        if (isReadable()) {
            read(socket);
        }
    }

    private void finishConnecting(TcpSocket tcp, ChannelPromise promise) {
        if (tcp.state() == TcpSocket.State.REFUSED) {
            promise.tryFailure(new ConnectException("Connection refused: " + tcp.remote));
        } else if (tcp.state() != TcpSocket.State.CONNECTING) {
            connecting = null;
            isConnected = true;
            promise.trySuccess();
            pipeline().fireChannelActive();
        }
    }

    // ---- input ----

    private boolean isReadable() {
        return socket != null
                && isActive()
                && !isInputShut
                && (config.isAutoRead() || isReadRequested)
                && (socket.hasInput() || socket.isAtEnd() || socket.state() == TcpSocket.State.RESET);
    }

    @SuppressWarnings("deprecation") // Netty has no other way to the sizes of reads
    private void read(TcpSocket tcp) {
        isReadRequested = false;
        if (!tcp.hasInput()) {
            endInput(tcp);
            return;
        }
        RecvByteBufAllocator.Handle sizes = unsafe().recvBufAllocHandle();
        sizes.reset(config);
        do {
            ByteBuf bytes = alloc().buffer(Math.min(sizes.guess(), tcp.inputBytes()));
            tcp.read(bytes.nioBuffer(0, bytes.capacity()));
            sizes.attemptedBytesRead(sizes.guess());
            sizes.lastBytesRead(bytes.capacity());
            sizes.incMessagesRead(1);
            pipeline().fireChannelRead(bytes.writerIndex(bytes.capacity()));
        } while (tcp.hasInput() && isRegistered() && sizes.continueReading());
        sizes.readComplete();
        pipeline().fireChannelReadComplete();
        if (isReadable()) {
            select();
        }
    }

    private void endInput(TcpSocket tcp) {
        isInputShut = true;
        pipeline().fireChannelReadComplete();
        if (!tcp.isAtEnd()) {
            pipeline().fireExceptionCaught(new SocketException("Connection reset"));
        }
        if (config.allowsHalfClosure && isOpen) {
            pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        isReadRequested = !config.isAutoRead();
        if (isReadable()) {
            select();
        }
    }

    // ---- output ----

    @Override
    protected void doWrite(ChannelOutboundBuffer output) throws IOException {
        TcpSocket tcp = requireNonNull(socket);
        for (ByteBuf next = (ByteBuf) output.current(); next != null; next = (ByteBuf) output.current()) {
            int length = Math.min(next.readableBytes(), tcp.room());
            if (next.isReadable()) {
                if (length == 0 && tcp.state() == TcpSocket.State.OPEN) {
                    awaitsRoom = true;
                    return;
                }
                byte[] bytes = new byte[length];
                next.getBytes(next.readerIndex(), bytes);
                tcp.write(bytes);
            }
            output.removeBytes(length);
        }
    }

    @Override
    protected void doShutdownOutput() {
        isOutputShut = true;
        requireNonNull(socket).shutdownOutput();
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((SocketUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        isInputShut = true;
        return promise.setSuccess();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        isInputShut = true;
        return shutdownOutput(promise);
    }

    // ---- life ----

    private final class SocketUnsafe extends AbstractUnsafe {

        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (!ensureOpen(promise)) {
                return;
            }
            InetSocketAddress to = (InetSocketAddress) remote;
            socket = TcpSocket.connect(network, host, to.getHostString(), to.getPort());
            socket.whenChanged(SimulatedSocketChannel.this::select);
            connecting = promise;
            Future<?> timeout = eventLoop()
                    .schedule(
                            () -> promise.tryFailure(new ConnectTimeoutException("connection timed out: " + remote)),
                            config.getConnectTimeoutMillis(),
                            TimeUnit.MILLISECONDS);
            promise.addListener(done -> {
                timeout.cancel(false);
                if (!done.isSuccess()) {
                    close(voidPromise());
                }
            });
        }

        @Override
        protected void flush0() {
            if (!awaitsRoom) {
                flushNow();
            }
        }

        void flushNow() {
            super.flush0();
        }
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        ((SimulatedEventLoop) eventLoop()).add(this);
        promise.setSuccess();
        select();
    }

    @Override
    protected void doDeregister() {
        ((SimulatedEventLoop) eventLoop()).remove(this);
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doClose() {
        isOpen = false;
        if (connecting != null) {
            connecting.tryFailure(new ClosedChannelException());
        }
        if (socket != null && config.resetsAtClose) {
            socket.abort();
        } else if (socket != null) {
            socket.close();
        }
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimulatedEventLoop;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return socket == null ? null : socket.local;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return socket == null ? null : socket.remote;
    }

    @Override
    public boolean isActive() {
        return isOpen && isConnected;
    }

    @Override
    public boolean isInputShutdown() {
        return isInputShut || !isActive();
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShut || !isActive();
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdown(newPromise());
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("only ports are bound");
    }
}
