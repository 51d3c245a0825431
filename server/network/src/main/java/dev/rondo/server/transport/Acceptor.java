package dev.rondo.server.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.membership.security.Agreement;
import dev.rondo.server.transport.proto.TransportProtos.ConnectRequest;
import dev.rondo.server.transport.proto.TransportProtos.ConnectResponse;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Does the called node's part of the handshake, and then moves each channel to the event loop of its purpose. Callers
 * that have proven nothing are few, get little memory and time, and never reach those loops. Confined to one loop.
 */
final class Acceptor extends ChannelInitializer<Channel> {
    static final long HANDSHAKE_TIMEOUT_MS = 5000;

    /**
     * Maximum number of callers without an accepted hello, and of those with one. If there is one more of a kind, the
     * oldest of that kind is closed. So silent strangers can't push out a node during its TLS handshake.
     */
    static final int MAX_HANDSHAKES = 128;

    /** Handles a call from a node of this cluster. */
    sealed interface Decision {}

    /** {@code taker} gets the channel on {@code loop}. */
    record Accept(EventLoop loop, Consumer<Channel> taker) implements Decision {}

    record Refuse(String reason) implements Decision {}

    /** Decides about the calls. */
    interface Policy {
        Decision decide(ConnectRequest request) throws IOException;
    }

    private final Supplier<HelloExchange> hellos;
    private final Policy policy;
    private final TransportStats stats;
    private final Set<Handshake> beforeHello = new LinkedHashSet<>();
    private final Set<Handshake> afterHello = new LinkedHashSet<>();

    Acceptor(Supplier<HelloExchange> hellos, Policy policy, TransportStats stats) {
        this.hellos = hellos;
        this.policy = policy;
        this.stats = stats;
    }

    @Override
    protected void initChannel(Channel channel) {
        Handshake handshake = new Handshake(channel);
        admit(handshake, beforeHello);
        Transport.prepare(channel, hellos.get(), handshake);
    }

    private static void admit(Handshake handshake, Set<Handshake> unfinished) {
        if (unfinished.size() >= MAX_HANDSHAKES) {
            unfinished.iterator().next().fail(new IOException("too many callers have not finished their handshakes"));
        }
        unfinished.add(handshake);
    }

    private final class Handshake extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel channel;
        private final Future<?> timeout;
        private boolean isFinished;

        Handshake(Channel channel) {
            this.channel = channel;
            this.timeout = channel.eventLoop()
                    .schedule(
                            () -> fail(new IOException("it has not finished the handshake in time")),
                            HANDSHAKE_TIMEOUT_MS,
                            TimeUnit.MILLISECONDS);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof Agreement && beforeHello.remove(this)) {
                admit(this, afterHello);
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
            if (isFinished) {
                throw new ProtocolException("it has not waited for the response");
            }
            Decision decision = policy.decide(ConnectRequest.parseFrom(frame.nioBuffer()));
            finish();
            switch (decision) {
                case Accept accept -> channel.deregister().addListener(left -> moveTo(accept.loop(), accept.taker()));
                case Refuse refuse -> respond(refuse.reason()).addListener(ChannelFutureListener.CLOSE);
            }
        }

        /** The caller is silent until it has the response, so no input is under way while the channel moves. */
        private void moveTo(EventLoop loop, Consumer<Channel> taker) {
            ChannelPromise registration = new DefaultChannelPromise(channel, loop);
            loop.register(registration.addListener(done -> {
                if (done.isSuccess() && channel.isActive()) {
                    respond("");
                    Frames.removeCodec(channel.pipeline().remove(this));
                    taker.accept(channel);
                }
            }));
        }

        private ChannelFuture respond(String refusal) {
            return channel.writeAndFlush(
                    Frames.of(ConnectResponse.newBuilder().setRefusal(refusal).build()));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            finish();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException && !(cause instanceof InvalidProtocolBufferException)) {
                finish(); // a reset, as from a node that stops; the decoders wrap their errors
            }
            fail(cause);
        }

        void fail(Throwable cause) {
            if (!isFinished) {
                stats.refusedCalls.happened(HelloExchange.describe(channel.remoteAddress(), cause));
            }
            finish();
            channel.close();
        }

        private void finish() {
            if (!isFinished) {
                isFinished = true;
                beforeHello.remove(this);
                afterHello.remove(this);
                timeout.cancel(false);
            }
        }
    }
}
