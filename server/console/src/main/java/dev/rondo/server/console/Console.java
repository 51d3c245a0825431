package dev.rondo.server.console;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Sockets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.LoggerFactory;

/**
 * Serves the page of the console over HTTP. It has a thread of its own, so it never delays clients.
 *
 * <p>It listens on loopback only. So whoever can connect is a client of this machine, as the nodes take the console to
 * be. Passwords cross no network, neither from the browser nor to other nodes: see {@link Logins}.
 *
 * <p>A connection carries one request and ends after 30 seconds. Of many connections, the oldest are closed. Pages that
 * follow the cluster are exempt from both, and have a maximum of their own.
 */
public final class Console implements AutoCloseable {
    /** Where the console listens. */
    public static final String HOST = "127.0.0.1";

    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_CONNECTION_S = 30;
    private static final int MAX_EVENT_STREAMS = 16;
    private static final int MAX_LINE_BYTES = 1024;
    private static final int MAX_HEADER_BYTES = 8 * 1024;

    private final EventLoopGroup loop;
    private final Sockets sockets;
    private final Nodes nodes;
    private final Logins logins;
    private final LongAdder refused = new LongAdder();
    private final RateLimitedWarning failures;
    private final CommandFilter refusals;
    private final PageFiles files = new PageFiles();

    // These belong to the event loop.
    private final Sessions sessions;
    private final Deque<Channel> connections = new ArrayDeque<>(); // oldest first, without those of feeds
    private int eventStreams;

    /**
     * Prepares the console.
     *
     * @param users the users of this node
     * @param commands the commands of this node
     */
    public Console(Sockets sockets, Nodes nodes, Users users, CommandTable commands) {
        NodeRuntime runtime = sockets.runtime();
        this.sockets = sockets;
        this.loop = sockets.newLoops("console", 1);
        this.failures = new RateLimitedWarning(
                runtime, LoggerFactory.getLogger(Console.class), "Requests that the console could not answer");
        this.sessions = new Sessions(runtime::nanoTime);
        this.nodes = nodes;
        this.logins = new Logins(users, nodes);
        this.refusals = new CommandFilter(commands);
        loop.scheduleWithFixedDelay(sessions::endOld, 1, 1, TimeUnit.MINUTES);
    }

    /** Accepts connections on loopback. */
    public void open(int port) throws IOException {
        sockets.listen(
                sockets.newServer(loop).childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                }),
                HOST,
                port);
    }

    public void addTo(Metrics metrics) {
        metrics.counter(
                "rondo_console_refused_requests",
                "Requests to the console that were refused or did not come in time",
                refused.sum());
    }

    private void accept(Channel channel) {
        if (connections.size() >= MAX_CONNECTIONS) {
            connections.remove().close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (connections.contains(channel)) {
                                channel.close();
                            }
                        },
                        MAX_CONNECTION_S,
                        TimeUnit.SECONDS);
        HttpRequestHandler requests = new HttpRequestHandler(this);
        channel.pipeline()
                .addLast(new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE_BYTES)
                        .setMaxHeaderSize(MAX_HEADER_BYTES)))
                .addLast(requests.bodies())
                .addLast(requests);
    }

    // ---- for the requests, on the event loop ----

    Nodes nodes() {
        return nodes;
    }

    Logins logins() {
        return logins;
    }

    CommandFilter refusals() {
        return refusals;
    }

    PageFiles files() {
        return files;
    }

    Sessions sessions() {
        return sessions;
    }

    void countRefused() {
        refused.increment();
    }

    RateLimitedWarning failures() {
        return failures;
    }

    /** Exempts the connection from the limits for others. Returns false if too many pages follow the cluster. */
    boolean becomesEventStream(Channel channel) {
        if (eventStreams >= MAX_EVENT_STREAMS) {
            return false;
        }
        eventStreams++;
        connections.remove(channel);
        channel.closeFuture().addListener(closed -> eventStreams--);
        return true;
    }

    @Override
    public void close() {
        sockets.stop(loop, TimeUnit.SECONDS.toNanos(2));
    }
}
