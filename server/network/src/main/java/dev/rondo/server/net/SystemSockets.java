package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.function.UnaryOperator;

/** The sockets of the operating system: with epoll where the platform has it, and with NIO elsewhere. */
final class SystemSockets implements Sockets {

    static final SystemSockets INSTANCE = new SystemSockets();

    // the level and the number of a socket option of Linux
    private static final int IPPROTO_IPV6 = 41;
    private static final int IPV6_V6ONLY = 26;

    private SystemSockets() {}

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.system();
    }

    @Override
    public EventLoopGroup newLoops(ThreadOptions threads, int count, UnaryOperator<IoHandler> wrapper) {
        IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory(threads.name(), threads.isDaemon()),
                loop -> wrapper.apply(io.newHandler(loop)));
    }

    @Override
    public ByteBufAllocator allocator() {
        return PooledByteBufAllocator.DEFAULT;
    }

    @Override
    public Bootstrap newClient(EventLoop loop) {
        Bootstrap bootstrap = new Bootstrap().group(loop).option(ChannelOption.ALLOCATOR, allocator());
        if (!Epoll.isAvailable()) {
            return bootstrap.channel(NioSocketChannel.class);
        }
        // Without the option, many short connections from a given address use up the ports for all destinations.
        return bootstrap.channel(EpollSocketChannel.class).option(EpollChannelOption.IP_BIND_ADDRESS_NO_PORT, true);
    }

    @Override
    public ChannelFuture bind(ServerBootstrap bootstrap, InetSocketAddress local) {
        boolean isIpv6 = local.getAddress() instanceof Inet6Address;
        SocketProtocolFamily family = isIpv6 ? SocketProtocolFamily.INET6 : SocketProtocolFamily.INET;
        ChannelFactory<ServerChannel> sockets = () -> Epoll.isAvailable()
                ? new EpollServerSocketChannel(family)
                : new NioServerSocketChannel(SelectorProvider.provider(), family);
        ServerBootstrap own = bootstrap.clone().channelFactory(sockets);
        if (isIpv6 && Epoll.isAvailable()) {
            own.option(new IntegerUnixChannelOption("IPV6_V6ONLY", IPPROTO_IPV6, IPV6_V6ONLY), 1);
        }
        return own.bind(local);
    }

    /** Without epoll, Java can't keep the socket of {@code ::} from taking all IPv4 addresses too. */
    @Override
    public List<String> separate(List<String> addresses) {
        return !Epoll.isAvailable() && addresses.contains("::") ? List.of("::") : addresses;
    }

    @Override
    public void probe(InetSocketAddress address) throws IOException {
        // Java's default socket would take 0.0.0.0 for all IPv6 addresses too.
        try (Socket probe = address.getAddress() instanceof Inet4Address
                ? SocketChannel.open(StandardProtocolFamily.INET).socket()
                : new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        }
    }

    @Override
    public String multiplexer() {
        return Epoll.isAvailable() ? "epoll" : "nio";
    }
}
