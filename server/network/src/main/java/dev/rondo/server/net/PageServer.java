package dev.rondo.server.net;

import static io.netty.handler.codec.http.HttpHeaderNames.ACCEPT;
import static io.netty.handler.codec.http.HttpHeaderNames.ALLOW;
import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a few pages over HTTP, for Prometheus and for probes. It has a thread of its own, so it never delays clients.
 *
 * <p>Its clients need no password, so it limits what they can do. A connection carries one request without a body.
 * The client has ten seconds to send it, and ten to read the answer. If there are too many connections, the address
 * with the most loses its oldest. So a host that holds connections open neither keeps probes out, nor ends the waiting
 * request of another host.
 */
public final class PageServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PageServer.class);
    private static final int MAX_CONNECTIONS = 32;
    private static final int MAX_CONNECTION_S = 10;
    private static final int MAX_LINE_BYTES = 1024;
    private static final int MAX_HEADER_BYTES = 8 * 1024;
    private static final String PLAIN = "text/plain; charset=utf-8";

    /** Makes one page. */
    @FunctionalInterface
    public interface Page {
        /** Must not block. The result must come within a limited time. It is cancelled if the client goes away. */
        CompletableFuture<Answer> get(Query query);
    }

    /**
     * A request for a page.
     *
     * @param accept the types that the client accepts, as the header of this name says; null for any
     * @param parameters those of the URL
     */
    public record Query(@Nullable String accept, Map<String, List<String>> parameters) {}

    /** An answer with its status code of HTTP and its media type. The body must not change any more. */
    public record Answer(int status, String type, byte[] body) {
        /** A sentence for a person. */
        public static Answer text(int status, String sentence) {
            return new Answer(status, PLAIN, (sentence + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Sockets sockets;
    private final Map<String, Page> pages;
    private final EventLoopGroup loop;
    private final Map<Channel, InetAddress> connections = new LinkedHashMap<>(); // oldest first; confined to the loop
    private final LongAdder refused = new LongAdder();
    private final RateLimitedWarning failures;

    /** Prepares the server. The keys of {@code pages} are paths. */
    public PageServer(Sockets sockets, Map<String, Page> pages) {
        this.sockets = sockets;
        NodeRuntime runtime = sockets.runtime();
        this.loop = sockets.newLoops("monitoring", 1);
        this.failures = new RateLimitedWarning(runtime, log, "Pages that could not be made");
        this.pages = new TreeMap<>(pages);
    }

    /** Accepts connections on every address. */
    public void open(List<String> addresses, int port) throws IOException {
        ServerBootstrap bootstrap = sockets.newServer(loop).childHandler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                accept(channel);
            }
        });
        for (String address : sockets.separate(addresses)) {
            sockets.listen(bootstrap, address, port);
        }
    }

    /** The number of requests that were refused, and of connections that were closed before their request came. */
    public long refused() {
        return refused.sum();
    }

    private void accept(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) { // the client is gone already
            channel.close();
            return;
        }
        if (connections.size() >= MAX_CONNECTIONS) {
            evict();
        }
        connections.put(channel, peer.getAddress());
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        channel.pipeline()
                .addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(new Requests(closeLater(channel)));
    }

    private void evict() {
        Channel oldest = Collections.max( // the first of equals
                connections.keySet(),
                Comparator.comparingInt(each -> Collections.frequency(connections.values(), connections.get(each))));
        connections.remove(oldest);
        oldest.close();
    }

    private static Future<?> closeLater(Channel channel) {
        return channel.eventLoop().schedule(() -> channel.close(), MAX_CONNECTION_S, TimeUnit.SECONDS);
    }

    /** Runs tasks on the thread of the pages. */
    public Executor executor() {
        return loop;
    }

    /** Answers the first request of a connection, and then closes it. */
    private final class Requests extends SimpleChannelInboundHandler<HttpObject> {
        private final Future<?> requestTimeout;
        private boolean isAnswered;

        Requests(Future<?> requestTimeout) {
            this.requestTimeout = requestTimeout;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (isAnswered || !(message instanceof HttpRequest request)) {
                return;
            }
            isAnswered = true;
            requestTimeout.cancel(false);
            CompletableFuture<Answer> page = answer(request);
            context.channel().closeFuture().addListener(closed -> page.cancel(false));
            page.whenComplete((answer, failure) -> {
                if (!page.isCancelled()) {
                    send(context, request, failure == null ? answer : failed(request, failure));
                }
            });
        }

        private void send(ChannelHandlerContext context, HttpRequest request, Answer answer) {
            closeLater(context.channel());
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(answer.status()),
                    HttpMethod.HEAD.equals(request.method())
                            ? Unpooled.EMPTY_BUFFER
                            : Unpooled.wrappedBuffer(answer.body()));
            response.headers()
                    .set(CONTENT_TYPE, answer.type())
                    .set(CONTENT_LENGTH, answer.body().length)
                    .set(CONNECTION, HttpHeaderValues.CLOSE);
            if (answer.status() == HttpResponseStatus.METHOD_NOT_ALLOWED.code()) {
                response.headers().set(ALLOW, "GET, HEAD");
            }
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!isAnswered) {
                refused.increment();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            log.debug("A connection for monitoring has failed", cause);
            context.close();
        }
    }

    private CompletableFuture<Answer> answer(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return refuse(HttpResponseStatus.BAD_REQUEST, "This is not a request of HTTP, or it is too long.");
        }
        if (!HttpMethod.GET.equals(request.method()) && !HttpMethod.HEAD.equals(request.method())) {
            return refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "The pages can only be read, with GET.");
        }
        QueryStringDecoder url = new QueryStringDecoder(request.uri());
        Page page = pages.get(url.rawPath());
        if (page == null) {
            return refuse(
                    HttpResponseStatus.NOT_FOUND,
                    "There is no such page. The pages are " + String.join(", ", pages.keySet()) + ".");
        }
        try {
            return page.get(new Query(request.headers().get(ACCEPT), url.parameters()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Answer failed(HttpRequest request, Throwable cause) {
        failures.happened(new QueryStringDecoder(request.uri()).rawPath(), cause);
        refused.increment();
        return Answer.text(
                HttpResponseStatus.INTERNAL_SERVER_ERROR.code(), "The page can't be made; the log says why.");
    }

    private CompletableFuture<Answer> refuse(HttpResponseStatus status, String sentence) {
        refused.increment();
        return CompletableFuture.completedFuture(Answer.text(status.code(), sentence));
    }

    @Override
    public void close() {
        sockets.stop(loop, TimeUnit.SECONDS.toNanos(2));
    }
}
