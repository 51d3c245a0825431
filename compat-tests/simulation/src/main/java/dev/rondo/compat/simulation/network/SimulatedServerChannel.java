package dev.rondo.compat.simulation.network;

import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** An open port as a channel of Netty. */
final class SimulatedServerChannel extends AbstractChannel implements ServerChannel, SimulatedEventLoop.Selectable {

    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final Network network;
    private final Host host;
    private final SocketOptions config = new SocketOptions(this);
    private @Nullable ListeningSocket socket;
    private @Nullable InetSocketAddress local;
    private boolean isOpen = true;

    SimulatedServerChannel(Network network, Host host) {
        super(null, new NumberedChannelId(network.nextChannelId()));
        this.network = network;
        this.host = host;
    }

    private SimulatedEventLoop loop() {
        return (SimulatedEventLoop) eventLoop();
    }

    @Override
    public void serve() {
        if (socket != null && config.isAutoRead()) {
            for (TcpSocket each = socket.accept(); each != null; each = socket.accept()) {
                pipeline().fireChannelRead(new SimulatedSocketChannel(network, host, this, each));
            }
            pipeline().fireChannelReadComplete();
        }
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        loop().add(this);
        promise.setSuccess();
    }

    @Override
    protected void doDeregister() {
        loop().remove(this);
    }

    @Override
    protected void doBind(SocketAddress address) throws IOException {
        local = (InetSocketAddress) address;
        socket = new ListeningSocket(host, local, () -> loop().select(this));
    }

    @Override
    protected void doBeginRead() {
        if (socket != null && socket.hasBacklog()) {
            loop().select(this);
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        if (socket != null) {
            socket.close();
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer output) {
        throw new UnsupportedOperationException("a port has no output");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress from, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException("a port connects to nobody"));
            }
        };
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
    protected @Nullable SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return null;
    }

    @Override
    public boolean isActive() {
        return isOpen && socket != null;
    }
}
