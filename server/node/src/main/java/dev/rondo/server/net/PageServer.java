package dev.rondo.server.net;

import static io.netty.handler.codec.http.HttpHeaderNames.ACCEPT;
import static io.netty.handler.codec.http.HttpHeaderNames.ALLOW;
import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;

import dev.rondo.membership.group.RateLimitedWarning;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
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
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a few pages over HTTP, for Prometheus and for probes. It has a thread of its own, so it never delays clients.
 *
 * <p>Its clients need no password, so it limits what they can do. A connection carries one request without a body, and
 * ends after ten seconds. Of many connections, the oldest are closed: a probe gets its answer although somebody else
 * holds connections open.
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
        /**
         * Returns the page. Must not block.
         *
         * @param accept the types that the client accepts, as the header of this name says; null for any
         */
        Answer get(@Nullable String accept);
    }

    /** An answer with its status code of HTTP and its media type. The body must not change any more. */
    public record Answer(int status, String type, byte[] body) {
        /** A sentence for a person. */
        public static Answer text(int status, String sentence) {
            return new Answer(status, PLAIN, (sentence + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Map<String, Page> pages;
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("monitoring", true), Listener.newIo());
    private final Deque<Channel> connections = new ArrayDeque<>(); // oldest first; confined to the loop
    private final LongAdder refused = new LongAdder();
    private final RateLimitedWarning failures = new RateLimitedWarning(log, "Pages that could not be made");

    /** Prepares the server. The keys of {@code pages} are paths. */
    public PageServer(Map<String, Page> pages) {
        this.pages = new TreeMap<>(pages);
    }

    /** Accepts connections on every address. */
    public void open(List<String> addresses, int port) throws IOException {
        ServerBootstrap bootstrap = Listener.bootstrap(loop).childHandler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                accept(channel);
            }
        });
        for (String address : addresses) {
            Listener.bind(bootstrap, address, port);
        }
    }

    /** The number of requests that were refused, and of connections that were closed before their request came. */
    public long refused() {
        return refused.sum();
    }

    private void accept(Channel channel) {
        if (connections.size() >= MAX_CONNECTIONS) {
            connections.remove().close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        channel.eventLoop().schedule(() -> channel.close(), MAX_CONNECTION_S, TimeUnit.SECONDS);
        channel.pipeline()
                .addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(new Requests());
    }

    /** Answers the first request of a connection, and then closes it. */
    private final class Requests extends SimpleChannelInboundHandler<HttpObject> {
        private boolean isAnswered;

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (isAnswered || !(message instanceof HttpRequest request)) {
                return;
            }
            isAnswered = true;
            Answer answer = answer(request);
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

    private Answer answer(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return refuse(HttpResponseStatus.BAD_REQUEST, "This is not a request of HTTP, or it is too long.");
        }
        if (!HttpMethod.GET.equals(request.method()) && !HttpMethod.HEAD.equals(request.method())) {
            return refuse(HttpResponseStatus.METHOD_NOT_ALLOWED, "The pages can only be read, with GET.");
        }
        Page page = pages.get(new QueryStringDecoder(request.uri()).rawPath());
        if (page == null) {
            return refuse(
                    HttpResponseStatus.NOT_FOUND,
                    "There is no such page. The pages are " + String.join(", ", pages.keySet()) + ".");
        }
        try {
            return page.get(request.headers().get(ACCEPT));
        } catch (RuntimeException e) {
            failures.happened(new QueryStringDecoder(request.uri()).rawPath(), e);
            return refuse(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The page can't be made; the log says why.");
        }
    }

    private Answer refuse(HttpResponseStatus status, String sentence) {
        refused.increment();
        return Answer.text(status.code(), sentence);
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
