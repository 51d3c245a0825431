package dev.rondo.server.transport;

import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.Agreement;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.membership.security.IncompatiblePeerException;
import dev.rondo.server.net.tls.TlsHandlers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;

/**
 * Begins a connection as {@link ClusterSecurity} describes. Then it leaves the pipeline to an {@link SslHandler},
 * unless the nodes use no secret, and fires the {@link Agreement} as an event. A mismatch is fired as an exception.
 */
final class HelloExchange extends ByteToMessageDecoder {
    /** A frozen peer takes no close_notify. */
    private static final long CLOSE_TIMEOUT_MS = 100;

    private final ClusterSecurity security;
    private final boolean isCaller;

    HelloExchange(ClusterSecurity security, boolean isCaller) {
        this.security = security;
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
        if (in.readableBytes() < HelloCodec.HEADER_BYTES) {
            return;
        }
        int length = HelloCodec.bodyLength(in.nioBuffer());
        if (in.readableBytes() < HelloCodec.HEADER_BYTES + length) {
            return;
        }
        Hello peer = Hello.parseFrom(
                in.skipBytes(HelloCodec.HEADER_BYTES).readSlice(length).nioBuffer());
        if (!isCaller) {
            write(context, security.answerTo(peer));
        }
        Agreement agreement = security.agreeWith(peer);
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
