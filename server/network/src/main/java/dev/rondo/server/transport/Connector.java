package dev.rondo.server.transport;

import com.google.protobuf.ByteString;
import dev.rondo.membership.Identity;
import dev.rondo.membership.security.Agreement;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.transport.proto.TransportProtos.ConnectRequest;
import dev.rondo.server.transport.proto.TransportProtos.ConnectResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Calls other nodes, and does the caller's part of the handshake. Thread-safe. */
final class Connector {
    /** TCP doubles its pause after each lost SYN. A new call gets through sooner when a split ends. */
    private static final int CONNECT_TIMEOUT_MS = 1000;

    private final Sockets sockets;
    private final Identity self;
    private final InetSocketAddress address;
    private final Supplier<HelloExchange> hellos;
    private final CallQueue calls = new CallQueue();

    /** @param address where this node listens */
    Connector(Sockets sockets, Identity self, InetSocketAddress address, Supplier<HelloExchange> hellos) {
        this.sockets = sockets;
        this.self = self;
        this.address = address;
        this.hellos = hellos;
    }

    /** Adds this node to the request, and calls. The result completes on the loop. */
    Future<Channel> connect(InetSocketAddress to, ConnectRequest.Builder request, EventLoop loop) {
        request.setCallerId(self.id().hex())
                .setCallerIncarnation(self.incarnation())
                .setCallerIp(ByteString.copyFrom(address.getAddress().getAddress()))
                .setCallerPort(address.getPort());
        Promise<Channel> result = loop.newPromise();
        Handshake handshake = new Handshake(to, request.build(), result);
        calls.add(List.of(to, handshake.request), result, () -> dial(handshake, loop));
        return result;
    }

    private void dial(Handshake handshake, EventLoop loop) {
        sockets.newClient(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        Transport.prepare(channel, hellos.get(), handshake);
                    }
                })
                .connect(handshake.to, new InetSocketAddress(address.getAddress(), 0))
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        handshake.fail(connected.cause());
                    }
                });
    }

    private static final class Handshake extends SimpleChannelInboundHandler<ByteBuf> {
        private final InetSocketAddress to;
        private final ConnectRequest request;
        private final Promise<Channel> result;

        Handshake(InetSocketAddress to, ConnectRequest request, Promise<Channel> result) {
            this.to = to;
            this.request = request;
            this.result = result;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            Future<?> timeout = context.executor()
                    .schedule(
                            () -> exceptionCaught(context, new IOException("it does not answer")),
                            Acceptor.HANDSHAKE_TIMEOUT_MS,
                            TimeUnit.MILLISECONDS);
            result.addListener(done -> timeout.cancel(false));
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Agreement) {
                context.writeAndFlush(Frames.of(request)); // an SslHandler holds it back until the peer is proven
            } else if (event instanceof SslHandshakeCompletionEvent tls && !tls.isSuccess()) {
                exceptionCaught(context, tls.cause());
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
            String refusal = ConnectResponse.parseFrom(frame.nioBuffer()).getRefusal();
            if (!refusal.isEmpty()) {
                throw new IOException(refusal);
            }
            Frames.removeCodec(context.pipeline().remove(this));
            if (!result.trySuccess(context.channel())) {
                context.channel().close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(new IOException("it has closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(cause);
            context.close();
        }

        void fail(Throwable cause) {
            result.tryFailure(new IOException(HelloExchange.describe(to, cause), cause));
        }
    }
}
