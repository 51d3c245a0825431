package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.transport.Acceptor.Accept;
import dev.rondo.server.transport.Acceptor.Decision;
import dev.rondo.server.transport.Acceptor.Refuse;
import dev.rondo.server.transport.proto.TransportProtos.ConnectRequest;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one node with the other nodes. It sends messages, and opens channels for other protocols. Each
 * node and {@link Purpose} has its own socket and its own bounded queue, so a frozen node delays nobody else.
 *
 * <p>Thread-safe. Only {@link #listen} and {@link #close} block.
 */
public final class Transport implements AutoCloseable {
    static final int MAX_MESSAGE_BYTES = 1 << 30;

    /** Maximum number of nodes outside the view that are remembered. */
    static final int MAX_OUTSIDERS = 256;

    static final String LINK_IS_CUT = "the link is broken on purpose";

    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int PROCESSORS_PER_DATA_LOOP = 4;

    private record ChannelTaker(
            EventLoopGroup loops,
            Function<Identity, @Nullable String> refusals,
            BiConsumer<Identity, Channel> action) {}

    private final Sockets sockets;
    private final NodeRuntime runtime;
    private final Identity self;
    private final Function<NodeId, @Nullable InetSocketAddress> directory;
    private final TransportStats stats;
    private final Map<Purpose, MessageHandler> handlers = new ConcurrentHashMap<>();
    private final Map<Purpose, ChannelTaker> takers = new ConcurrentHashMap<>();
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>(); // changed under this object's lock
    private final AtomicLong sessions = new AtomicLong();

    // Heartbeats wait neither for strangers nor for the encryption of data.
    private final EventLoopGroup acceptLoop;
    private final EventLoopGroup controlLoop;
    private final EventLoopGroup dataLoops;
    private final ExecutorService userChecks; // a task for each unfinished handshake

    private volatile long predecessorCalledAtNs; // at first, when the node began to listen
    private volatile @Nullable Connector connector; // null unless this node listens

    /**
     * Creates a transport that reaches nobody until {@link #listen}.
     *
     * @param directory finds the transport of a node without blocking. If it returns null, the last known address of
     *     the node is used
     */
    public Transport(Sockets sockets, Identity self, Function<NodeId, @Nullable InetSocketAddress> directory) {
        this.sockets = sockets;
        this.runtime = sockets.runtime();
        this.stats = new TransportStats(runtime);
        this.acceptLoop = sockets.newLoops("transport-accept", 1);
        this.controlLoop = sockets.newLoops("transport-control", 1);
        this.dataLoops =
                sockets.newLoops("transport-data", Math.max(1, runtime.processors() / PROCESSORS_PER_DATA_LOOP));
        this.userChecks = runtime.newExecutor("transport-user-check", 1);
        this.self = self;
        this.directory = directory;
    }

    /**
     * Opens the port.
     *
     * @throws IOException with one sentence for the user
     */
    public void listen(InetSocketAddress address, ClusterSecurity security) throws IOException {
        predecessorCalledAtNs = runtime.nanoTime();
        if (address.isUnresolved()) {
            throw new IOException("the bus address " + address.getHostString() + " cannot be resolved");
        }
        ServerBootstrap bootstrap = sockets.newServer(acceptLoop)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new Acceptor(() -> new HelloExchange(security, userChecks, false), this::decide, stats));
        ChannelFuture bound = sockets.bind(bootstrap, address);
        runtime.awaitUninterruptibly(bound::await, Waits.FOREVER);
        if (!bound.isSuccess()) {
            String port = "transport port " + address.getPort() + " (bus port "
                    + (address.getPort() - BusConfig.TRANSPORT_PORT_OFFSET) + " + " + BusConfig.TRANSPORT_PORT_OFFSET
                    + ")";
            String reason = String.valueOf(bound.cause().getMessage());
            throw new BindException(
                    reason.contains("in use")
                            ? port + " is already in use; choose another --cluster-port,"
                                    + " or stop the program that has it"
                            : "cannot listen on " + address.getHostString() + " for " + port + ": " + reason);
        }
        connector = new Connector(sockets, self, address, () -> new HelloExchange(security, userChecks, true));
    }

    // ---- messages ----

    /** Sets who gets the messages of a purpose. Until then, calls for it are refused. */
    public void receive(Purpose purpose, MessageHandler handler) {
        handlers.put(purpose, handler);
    }

    /**
     * Sends a copy of {@code message[0..length)}. Messages of one purpose keep their order. Those of {@link
     * Purpose#REPLICATION} go only to members. All others go to any node with a known address, and can get lost.
     *
     * @return false if the message is not even queued
     */
    public boolean send(NodeId to, Purpose purpose, byte[] message, int length) {
        MessageSender sender = senderTo(to, purpose);
        if (sender == null) {
            return false;
        }
        ByteBuf copy = sockets.allocator().ioBuffer(length).writeBytes(message, 0, length);
        boolean isQueued = sender.send(length, () -> copy);
        if (!isQueued) {
            copy.release();
        }
        return isQueued;
    }

    /**
     * Like the other {@code send}, but an event loop makes the message, and only if there is room for it.
     *
     * @param sizeBytes about the size of the message
     * @param parts their remaining bytes are the message, and must not change any more
     */
    public boolean send(NodeId to, Purpose purpose, long sizeBytes, Supplier<ByteBuffer[]> parts) {
        MessageSender sender = senderTo(to, purpose);
        return sender != null && sender.send(sizeBytes, () -> Unpooled.wrappedBuffer(parts.get()));
    }

    /**
     * The nodes that have confirmed since the last call that bytes of a purpose arrive, or wait for their handler. A
     * node does so twice a second, also in the middle of a message.
     */
    public List<NodeId> takeAdvanced(Purpose purpose) {
        return take(purpose, MessageSender::takeAdvanced);
    }

    /** The nodes that have closed or reset the connection of a purpose since the last call. */
    public List<NodeId> takeDisconnected(Purpose purpose) {
        return take(purpose, MessageSender::takeDisconnected);
    }

    private List<NodeId> take(Purpose purpose, Predicate<MessageSender> sign) {
        List<NodeId> nodes = new ArrayList<>();
        for (Peer peer : peers.values()) {
            MessageSender sender = peer.senders.get(purpose);
            if (sender != null && sign.test(sender)) {
                nodes.add(peer.id);
            }
        }
        return nodes;
    }

    private @Nullable MessageSender senderTo(NodeId node, Purpose purpose) {
        Peer peer = peer(node);
        MessageSender sender = peer.senders.get(purpose);
        return sender != null || connector == null ? sender : addSender(peer, purpose);
    }

    private synchronized @Nullable MessageSender addSender(Peer peer, Purpose purpose) {
        ConnectRequest.Builder request = request(peer.id, purpose).setSession(sessions.incrementAndGet());
        if (purpose.isReliable()) {
            Identity member = peer.member;
            if (member == null) {
                return null;
            }
            request.setCalleeIncarnation(member.incarnation());
        }
        EventLoop loop = loopFor(purpose);
        return peer.senders.computeIfAbsent(
                purpose,
                absent -> new MessageSender(
                        peer, purpose, loop, first -> call(peer, request.setFirstMessage(first), loop), stats));
    }

    private EventLoop loopFor(Purpose purpose) {
        return purpose == Purpose.CONTROL ? controlLoop.next() : dataLoops.next();
    }

    // ---- channels for other protocols ----

    /**
     * Opens a channel to a node that {@linkplain #accept accepts} the purpose. The result completes on {@code loop}.
     * The pipeline then has only the {@link SslHandler}, if any, and the caller speaks first. A failure takes a few
     * seconds at most, and its message is one sentence. The transport never closes such a channel. A broken link only
     * prevents new ones.
     */
    public Future<Channel> connect(Identity to, Purpose purpose, EventLoop loop) {
        if (isCut(to.id())) {
            return loop.newFailedFuture(new IOException(LINK_IS_CUT));
        }
        return call(peer(to.id()), request(to.id(), purpose).setCalleeIncarnation(to.incarnation()), loop);
    }

    /** Calls {@link #connect} for each channel. Openers for the same node and purpose are equal. */
    public ChannelOpener opener(Identity to, Purpose purpose) {
        return new Opener(this, to, purpose);
    }

    private record Opener(Transport transport, Identity to, Purpose purpose) implements ChannelOpener {
        @Override
        public Future<Channel> open(EventLoop loop) {
            return transport.connect(to, purpose, loop);
        }
    }

    boolean isCut(NodeId node) {
        return peer(node).isCut();
    }

    /**
     * Sets who gets the channels that nodes {@linkplain #connect open} for a purpose. Until then, they are refused.
     *
     * @param loops made by the same {@link Sockets}
     * @param taker gets the caller and the active channel, on one of the loops and before any input
     */
    public void accept(Purpose purpose, EventLoopGroup loops, BiConsumer<Identity, Channel> taker) {
        accept(purpose, loops, caller -> null, taker);
    }

    /** @param refusals says why a caller is refused, or returns null; must not block */
    void accept(
            Purpose purpose,
            EventLoopGroup loops,
            Function<Identity, @Nullable String> refusals,
            BiConsumer<Identity, Channel> taker) {
        takers.put(purpose, new ChannelTaker(loops, refusals, taker));
    }

    // ---- handshakes ----

    private static ConnectRequest.Builder request(NodeId callee, Purpose purpose) {
        return ConnectRequest.newBuilder().setCalleeId(callee.hex()).setPurpose(purpose.code);
    }

    private Future<Channel> call(Peer peer, ConnectRequest.Builder request, EventLoop loop) {
        Connector present = connector;
        InetSocketAddress address = lookUp(peer);
        if (present == null || address == null) {
            return loop.newFailedFuture(new IOException("the address of the node is unknown"));
        }
        if (peer.isCut(LinkCut.OUTGOING)) {
            return loop.newFailedFuture(new IOException(LINK_IS_CUT));
        }
        return present.connect(address, request, loop);
    }

    private @Nullable InetSocketAddress lookUp(Peer peer) {
        peer.seenAtNs = runtime.nanoTime();
        InetSocketAddress found = directory.apply(peer.id);
        if (found != null) {
            peer.address = found;
        }
        return peer.address;
    }

    /** For how long this node has listened without a call for another node, which had this address before. */
    public long nanosWithoutCallForPredecessor() {
        return runtime.nanoTime() - predecessorCalledAtNs;
    }

    private Decision decide(ConnectRequest request) throws IOException {
        if (!request.getCalleeId().equals(self.id().hex())) {
            predecessorCalledAtNs = runtime.nanoTime();
            return new Refuse("another node has this address now");
        }
        if (request.hasCalleeIncarnation() && request.getCalleeIncarnation() != self.incarnation()) {
            return new Refuse("the node has restarted");
        }
        Purpose purpose = Purpose.of(request.getPurpose());
        if (purpose == null) {
            return new Refuse("the node knows no connections with purpose " + request.getPurpose());
        }
        Identity caller = new Identity(new NodeId(request.getCallerId()), request.getCallerIncarnation());
        Peer peer = peer(caller.id());
        peer.address = new InetSocketAddress(
                InetAddress.getByAddress(request.getCallerIp().toByteArray()), request.getCallerPort());
        peer.seenAtNs = runtime.nanoTime();
        ChannelTaker taker = takers.get(purpose);
        if (taker == null) {
            return decideForMessages(peer, caller, purpose, request);
        }
        if (peer.isCut()) {
            return new Refuse(LINK_IS_CUT);
        }
        if (taker.loops.isShuttingDown()) {
            return new Refuse("the node stops");
        }
        String refusal = taker.refusals.apply(caller);
        return refusal != null
                ? new Refuse(refusal)
                : new Accept(taker.loops.next(), channel -> taker.action.accept(caller, channel));
    }

    private Decision decideForMessages(Peer peer, Identity caller, Purpose purpose, ConnectRequest request) {
        MessageHandler handler = handlers.get(purpose);
        Identity member = peer.member;
        if (handler == null) {
            return new Refuse("the node takes no " + purpose + " connections now");
        }
        if (purpose.isReliable() && peer.isCut(LinkCut.INCOMING)) {
            return new Refuse(LINK_IS_CUT);
        }
        if (purpose.isReliable() && member != null && !member.equals(caller)) {
            return new Refuse("the node has another incarnation of this one in its view");
        }
        MessageReceiver receiver = peer.receivers.computeIfAbsent(
                purpose, absent -> new MessageReceiver(runtime, peer, purpose, loopFor(purpose), handler, stats));
        return new Accept(
                receiver.loop,
                channel -> receiver.attach(channel, caller, request.getSession(), request.getFirstMessage()));
    }

    /** Prepares a new channel at either end. */
    static void prepare(Channel channel, HelloExchange hello, ChannelHandler handshake) {

        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.pipeline().addLast(hello);
        Frames.addCodec(channel.pipeline(), Frames.MAX_HANDSHAKE_BYTES);
        channel.pipeline().addLast(handshake);
    }

    // ---- peers ----

    private Peer peer(NodeId node) {
        Peer known = peers.get(node);
        return known != null ? known : addPeer(node);
    }

    private synchronized Peer addPeer(NodeId node) {
        List<Peer> outsiders = peers.values().stream()
                .filter(each -> each.member == null && !each.isCut())
                .toList();
        if (outsiders.size() >= MAX_OUTSIDERS) {
            Peer oldest = Collections.min(outsiders, (a, b) -> Long.signum(a.seenAtNs - b.seenAtNs));
            peers.remove(oldest.id);
            oldest.close();
        }
        return peers.computeIfAbsent(node, id -> new Peer(id, runtime.nanoTime()));
    }

    /**
     * Sets the other members of the view, each with its incarnation. Drops the replication messages for nodes that have
     * left or restarted.
     */
    public synchronized void membersChanged(Map<NodeId, Long> members) {
        members.keySet().forEach(node -> lookUp(peer(node)));
        for (Peer peer : peers.values()) {
            Long incarnation = members.get(peer.id);
            Identity member = incarnation == null ? null : new Identity(peer.id, incarnation);
            if (!Objects.equals(member, peer.member)) {
                peer.member = member;
                MessageSender ended = peer.senders.remove(Purpose.REPLICATION);
                if (ended != null) {
                    ended.close();
                }
            }
        }
    }

    /** Breaks the link with a node on purpose, also after that node restarts. Replaces an earlier cut. */
    public void breakLink(NodeId node, LinkCut cut) {
        peer(node).cut(cut);
    }

    public void healLink(NodeId node) {
        peer(node).cut(null);
    }

    /**
     * The event loop of the messages of {@link Purpose#CONTROL}. Raft runs on it too. A task that blocks here stops the
     * heartbeats, and the peers then suspect this node. So no other work may run on it.
     */
    public ScheduledExecutorService controlLoop() {
        return controlLoop;
    }

    public Sockets sockets() {
        return sockets;
    }

    public TransportStats stats() {
        return stats;
    }

    /** Adds this transport's messages with a node to the stats of other traffic. */
    public LinkStats addTraffic(NodeId node, LinkStats other) {
        Peer peer = peers.get(node);
        if (peer == null) {
            return other;
        }
        return new LinkStats(
                other.createTimeMs(),
                other.sentMessages() + peer.sentMessages.sum(),
                other.sentBytes() + peer.sentBytes.sum(),
                other.receivedMessages() + peer.receivedMessages.sum(),
                other.receivedBytes() + peer.receivedBytes.sum());
    }

    /** Runs a task soon. Returns false if the executor has ended. */
    static boolean execute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Closes the port and all connections, and waits up to 3 s until the handlers have returned. */
    @Override
    public void close() {
        connector = null;
        long deadlineNs = runtime.nanoTime() + CLOSE_TIMEOUT_NS;
        sockets.stop(acceptLoop, CLOSE_TIMEOUT_NS);
        userChecks.shutdown();
        peers.values().forEach(Peer::close);
        sockets.stop(controlLoop, deadlineNs - runtime.nanoTime());
        sockets.stop(dataLoops, deadlineNs - runtime.nanoTime());
        try {
            for (Peer peer : peers.values()) {
                for (MessageReceiver receiver : peer.receivers.values()) {
                    receiver.awaitClosed(deadlineNs);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
