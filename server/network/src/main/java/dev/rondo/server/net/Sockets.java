package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Waits;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * The event loops and TCP sockets of a node, as channels of Netty. The simulator replaces them, and keeps all handlers.
 * Thread-safe.
 */
public interface Sockets {

    /** The most connections that a loop accepts in one round. */
    int MAX_ACCEPTS = 128;

    /** Those of the operating system. Only the entry points of the program may ask for them. */
    static Sockets system() {
        return SystemSockets.INSTANCE;
    }

    /** The runtime that the event loops belong to. */
    NodeRuntime runtime();

    /**
     * Creates event loops.
     *
     * @param wrapper may put something around the part of each loop that waits for sockets
     */
    EventLoopGroup newLoops(ThreadOptions threads, int count, UnaryOperator<IoHandler> wrapper);

    default EventLoopGroup newLoops(String name, int count) {
        return newLoops(ThreadOptions.named(name), count, UnaryOperator.identity());
    }

    ByteBufAllocator allocator();

    /** Prepares a connection to another machine. */
    Bootstrap newClient(EventLoop loop);

    /** Prepares for {@link #bind}. */
    default ServerBootstrap newServer(EventLoopGroup loops) {
        return new ServerBootstrap()
                .group(loops)
                .childOption(ChannelOption.ALLOCATOR, allocator())
                // With epoll, Netty would accept one connection in each round of a loop, however long the rounds are.
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator()
                                .respectMaybeMoreData(false)
                                .maxMessagesPerRead(MAX_ACCEPTS));
    }

    /** Listens on an address. As in Redis, and unlike Java's default, a wildcard covers only its own version of IP. */
    ChannelFuture bind(ServerBootstrap bootstrap, InetSocketAddress local);

    /** Like {@link #bind}, and waits for the result. */
    default Channel listen(ServerBootstrap bootstrap, String address, int port) throws IOException {
        ChannelFuture bound = bind(bootstrap, new InetSocketAddress(address, port));
        runtime().awaitUninterruptibly(bound::await, Waits.FOREVER);
        if (bound.cause() instanceof RuntimeException unchecked) {
            throw unchecked;
        } else if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + ":" + port + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    /** Those of the addresses that need sockets of their own. */
    List<String> separate(List<String> addresses);

    /**
     * Checks that a server could listen on the address. The check itself does not listen: a client that waits for the
     * server would connect, and then get a reset.
     *
     * @throws IOException if the port is taken, or if this machine does not have the address
     */
    void probe(InetSocketAddress address) throws IOException;

    /** The name of the event mechanism, for INFO. */
    String multiplexer();

    /** Closes all channels of the loops, and waits for at most the timeout until the loops have ended. */
    default void stop(EventLoopGroup loops, long timeoutNs) {
        runtime()
                .awaitUninterruptibly(
                        loops.shutdownGracefully(0, Math.max(0, timeoutNs), TimeUnit.NANOSECONDS)::await, timeoutNs);
    }
}
