package dev.rondo.server.console;

import static io.netty.handler.codec.http.HttpHeaderNames.AUTHORIZATION;
import static io.netty.handler.codec.http.HttpHeaderNames.CACHE_CONTROL;
import static io.netty.handler.codec.http.HttpHeaderNames.CONNECTION;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_SECURITY_POLICY;
import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_TYPE;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;
import static io.netty.handler.codec.http.HttpHeaderNames.ORIGIN;

import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.ProtocolException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the request of one connection, and then closes it:
 *
 * <table>
 *   <caption>Requests</caption>
 *   <tr><td>GET /, /console.js ...</td><td>the page</td></tr>
 *   <tr><td>GET /events</td><td>what happens in the cluster, see {@link EventStream}</td></tr>
 *   <tr><td>POST /login</td><td>an array in RESP with user and password; the answer is the id of a session</td></tr>
 *   <tr><td>POST /logout</td><td>ends the session</td></tr>
 *   <tr><td>POST /commands?node=NAME</td><td>requests for a node in RESP; the answer has its replies</td></tr>
 * </table>
 *
 * <p>Any web page in a user's browser can send requests to loopback. Two checks keep other pages out:
 *
 * <ul>
 *   <li>The Host header must name loopback. This prevents DNS rebinding.
 *   <li>A browser may send POST requests and GET /events only from the console's own page.
 * </ul>
 *
 * <p>The page names its session in the header {@code Authorization}. A cookie would not do, because browsers send
 * cookies to all ports of a host, and so to every other service on loopback.
 */
final class HttpRequestHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger log = LoggerFactory.getLogger(HttpRequestHandler.class);
    private static final int MAX_BODY_BYTES = 1024 * 1024;
    private static final int MAX_REQUESTS = 1024;
    private static final Pattern LOOPBACK = Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:[0-9]{1,5})?");
    private static final String BEARER = "Bearer ";
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String NEEDS_PASSWORD =
            "Clients need a certificate here. So log in as a user that has a password; see ACL SETUSER.";
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** Refuses a request, with a status and a sentence for the user. */
    private static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        final transient HttpResponseStatus status;

        RefusedException(HttpResponseStatus status, String sentence) {
            super(sentence);
            this.status = status;
        }
    }

    private final Console console;
    private boolean isAsked;

    HttpRequestHandler(Console console) {
        this.console = console;
    }

    /** A handler that collects the parts of a request. */
    HttpObjectAggregator bodies() {
        return new HttpObjectAggregator(MAX_BODY_BYTES) {
            @Override
            protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
                isAsked = true;
                refuse(
                        context,
                        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                        "The console sends at most 1 MB at once. Use redis-cli.");
            }
        };
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        if (isAsked) {
            return;
        }
        isAsked = true;
        try {
            check(request);
            answer(context, request);
        } catch (RefusedException e) {
            refuse(context, e.status, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            console.failures().happened(request.uri(), e);
            refuse(context, HttpResponseStatus.INTERNAL_SERVER_ERROR, "This failed; the log of the node says why.");
        }
    }

    // ---- who may ask ----

    private static void check(FullHttpRequest request) throws RefusedException {
        if (request.decoderResult().isFailure()) {
            throw new RefusedException(
                    HttpResponseStatus.BAD_REQUEST, "This is not a request of HTTP, or it is too long.");
        }
        String host = request.headers().get(HOST, "");
        if (!LOOPBACK.matcher(host).matches()) {
            throw new RefusedException(
                    HttpResponseStatus.MISDIRECTED_REQUEST, "The console answers only at 127.0.0.1 and localhost.");
        }
        String site = request.headers().get("Sec-Fetch-Site", "same-origin");
        boolean isFromPage = HttpMethod.POST.equals(request.method())
                ? ("http://" + host).equals(request.headers().get(ORIGIN))
                : site.equals("same-origin") || !request.uri().startsWith("/events");
        if (!isFromPage) {
            throw new RefusedException(HttpResponseStatus.FORBIDDEN, "Only the page of the console may ask for this.");
        }
    }

    private static @Nullable String session(FullHttpRequest request) {
        String header = request.headers().get(AUTHORIZATION, "");
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : null;
    }

    /** The login of a session; null if there is none. A session ends when its password is no longer valid. */
    private @Nullable Login login(@Nullable String session) {
        Login login = console.sessions().find(session);
        if (login != null && !console.logins().isValid(login)) {
            console.sessions().end(session);
            return null;
        }
        return login;
    }

    /** Returns the login, which may be null, if it is enough to use the console. */
    private @Nullable Login admitted(@Nullable Login login) throws RefusedException {
        if (!console.logins().admits(login)) {
            throw new RefusedException(HttpResponseStatus.UNAUTHORIZED, NEEDS_PASSWORD);
        }
        return login;
    }

    // ---- routes ----

    private void answer(ChannelHandlerContext context, FullHttpRequest request) throws RefusedException {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        String path = uri.rawPath();
        if (HttpMethod.GET.equals(request.method())) {
            PageFiles.File file = console.files().find(path);
            if (file != null) {
                send(context, HttpResponseStatus.OK, file.type(), file.bytes());
            } else if (path.equals("/events")) {
                follow(context, session(request));
            } else {
                throw new RefusedException(HttpResponseStatus.NOT_FOUND, "There is no such page.");
            }
        } else if (HttpMethod.POST.equals(request.method())) {
            switch (path) {
                case "/login" -> logIn(context, request);
                case "/logout" -> {
                    console.sessions().end(session(request));
                    send(context, HttpResponseStatus.OK, TEXT, new byte[0]);
                }
                case "/commands" -> pass(context, request, node(uri));
                default -> throw new RefusedException(HttpResponseStatus.NOT_FOUND, "There is no such page.");
            }
        } else {
            throw new RefusedException(HttpResponseStatus.METHOD_NOT_ALLOWED, "Use GET or POST.");
        }
    }

    private NodeAddress node(QueryStringDecoder uri) throws RefusedException {
        List<String> names = uri.parameters().getOrDefault("node", List.of(""));
        return console.nodes().all().stream()
                .filter(node -> node.name().equals(names.get(0)))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        HttpResponseStatus.NOT_FOUND, "The cluster has no node " + names.get(0) + "."));
    }

    private static List<byte[][]> requests(FullHttpRequest request) throws RefusedException {
        byte[] body = ByteBufUtil.getBytes(request.content());
        RequestDecoder decoder = new RequestDecoder();
        decoder.limits(MAX_BODY_BYTES, 2L * MAX_BODY_BYTES);
        List<byte[][]> requests = new ArrayList<>();
        try {
            byte[][] next = decoder.next(body, body.length);
            while (next != null && requests.size() <= MAX_REQUESTS) {
                requests.add(next);
                next = decoder.next(body, body.length);
            }
        } catch (ProtocolException e) {
            throw new RefusedException(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
        boolean isComplete = decoder.position() == body.length && decoder.pendingBytes() == 0;
        if (requests.isEmpty() || requests.size() > MAX_REQUESTS || !isComplete) {
            throw new RefusedException(
                    HttpResponseStatus.BAD_REQUEST, "This needs 1 to " + MAX_REQUESTS + " complete requests.");
        }
        return requests;
    }

    private void logIn(ChannelHandlerContext context, FullHttpRequest request) throws RefusedException {
        byte[][] words = requests(request).get(0);
        if (words.length != 2) {
            throw new RefusedException(HttpResponseStatus.BAD_REQUEST, "This needs a user and a password.");
        }
        Login login = new Login(words[0], words[1]);
        exchange(context, console.nodes().all().get(0), login, List.of(), replies -> {
            if (console.logins().admits(login)) {
                String session = console.sessions().begin(login);
                send(context, HttpResponseStatus.OK, TEXT, session.getBytes(StandardCharsets.US_ASCII));
            } else {
                refuse(context, HttpResponseStatus.UNAUTHORIZED, NEEDS_PASSWORD);
            }
        });
    }

    private void pass(ChannelHandlerContext context, FullHttpRequest request, NodeAddress node)
            throws RefusedException {
        List<byte[][]> requests = requests(request);
        for (byte[][] each : requests) {
            String refusal = console.refusals().refusal(each, requests.size() > 1);
            if (refusal != null) {
                throw new RefusedException(HttpResponseStatus.UNPROCESSABLE_ENTITY, refusal);
            }
        }
        exchange(
                context,
                node,
                admitted(login(session(request))),
                requests,
                replies -> send(context, HttpResponseStatus.OK, "application/octet-stream", replies.bytes()));
    }

    private void exchange(
            ChannelHandlerContext context,
            NodeAddress node,
            @Nullable Login login,
            List<byte[][]> requests,
            Consumer<Exchange.Replies> whenAnswered) {
        Consumer<Exchange.Outcome> whenDone = outcome -> {
            switch (outcome) {
                case Exchange.Replies replies -> whenAnswered.accept(replies);
                case Exchange.LoginRefused refused ->
                    refuse(context, HttpResponseStatus.UNAUTHORIZED, refused.reason());
                case Exchange.Failure failure -> refuse(context, HttpResponseStatus.BAD_GATEWAY, failure.reason());
            }
        };
        Exchange.begin(
                context.channel().eventLoop(), node, console.logins().handshake(login, node), requests, whenDone);
    }

    private void follow(ChannelHandlerContext context, @Nullable String session) throws RefusedException {
        Login login = admitted(login(session));
        if (!console.becomesEventStream(context.channel())) {
            throw new RefusedException(
                    HttpResponseStatus.SERVICE_UNAVAILABLE, "Too many pages are open. Close one of them.");
        }
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        addHeaders(head, "text/event-stream");
        context.writeAndFlush(head);
        new EventStream(
                context.channel(),
                console.nodes(),
                console.logins(),
                login,
                () -> console.logins().admits(login) && (login == null || login(session) != null));
    }

    // ---- answers ----

    private void refuse(ChannelHandlerContext context, HttpResponseStatus status, String sentence) {
        console.countRefused();
        send(context, status, TEXT, sentence.getBytes(StandardCharsets.UTF_8));
    }

    private static void send(ChannelHandlerContext context, HttpResponseStatus status, String type, byte[] body) {
        HttpResponse answer = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        addHeaders(answer, type);
        answer.headers().set(CONTENT_LENGTH, body.length);
        context.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
    }

    private static void addHeaders(HttpResponse answer, String type) {
        answer.headers()
                .set(CONTENT_TYPE, type)
                .set(CONNECTION, HttpHeaderValues.CLOSE)
                .set(CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(CONTENT_SECURITY_POLICY, POLICY)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer")
                .set("Cross-Origin-Opener-Policy", "same-origin")
                .set("Cross-Origin-Resource-Policy", "same-origin");
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!isAsked) {
            console.countRefused();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("A connection to the console has failed", cause);
        context.close();
    }
}
