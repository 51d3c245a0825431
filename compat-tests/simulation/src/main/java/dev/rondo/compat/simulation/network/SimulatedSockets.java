package dev.rondo.compat.simulation.network;

import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.server.net.Sockets;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.UnaryOperator;

/** The sockets and event loops of one process. */
public final class SimulatedSockets implements Sockets {

    /** A killed process releases no buffers, so they must be garbage that the JVM collects. */
    private static final class HeapAllocator extends AbstractByteBufAllocator {

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return newHeapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }

    private final Network network;
    private final Host host;
    private final SimulatedProcess process;
    private final ByteBufAllocator allocator = new HeapAllocator();

    public SimulatedSockets(Network network, Host host, SimulatedProcess process) {
        this.network = network;
        this.host = host;
        this.process = process;
    }

    @Override
    public Bootstrap newClient(EventLoop loop) {
        ChannelFactory<Channel> channels = () -> new SimulatedSocketChannel(network, host);
        return new Bootstrap()
                .group(loop)
                .channelFactory(channels)
                .disableResolver()
                .option(ChannelOption.ALLOCATOR, allocator);
    }

    @Override
    public ChannelFuture bind(ServerBootstrap bootstrap, InetSocketAddress local) {
        ChannelFactory<ServerChannel> channels = () -> new SimulatedServerChannel(network, host);
        return bootstrap.clone().channelFactory(channels).bind(local);
    }

    @Override
    public void probe(InetSocketAddress address) throws IOException {
        host.requireFree(address);
    }

    @Override
    public NodeRuntime runtime() {
        return process;
    }

    @Override
    public EventLoopGroup newLoops(ThreadOptions threads, int count, UnaryOperator<IoHandler> wrapper) {
        return new SimulatedEventLoopGroup(process, threads.name(), count);
    }

    @Override
    public ByteBufAllocator allocator() {
        return allocator;
    }

    @Override
    public List<String> separate(List<String> addresses) {
        return addresses;
    }

    @Override
    public String multiplexer() {
        return "simulated";
    }
}
