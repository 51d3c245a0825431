package dev.rondo.server.transport;

import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.Agreement;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.membership.security.IncompatiblePeerException;
import dev.rondo.membership.security.PeerUser;
import dev.rondo.server.net.tls.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Begins a connection as {@link ClusterSecurity} describes. Then it leaves the pipeline to an {@link SslHandler},
 * unless the nodes use no secret, and fires the {@link Agreement} as an event. A mismatch is fired as an exception.
 */
final class HelloExchange extends ByteToMessageDecoder {
    /** A frozen peer takes no close_notify. */
    private static final long CLOSE_TIMEOUT_MS = 100;

    private final ClusterSecurity security;
    private final Executor userChecks;
    private final boolean isCaller;
    private boolean isCheckingUser;

    /** @param userChecks asks the kernel for the peer's user, which takes too long for an event loop */
    HelloExchange(ClusterSecurity security, Executor userChecks, boolean isCaller) {
        this.security = security;
        this.userChecks = userChecks;
        this.isCaller = isCaller;
    }

    /** Describes why a handshake has failed, in one sentence that is safe to log. */
    static String describe(SocketAddress peer, Throwable failure) {
        Throwable cause =
                failure instanceof DecoderException ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
        String address =
                peer instanceof InetSocketAddress inet ? NetUtil.toSocketAddressString(inet) : String.valueOf(peer);
        if (cause instanceof IncompatiblePeerException) {
            return "the node at " + address + " " + cause.getMessage();
        }
        if (cause instanceof NotSslRecordException) { // its message has all the bytes
            return "no connection with " + address + ": it does not speak TLS";
        }
        String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString()); // TLS errors quote the peer
        return "no connection with " + address + ": " + reason.replaceAll("\\p{C}", "?");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (isCaller) {
            write(context, security.hello());
        }
        context.fireChannelActive();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws IOException {
        if (isCheckingUser) {
            in.skipBytes(in.readableBytes());
            throw new ProtocolException("it has not waited after its hello");
        }
        if (in.readableBytes() < HelloCodec.HEADER_BYTES) {
            return;
        }
        int length = HelloCodec.bodyLength(in.nioBuffer());
        if (in.readableBytes() < HelloCodec.HEADER_BYTES + length) {
            return;
        }
        Hello peer = Hello.parseFrom(
                in.skipBytes(HelloCodec.HEADER_BYTES).readSlice(length).nioBuffer());
        Channel channel = context.channel();
        Optional<Supplier<PeerUser>> question = security.askForUser(
                peer, (InetSocketAddress) channel.localAddress(), (InetSocketAddress) channel.remoteAddress());
        if (question.isEmpty()) {
            agree(context, peer, PeerUser.UNKNOWN);
            return;
        }
        isCheckingUser = true;
        userChecks.execute(() -> {
            PeerUser user = question.get().get();
            Transport.execute(context.executor(), () -> resume(context, peer, user));
        });
    }

    private void resume(ChannelHandlerContext context, Hello peer, PeerUser user) {
        try {
            if (context.channel().isActive()) {
                agree(context, peer, user);
            }
        } catch (IncompatiblePeerException e) {
            context.fireExceptionCaught(new DecoderException(e));
        } catch (IOException hasHungUp) {
            context.fireExceptionCaught(hasHungUp);
        }
    }

    private void agree(ChannelHandlerContext context, Hello peer, PeerUser user) throws IOException {
        if (!isCaller) {
            write(context, security.answerTo(peer, user));
        }
        Agreement agreement = security.agreeWith(peer, user);
        SSLEngine engine = agreement.newEngine("transport", isCaller);
        if (engine != null) {
            SslHandler tls = TlsHandlers.create(engine, ImmediateExecutor.INSTANCE);
            tls.setCloseNotifyFlushTimeoutMillis(CLOSE_TIMEOUT_MS);
            context.pipeline().addAfter(context.name(), null, tls);
        }
        context.fireUserEventTriggered(agreement);
        context.pipeline().remove(this); // further bytes go through the SslHandler
    }

    private static void write(ChannelHandlerContext context, Hello hello) {
        context.writeAndFlush(Unpooled.wrappedBuffer(HelloCodec.encode(hello)));
    }
}
