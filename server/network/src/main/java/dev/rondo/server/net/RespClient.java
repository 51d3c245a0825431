package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.net.tls.ClientTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.redis.ArrayHeaderRedisMessage;
import io.netty.handler.codec.redis.ArrayRedisMessage;
import io.netty.handler.codec.redis.BulkStringHeaderRedisMessage;
import io.netty.handler.codec.redis.DefaultBulkStringRedisContent;
import io.netty.handler.codec.redis.DefaultLastBulkStringRedisContent;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisArrayAggregator;
import io.netty.handler.codec.redis.RedisBulkStringAggregator;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisEncoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertPathBuilderException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another server, based on netty-codec-redis (RESP2). Any thread but a server's event loop may send
 * commands. The wait for a reply times out unless parts of requests are still being sent. A reply is a {@link String}
 * (status or bulk), a {@link Long}, a {@link List} of replies, or null.
 */
public final class RespClient implements AutoCloseable {
    /** An error reply. */
    public static final class ReplyException extends IOException {
        private static final long serialVersionUID = 1L;

        ReplyException(String message) {
            super(message);
        }
    }

    private static final int MAX_ELEMENTS = 1 << 20;
    private static final int MAX_DEPTH = 32;
    /** Size of the pieces in which arguments are sent. Pieces make progress visible. */
    private static final int PIECE_BYTES = 64 * 1024;

    private final NodeRuntime runtime;
    private final EventLoopGroup group;
    private final Channel channel;
    private final Replies replies;
    private final int timeoutMs;

    private RespClient(NodeRuntime runtime, EventLoopGroup group, Channel channel, Replies replies, int timeoutMs) {
        this.runtime = runtime;
        this.group = group;
        this.channel = channel;
        this.replies = replies;
        this.timeoutMs = timeoutMs;
    }

    /** Like {@link #connect(Sockets, String, int, int, ClientTls)}, without TLS. */
    public static RespClient connect(Sockets sockets, String host, int port, int timeoutMs) throws IOException {
        return connect(sockets, host, port, timeoutMs, null);
    }

    /**
     * Connects to a server.
     *
     * @param timeoutMs the maximum time for connecting, and for waiting without a reply or progress in sending
     * @param tls null without TLS
     * @throws ConnectException if nothing listens there
     * @throws IOException if the host is unknown or does not answer in time
     */
    public static RespClient connect(Sockets sockets, String host, int port, int timeoutMs, @Nullable ClientTls tls)
            throws IOException {
        NodeRuntime runtime = sockets.runtime();
        EventLoopGroup group = sockets.newLoops("resp", 1);
        Replies replies = new Replies();
        ChannelFuture opening = sockets.newClient(group.next())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        if (tls != null) {
                            opened.pipeline().addLast(tls.newHandler(opened.alloc(), host, port));
                        }
                        addCodec(opened, replies);
                    }
                })
                .connect(host, port);
        // The timeout limits the DNS lookup too.
        boolean over = runtime.awaitUninterruptibly(opening::await, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        if (over && opening.isSuccess()) {
            RespClient client = new RespClient(runtime, group, opening.channel(), replies, timeoutMs);
            client.awaitHandshake();
            return client;
        }
        opening.channel().close();
        group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        String failure = "cannot connect to " + host + ":" + port + ": ";
        if (!over || opening.cause() instanceof ConnectTimeoutException) {
            throw new SocketTimeoutException(failure + "no answer in " + timeoutMs + " ms");
        }
        if (opening.cause() instanceof UnknownHostException) {
            throw new UnknownHostException(failure + "no such host");
        }
        // Netty's native transport names its system call first.
        String reason =
                String.valueOf(opening.cause().getMessage()).replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
        throw new ConnectException(failure + reason);
    }

    /** Connects through a channel that somebody else opens, such as the transport between nodes. */
    public static RespClient connect(Sockets sockets, ChannelOpener opener, int timeoutMs) throws IOException {
        NodeRuntime runtime = sockets.runtime();
        EventLoopGroup group = sockets.newLoops("resp", 1);
        Future<Channel> opening = opener.open(group.next());
        if (!runtime.awaitUninterruptibly(opening::await, TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                || !opening.isSuccess()) {
            group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new ConnectException(
                    opening.cause() == null ? "no answer" : opening.cause().getMessage());
        }
        Replies replies = new Replies();
        addCodec(opening.getNow(), replies);
        return new RespClient(runtime, group, opening.getNow(), replies, timeoutMs);
    }

    private static void addCodec(Channel channel, Replies replies) {
        channel.pipeline()
                .addLast(new RedisDecoder())
                .addLast(new RedisBulkStringAggregator())
                .addLast(new RedisArrayAggregator(MAX_ELEMENTS, MAX_DEPTH))
                .addLast(new RedisEncoder())
                .addLast(replies);
    }

    /** From now on, a reply that is a bulk string is a {@code byte[]}. */
    public void useBinaryReplies() {
        replies.isBinary = true;
    }

    /** As {@link #useBinaryReplies}, and also for the bulk strings in arrays. */
    public void useBinaryElements() {
        replies.hasBinaryElements = true;
    }

    /** Without TLS there is no handshake to wait for. */
    private void awaitHandshake() throws IOException {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return;
        }
        runtime.awaitUninterruptibly(tls.handshakeFuture()::await, Waits.FOREVER); // the handler has a timeout
        if (!tls.handshakeFuture().isSuccess()) {
            close();
            String reason = reasonOf(tls.handshakeFuture().cause());
            throw new ConnectException("no TLS connection to " + channel.remoteAddress() + ": " + reason);
        }
    }

    private static String reasonOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertPathBuilderException) {
                return "its certificate is not signed by a trusted authority";
            }
        }
        return failure instanceof NotSslRecordException
                ? "the server does not use TLS"
                : String.valueOf(failure.getMessage());
    }

    /**
     * Sends a command and waits for its reply.
     *
     * @throws ReplyException if the reply is an error
     * @throws IOException if the connection fails or no reply comes in time
     */
    public @Nullable Object command(String... words) throws IOException {
        return await(send(Stream.of(words)
                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                .toArray(byte[][]::new)));
    }

    /** Sends a command. More may follow before its reply is {@linkplain #await awaited}. The arrays must not change. */
    public CompletableFuture<Object> send(byte[]... words) {
        CompletableFuture<Object> reply = new CompletableFuture<>();
        channel.eventLoop().execute(() -> {
            replies.waiting.add(reply);
            channel.write(new ArrayHeaderRedisMessage(words.length));
            for (byte[] word : words) {
                write(word);
            }
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> {
                if (!written.isSuccess()) {
                    reply.completeExceptionally(replies.failure == null ? written.cause() : replies.failure);
                }
            });
        });
        return reply;
    }

    private void write(byte[] word) {
        if (word.length == 0) { // Netty has no header for it
            channel.write(FullBulkStringRedisMessage.EMPTY_INSTANCE);
            return;
        }
        channel.write(new BulkStringHeaderRedisMessage(word.length));
        int from = 0;
        for (; word.length - from > PIECE_BYTES; from += PIECE_BYTES) {
            channel.write(new DefaultBulkStringRedisContent(Unpooled.wrappedBuffer(word, from, PIECE_BYTES)));
        }
        channel.write(new DefaultLastBulkStringRedisContent(Unpooled.wrappedBuffer(word, from, word.length - from)));
    }

    /**
     * Waits for the reply to a command.
     *
     * @throws ReplyException if the reply is an error
     * @throws IOException if the connection fails, or if the timeout passes without a reply or progress in sending
     */
    public @Nullable Object await(CompletableFuture<Object> reply) throws IOException {
        long unsent = unsentBytes();
        while (true) {
            try {
                return runtime.get(reply, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
            } catch (TimeoutException e) {
                long before = unsent;
                unsent = unsentBytes();
                if (unsent == before) {
                    throw new IOException("no reply in " + timeoutMs + " ms", e);
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    private long unsentBytes() {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.totalPendingWriteBytes();
    }

    @Override
    public void close() {
        runtime.awaitUninterruptibly(channel.close()::await, TimeUnit.SECONDS.toNanos(1));
        group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    /** Passes each reply to the oldest command that waits for one. */
    private static final class Replies extends SimpleChannelInboundHandler<RedisMessage> {
        final Queue<CompletableFuture<Object>> waiting = new ArrayDeque<>();
        volatile boolean isBinary;
        volatile boolean hasBinaryElements;
        /** What has ended the connection. With TLS, that can be a refusal before the first command. */
        @Nullable Throwable failure;

        @Override
        protected void channelRead0(ChannelHandlerContext context, RedisMessage message) {
            CompletableFuture<Object> reply = waiting.poll();
            if (reply == null) {
                return; // a push that no command asked for
            }
            if (message instanceof ErrorRedisMessage error) {
                reply.completeExceptionally(new ReplyException(error.content()));
            } else if (isBinary && message instanceof FullBulkStringRedisMessage bulk && !bulk.isNull()) {
                reply.complete(ByteBufUtil.getBytes(bulk.content()));
            } else {
                reply.complete(value(message));
            }
        }

        private @Nullable Object value(RedisMessage message) {
            if (message instanceof SimpleStringRedisMessage status) {
                return status.content();
            }
            if (message instanceof ErrorRedisMessage error) {
                return error.content();
            }
            if (message instanceof IntegerRedisMessage number) {
                return number.value();
            }
            if (message instanceof FullBulkStringRedisMessage bulk) {
                ByteBuf content = bulk.content();
                return bulk.isNull()
                        ? null
                        : hasBinaryElements ? ByteBufUtil.getBytes(content) : content.toString(StandardCharsets.UTF_8);
            }
            if (message instanceof ArrayRedisMessage array) {
                if (array.isNull()) {
                    return null;
                }
                List<@Nullable Object> values = new ArrayList<>();
                array.children().forEach(child -> values.add(value(child)));
                return values;
            }
            if (message instanceof BulkStringHeaderRedisMessage) {
                throw new IllegalStateException("bulk strings are aggregated");
            }
            throw new IllegalStateException("unexpected " + message.getClass());
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(new EOFException("the connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failure = cause.getCause() instanceof SSLException refused ? refused : cause;
            fail(failure);
            context.close();
        }

        private void fail(Throwable cause) {
            CompletableFuture<Object> reply = waiting.poll();
            while (reply != null) {
                reply.completeExceptionally(cause);
                reply = waiting.poll();
            }
        }
    }
}
