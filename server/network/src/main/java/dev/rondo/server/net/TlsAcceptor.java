package dev.rondo.server.net;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.tls.ServerTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts clients with TLS. It lets a client in when the handshake has succeeded. Threads of its own compute
 * the handshakes, so that the clients of an event loop need not wait for them. Each connection has at most one step in
 * their queue. Thread-safe.
 */
final class TlsAcceptor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TlsAcceptor.class);
    /** Maximum duration of a handshake. */
    private static final int HANDSHAKE_MS = 10_000;
    /** How long a connection stays open for the last message of TLS, if its client takes no output. */
    private static final int CLOSE_MS = 100;

    private static final int IDLE_SECONDS = 10;
    private static final int MAX_REASON_CHARS = 300;
    private static final AttributeKey<List<String>> NAMES = AttributeKey.valueOf(TlsAcceptor.class, "names");

    private final int port;
    private final NetworkStats stats;
    private final ThreadPoolExecutor computing;
    private final RateLimitedWarning failures;
    private volatile ServerTls tls;

    TlsAcceptor(NodeRuntime runtime, int port, ServerTls tls, int threads, NetworkStats stats) {
        this.failures = new RateLimitedWarning(runtime, log, "Failed TLS handshakes");
        this.port = port;
        this.tls = tls;
        this.stats = stats;
        this.computing = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("tls", true));
        computing.allowCoreThreadTimeOut(true);
    }

    /** See {@link Connection#certificateNames}. */
    static List<String> certificateNames(Channel channel) {
        return channel.hasAttr(NAMES) ? channel.attr(NAMES).get() : List.of();
    }

    int port() {
        return port;
    }

    void tls(ServerTls newTls) {
        tls = newTls;
    }

    /**
     * Begins the handshake with a new client.
     *
     * @param letIn adds the handler that serves the client; called on the channel's event loop
     */
    void shakeHands(Channel channel, Consumer<Channel> letIn) {
        // A client that closes its sending side during the handshake is gone. Later, it may still wait for replies.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        SslHandler handler = tls.newHandler(channel.alloc(), computing);
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MS);
        channel.pipeline().addLast(new HandshakeInputLimit(), handler, new Handshake(letIn));
    }

    /** Waits for the end of the handshake. If it fails, Netty closes the connection. */
    private final class Handshake extends ChannelInboundHandlerAdapter {
        private final Consumer<Channel> letIn;

        Handshake(Consumer<Channel> letIn) {
            this.letIn = letIn;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent end) {
                if (end.isSuccess()) {
                    succeeded(ctx);
                } else {
                    failed(ctx.channel(), end.cause());
                }
            }
        }

        private void succeeded(ChannelHandlerContext ctx) {
            try {
                ctx.channel().attr(NAMES).set(tls.identify(ctx.pipeline().get(SslHandler.class)));
            } catch (CertificateException e) {
                failed(ctx.channel(), e);
                ctx.close();
                return;
            }
            ctx.pipeline().remove(HandshakeInputLimit.class);
            ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            letIn.accept(ctx.channel());
            ctx.fireChannelActive();
            ctx.pipeline().remove(this);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close(); // the event of the failed handshake has told the reason
        }
    }

    private void failed(Channel channel, Throwable cause) {
        if (root(cause) instanceof ClosedChannelException) {
            return; // a client that gives up, or one that only looks whether the port is open
        }
        stats.tlsHandshakesFailed.increment();
        failures.happened(Addresses.text(channel, channel.remoteAddress()) + ", " + reason(cause));
    }

    private static Throwable root(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** The reason in one line. What the client has sent is not part of it, because that may be a password. */
    static String reason(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "the client does not use TLS";
        }
        if (failure instanceof SslHandshakeTimeoutException) {
            return "it took longer than " + HANDSHAKE_MS + " ms";
        }
        Throwable cause = root(failure);
        if (cause instanceof CertificateExpiredException) {
            return "its certificate has expired (" + cause.getMessage() + ")";
        }
        String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        String text = message.replaceAll("\\p{Cntrl}", " ");
        return text.substring(0, Math.min(MAX_REASON_CHARS, text.length()));
    }

    @Override
    public void close() {
        computing.shutdownNow();
    }
}
