package dev.rondo.server.net;

import dev.rondo.server.net.tls.ClientTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Where and how to connect to the client port of a server.
 *
 * @param port 0 if the server has no port of the kind that is needed
 * @param tls null for a connection without TLS
 */
public record Endpoint(String host, int port, @Nullable ClientTls tls) implements ChannelOpener {
    private static final int CONNECT_TIMEOUT_MS = 1000;

    @Override
    public Future<Channel> open(EventLoop loop) {
        if (port == 0) {
            return loop.newFailedFuture(new IOException(
                    tls == null ? "it has no port without TLS; see tls-cluster" : "it has no tls-port"));
        }
        Promise<Channel> result = loop.newPromise();
        // The look-up of a name can take long, so no event loop may do it.
        CompletableFuture.supplyAsync(() -> new InetSocketAddress(host, port))
                .whenCompleteAsync(
                        (address, failure) -> {
                            if (failure != null || address.isUnresolved()) {
                                result.setFailure(failure != null ? failure : new IOException("unknown host"));
                            } else {
                                connect(address, loop, result);
                            }
                        },
                        loop);
        return result;
    }

    private void connect(InetSocketAddress address, EventLoop loop, Promise<Channel> result) {
        ChannelFuture opening = Sockets.system()
                .newClient(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast(tls.newHandler(channel.alloc(), host, port));
                        }
                    }
                })
                .connect(address);
        opening.addListener(done -> {
            if (done.isSuccess()) {
                result.setSuccess(opening.channel());
            } else {
                result.setFailure(done.cause());
            }
        });
    }
}
