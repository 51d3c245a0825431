package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.server.command.RenamedCommands;
import dev.rondo.server.net.tls.ServerTls;
import dev.rondo.server.resp.BufferReservation;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on a port, and on a second one with TLS, and serves them on a fixed set of event loops.
 * Thread-safe.
 */
public final class Listener implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Listener.class);
    private static final byte[] TOO_MANY = "-ERR max number of clients reached\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOT_SERVING =
            "-ERR the node is starting or stopping\r\n".getBytes(StandardCharsets.US_ASCII);
    /** The text of Redis, which clients and operators know. */
    private static final byte[] DENIED = ("-DENIED Redis is running in protected mode because protected mode is enabled"
                    + " and no password is set for the default user. In this mode connections are only accepted from the"
                    + " loopback interface. If you want to connect from external computers to Redis you may adopt one"
                    + " of the following solutions: 1) Just disable protected mode sending the command 'CONFIG SET"
                    + " protected-mode no' from the loopback interface by connecting to Redis from the same host the"
                    + " server is running, however MAKE SURE Redis is not publicly accessible from internet if you do"
                    + " so. Use CONFIG REWRITE to make this change permanent. 2) Alternatively you can just disable the"
                    + " protected mode by editing the Redis configuration file, and setting the protected mode option to"
                    + " 'no', and then restarting the server. 3) If you started the server manually just for testing,"
                    + " restart it with the '--protected-mode no' option. 4) Set up an authentication password for the"
                    + " default user. NOTE: You only need to do one of the above things in order for the server to start"
                    + " accepting connections from the outside.\r\n")
            .getBytes(StandardCharsets.US_ASCII);

    private static final int MIN_READ_BYTES = 16 * 1024;
    /** A client gets one read in each round of its loop, so that a long pipeline does not hold up the others. */
    private static final int MAX_READ_BYTES = 64 * 1024;

    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 1024 * 1024);

    /** A port, and the objects that the connections to it share on each event loop. */
    private static final class Service {
        final int port;
        final PortLimits.Port clients;
        private final Supplier<RequestHandler> handlers;
        private final Map<EventLoop, EventLoopContext> workers = new ConcurrentHashMap<>();

        Service(int port, boolean isMain, Supplier<RequestHandler> handlers) {
            this.port = port;
            this.clients = new PortLimits.Port(isMain);
            this.handlers = handlers;
        }

        /** Must be called on {@code loop}. */
        EventLoopContext workerOf(EventLoop loop) {
            return workers.computeIfAbsent(loop, _ -> new EventLoopContext(handlers));
        }
    }

    final ClientWarnings warnings;

    private final Sockets sockets;
    private final NodeRuntime runtime;

    private final NetworkStats stats;
    private final EventLoopGroup loops;
    private final List<Channel> channels = new ArrayList<>();
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Set<ClientPipe> pipes = ConcurrentHashMap.newKeySet();
    private final Set<RelayLink> links = ConcurrentHashMap.newKeySet();
    private final List<Service> services = new ArrayList<>();
    private final PortLimits limits = new PortLimits();

    private @Nullable TlsAcceptor tlsEntrance; // set before the first connection
    private @Nullable UnixSocket unixSocket;
    private volatile RenamedCommands renamed = RenamedCommands.NONE;
    private volatile ListenerSettings settings;
    private volatile BooleanSupplier isProtected = () -> false;
    private volatile boolean isServing;
    private volatile boolean isFinishing;

    /** Prepares the event loops; {@link #open} starts to accept. Each loop takes one handler from {@code handlers}. */
    public Listener(Sockets sockets, ListenerSettings settings, Supplier<RequestHandler> handlers, NetworkStats stats) {
        this.sockets = sockets;
        this.runtime = sockets.runtime();
        this.warnings = new ClientWarnings(runtime);
        this.settings = settings;
        this.services.add(new Service(settings.port(), true, handlers));
        this.stats = stats;
        this.loops = sockets.newLoops(ThreadOptions.keepingJvm("client"), settings.eventLoops(), io -> {
            MeteredIoHandler meter = new MeteredIoHandler(runtime, io);
            stats.loops.add(meter);
            return meter;
        });
    }

    /**
     * Adds a port whose requests are answered by other handlers. It uses TLS if there is no {@linkplain #listenWithTls
     * port without TLS}. It has a limit of clients of its own. Must be called before {@link #bind}.
     */
    public void alsoOn(int port, Supplier<RequestHandler> handlers) {
        services.add(new Service(port, false, handlers));
    }

    /**
     * Also listens on a port with TLS. Must be called before {@link #bind}. If the settings have the port 0, there is
     * no port for the same clients without TLS.
     */
    public void listenWithTls(int port, ServerTls tls) {
        tlsEntrance = new TlsAcceptor(runtime, port, tls, settings.eventLoops(), stats);
    }

    /** Also serves the clients of the main port at a Unix socket. Must be called before {@link #bind}. */
    public void alsoOn(UnixSocket socket) {
        unixSocket = socket;
    }

    /** Sets the names by which new clients must call commands. */
    public void rename(RenamedCommands commands) {
        renamed = commands;
    }

    RenamedCommands renamed() {
        return renamed;
    }

    /** Uses other keys, certificates and settings for new connections. */
    public void tls(ServerTls newTls) {
        Objects.requireNonNull(tlsEntrance, "no port with TLS").tls(newTls);
    }

    /** Starts to accept connections on every address. */
    public void open() throws IOException {
        bind();
        serve();
    }

    /** Listens on every address. Clients that connect have to wait until {@link #serve}. */
    public void bind() throws IOException {
        TlsAcceptor withTls = tlsEntrance;
        Service main = services.get(0);
        if (main.port != 0 || withTls == null && unixSocket == null) {
            bind(main.port, channel -> accept(channel, main));
        }
        if (withTls != null) {
            bind(withTls.port(), channel -> acceptWithTls(channel, main, withTls));
        }
        for (Service service : services.subList(1, services.size())) {
            bind(
                    service.port,
                    withTls != null && main.port == 0
                            ? channel -> acceptWithTls(channel, service, withTls)
                            : channel -> accept(channel, service));
        }
        if (unixSocket != null) {
            channels.add(unixSocket.bind(accepting(sockets.newServer(loops), this::accept)));
        }
    }

    private void bind(int port, Consumer<Channel> accept) throws IOException {
        ServerBootstrap bootstrap =
                accepting(sockets.newServer(loops), accept).option(ChannelOption.SO_REUSEADDR, true);
        for (String address : sockets.separate(settings.bindAddresses())) {
            channels.add(sockets.listen(bootstrap, address, port));
        }
    }

    private ServerBootstrap accepting(ServerBootstrap bootstrap, Consumer<Channel> accept) {
        return bootstrap
                .option(ChannelOption.SO_BACKLOG, settings.backlog())
                .option(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        configure(channel.config());
                        accept.accept(channel);
                    }
                });
    }

    private static void configure(ChannelConfig config) {
        config.setOption(ChannelOption.TCP_NODELAY, true);
        config.setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);

        config.setOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES).maxMessagesPerRead(1));
        config.setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK);
    }

    /** Accepts the connections that wait, and all later ones. */
    public void serve() {
        isServing = true;
        channels.forEach(channel -> channel.config().setAutoRead(true));
    }

    /** The event loops of the clients. */
    public EventLoopGroup loops() {
        return loops;
    }

    /**
     * Serves an active channel on one of the {@link #loops}, like a client of the main port. The caller has proven that
     * the other end is a node of this cluster: see {@link Connection#isFromNode}.
     */
    public void acceptFromNode(Channel channel) {
        channel.attr(Connection.FROM_NODE).set(true);
        configure(channel.config());
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false); // until a Connection handles it
        // The node speaks first. An earlier refusal could get lost in the end of its handshake.
        channel.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object firstRequest) {
                if (isServing) {
                    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
                    accept(channel);
                } else {
                    reject(channel, NOT_SERVING);
                }
                context.fireChannelActive()
                        .fireChannelRead(firstRequest)
                        .pipeline()
                        .remove(this);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                context.close(); // the other node reports its failed link
            }
        });
    }

    /** Serves a client that another node relays. Returns null if it was refused. */
    @Nullable Connection acceptRelayed(Channel stream, Origin origin, boolean wasAdmitted) {
        stream.attr(Addresses.ORIGIN).set(origin);
        stream.config().setWriteBufferWaterMark(WATER_MARK);
        Service main = services.get(0);
        if (!isServing) {
            reject(stream, NOT_SERVING);
        } else if (admit(stream, main, wasAdmitted ? Integer.MAX_VALUE : settings.maxClients())) {
            letIn(stream, main);
        } else {
            reject(stream, TOO_MANY);
        }
        Connection connection = stream.pipeline().get(Connection.class);
        return connection == null ? null : activate(stream, connection);
    }

    /** Serves a client of the main port that was admitted before. */
    Connection acceptAgain(Channel socket) {
        socket.config().setWriteBufferWaterMark(WATER_MARK);
        Connection connection = new Connection(services.get(0).workerOf(socket.eventLoop()), this);
        socket.pipeline().addLast(connection);
        return activate(socket, connection);
    }

    private static Connection activate(Channel channel, Connection connection) {
        connection.channelActive(channel.pipeline().context(connection));
        return connection;
    }

    /** Whether all ports for clients use TLS. */
    boolean isTlsOnly() {
        return tlsEntrance != null && services.get(0).port == 0;
    }

    void accept(Channel channel) {
        accept(channel, services.get(0));
    }

    private void accept(Channel channel, Service service) {
        if (admit(channel, service, settings.maxClients())) {
            letIn(channel, service);
        } else {
            reject(channel, TOO_MANY);
        }
    }

    /** The client of a rejected connection does not learn the reason, because it expects a handshake first. */
    private void acceptWithTls(Channel channel, Service service, TlsAcceptor entrance) {
        if (admit(channel, service, settings.maxClients())) {
            entrance.shakeHands(channel, secured -> letIn(secured, service));
        } else {
            stats.connectionsRejected.increment();
            channel.close();
        }
    }

    /** Sets how many sockets all ports together may have. */
    public void limitSockets(int most) {
        limits.maxSockets(most);
    }

    /** Whether the main port would refuse the next client from another machine, because there are too many. */
    public boolean isFull() {
        return limits.isFull(services.get(0).clients, settings.maxClients());
    }

    /** Counts the connection until it is closed. Returns false if there are too many. */
    private boolean admit(Channel channel, Service service, int maxClients) {
        stats.connectionsReceived.increment();
        boolean hasSocket = !channel.hasAttr(Addresses.ORIGIN);
        boolean isLoopback = !channel.hasAttr(Connection.FROM_NODE) && Addresses.isFromThisHost(channel);
        if (!limits.tryAdmit(service.clients, maxClients, hasSocket, isLoopback)) {
            return false;
        }
        channel.closeFuture().addListener(closed -> limits.release(service.clients, hasSocket));
        if (hasSocket) {
            keepAlive(channel.config(), settings.keepAliveSeconds());
        }
        return true;
    }

    private void letIn(Channel channel, Service service) {
        if (!Addresses.isFromThisHost(channel) && isProtected.getAsBoolean()) {
            reject(channel, DENIED);
        } else {
            channel.pipeline().addLast(new Connection(service.workerOf(channel.eventLoop()), this));
        }
    }

    /**
     * After a silence, sends three probes, a third of it apart, as Redis does. Ignores options that the platform lacks.
     */
    private static void keepAlive(ChannelConfig channel, int seconds) {
        if (seconds > 0) {
            channel.setOption(ChannelOption.SO_KEEPALIVE, true);
            channel.setOption(EpollChannelOption.TCP_KEEPIDLE, seconds);
            channel.setOption(EpollChannelOption.TCP_KEEPINTVL, Math.max(1, seconds / 3));
            channel.setOption(EpollChannelOption.TCP_KEEPCNT, 3);
        }
    }

    private void reject(Channel channel, byte[] error) {
        stats.connectionsRejected.increment();
        channel.writeAndFlush(Unpooled.wrappedBuffer(error)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Rejects clients from other machines whenever {@code condition} is true. */
    public void protectWhile(BooleanSupplier condition) {
        isProtected = condition;
    }

    /** The port without TLS. If there is none, the port with TLS; 0 if there is only a Unix socket. */
    public int port() {
        return channels.get(0).localAddress() instanceof InetSocketAddress address ? address.getPort() : 0;
    }

    /**
     * Applies new settings. Limits of requests apply at once, limits of connections to new connections. Addresses,
     * port, backlog and event loops do not change.
     */
    public void follow(ListenerSettings newSettings) {
        settings = newSettings;
    }

    /** The open connections, as a live view. */
    public Set<Connection> connections() {
        return connections;
    }

    /** The event loops as executors. */
    public List<ScheduledExecutorService> executors() {
        List<ScheduledExecutorService> executors = new ArrayList<>();
        loops.forEach(executors::add);
        return executors;
    }

    void opened(Connection connection) {
        connections.add(connection);
        if (isFinishing) { // it was accepted before, and finish may not have seen it
            connection.finish();
        }
    }

    void opened(ClientPipe pipe) {
        pipes.add(pipe);
    }

    void closed(ClientPipe pipe) {
        pipes.remove(pipe);
    }

    void opened(RelayLink link) {
        links.add(link);
        link.whenClosed(() -> links.remove(link));
    }

    /** Creates an empty reservation, on the event loop of a channel. */
    BufferReservation newReservation(Channel channel) {
        return new BufferReservation(
                services.get(0).workerOf(channel.eventLoop()).handler.budget());
    }

    /** The number of clients that this node relays to another one, or that wait for that. */
    public int relayedClients() {
        return pipes.size();
    }

    /** Whether new clients are accepted. */
    public boolean isServing() {
        return isServing;
    }

    /** Whether {@link #finish} was called. */
    public boolean isFinishing() {
        return isFinishing;
    }

    void closed(Connection connection) {
        connections.remove(connection);
    }

    ListenerSettings settings() {
        return settings;
    }

    NodeRuntime runtime() {
        return runtime;
    }

    NetworkStats stats() {
        return stats;
    }

    private void stopAccepting() {
        isServing = false;
        channels.forEach(channel -> runtime.awaitUninterruptibly(channel.close()::await, TimeUnit.SECONDS.toNanos(1)));
    }

    /**
     * Stops accepting connections, and closes each open one after the replies to the requests that were read. Returns
     * when all are closed, or after the timeout. {@link #close} must follow.
     */
    public void finish(long timeoutMs) {
        stopAccepting();
        isFinishing = true;
        List<Connection> open = List.copyOf(connections);
        List<ClientPipe> relayed = List.copyOf(pipes);
        List<RelayLink> called = List.copyOf(links);
        CountDownLatch closed = new CountDownLatch(open.size() + relayed.size() + called.size());
        for (Connection connection : open) {
            connection.whenClosed(closed::countDown);
            connection.finish();
        }
        for (ClientPipe pipe : relayed) {
            pipe.whenClosed(closed::countDown);
            pipe.drain();
        }
        for (RelayLink link : called) {
            link.whenClosed(closed::countDown);
            link.finish();
        }
        try {
            if (!runtime.await(closed::await, TimeUnit.MILLISECONDS.toNanos(timeoutMs))) {
                log.warn(
                        "{} connections are cut off, and may lack replies to requests that have run",
                        closed.getCount());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes every connection and stops the event loops. */
    @Override
    public void close() {
        stopAccepting();
        connections.forEach(Connection::close);
        sockets.stop(loops, TimeUnit.SECONDS.toNanos(3));
        if (tlsEntrance != null) {
            tlsEntrance.close();
        }
    }
}
