package dev.rondo.membership.bus;

import dev.rondo.membership.bus.Handshake.Refusal;
import dev.rondo.membership.bus.Handshake.Reply;
import dev.rondo.membership.bus.Handshake.Seals;
import dev.rondo.membership.bus.data.Opening;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.NioConnection;
import org.jgroups.blocks.cs.NioServer;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.SocketFactory;
import org.jgroups.util.ThreadFactory;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server of one port of the bus: a JGroups server with {@link SealedConnection}s. JGroups believes the address that
 * a caller names, and replaces its connection to the real node by the caller's. Here a connection counts only after the
 * other end has proven that it knows the cluster's secret.
 *
 * <p>Two nodes that call each other at the same time keep one of the two connections, as in JGroups: the one that the
 * node with the higher address has made. The other connection is read until the node that made it closes it, so nothing
 * is lost. Any thread.
 */
final class SealedServer extends NioServer {

    /**
     * Maximum size in bytes of a frame from a node that has proven the secret. Batches have 240 KB, but views are not
     * fragmented, and a view of 4096 members takes half a megabyte.
     */
    static final int MAX_FRAME_BYTES = 1 << 20;

    /**
     * Maximum number of accepted connections without a greeting, and of those with a greeting that may be a recording.
     * If there is one more of a kind, the oldest of that kind is closed. A real node spends only a moment in each
     * state, so neither silent callers nor recordings push it out.
     */
    static final int MAX_UNPROVEN = 128;

    /** Maximum time until an accepted connection has proven the secret. */
    static final int PROOF_TIMEOUT_MS = 5000;

    /** Maximum time until a called node answers. It is longer than {@link Arrivals} waits for a node that hangs. */
    static final int ANSWER_TIMEOUT_MS = 15_000;

    /** The time between two looks at all connections. */
    private static final int LOOK_MS = 250;

    /** A TCP connect is given up if it is still pending after this number of looks. */
    static final int DIAL_LOOKS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(SealedServer.class);
    private static final int MAX_SEND_BUFFERS = 256;

    /** Handles contacts with nodes that do not belong to the cluster. */
    interface Strangers {

        /** The answer to callers that do not belong to the cluster. */
        Refusal presence();

        /** Called when a node that seems to belong to another cluster has called. Its claims are not verified. */
        void called(IpAddress caller, ClusterMark theirs);

        /** Called when a node that this one has called belongs to another cluster. */
        void refused(IpAddress called, Refusal refusal);
    }

    /** Takes over the connections that do not belong to JGroups. */
    interface DataConnections {

        /** Called on the reading thread, so it must not block. If it throws, the socket is closed. */
        void take(Opening opening, IpAddress caller, SocketChannel socket, Seals seals) throws IOException;
    }

    private final BusKey key;
    private final Strangers strangers;
    private final TimeScheduler timer;
    private volatile DataConnections dataConnections = (opening, caller, socket, seals) -> {
        throw new ProtocolException("a data connection to a port that takes none");
    };
    private @Nullable Future<?> watch;
    private volatile int maxSilentLooks; // 0: stalled connections stay
    private final RareWarning distrusted =
            new RareWarning(LOG, "connections closed that did not speak as the bus does");

    /** All accepted connections that are open. */
    private final Set<SealedConnection> accepted = ConcurrentHashMap.newKeySet();

    /** The content of the current frame. Confined to the reading thread. */
    private byte[] content = new byte[Handshake.MAX_BYTES];

    /** Listens on {@code port}. Reads nothing until it is started. */
    SealedServer(
            BusKey key,
            Strangers strangers,
            ThreadFactory threads,
            SocketFactory sockets,
            TimeScheduler timer,
            InetAddress bindAddress,
            int port)
            throws Exception {
        super(threads, sockets, bindAddress, port, port, null, 0, 0);
        this.key = key;
        this.strangers = strangers;
        this.timer = timer;
        usePeerConnections(true);
        useDirectMemory(false); // direct memory that strangers caused would be released late
        maxSendBuffers(MAX_SEND_BUFFERS);
    }

    BusKey key() {
        return key;
    }

    IpAddress address() {
        return (IpAddress) localAddress();
    }

    void passDataConnectionsTo(DataConnections taker) {
        dataConnections = taker;
    }

    DataConnections dataConnections() {
        return dataConnections;
    }

    /** Number of connections that were closed because they did not follow the protocol of the bus. */
    long distrusted() {
        return distrusted.count();
    }

    @Override
    public synchronized void start() throws Exception {
        super.start();
        watch = timer.scheduleWithFixedDelay(
                () -> closeSilent(System.nanoTime()), LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS, false);
    }

    /**
     * Closes stalled connections from now on, so that the next message makes a new one. TCP doubles its pause after
     * each lost packet, up to two minutes. So a link that was broken for a minute could stay unused for another one.
     *
     * <p>A connection is stalled if its call is not accepted within a second, or if nothing arrives for {@code
     * silenceMs}. Silence is counted in looks, not in time. So a paused process closes no connection with unread data.
     */
    void closeStalledAfter(int silenceMs) {
        maxSilentLooks = (silenceMs + LOOK_MS - 1) / LOOK_MS;
    }

    @Override
    public synchronized void stop() {
        if (watch != null) {
            watch.cancel(false);
        }
        super.stop();
        accepted.forEach(Util::close);
        accepted.clear();
    }

    // ---- connections -----------------------------------------------------------------------------------------------

    @Override
    protected NioConnection createConnection(Address destination) throws Exception {
        return new SealedConnection((IpAddress) destination, this);
    }

    @Override
    protected void handleAccept(SelectionKey ready) throws Exception {
        SocketChannel socket = channel.accept();
        if (socket == null) {
            return;
        }
        try {
            SealedConnection connection = new SealedConnection(socket, this);
            connection.key(socket.register(selector, SelectionKey.OP_READ, connection));
            accepted.add(connection);
        } catch (IOException | RuntimeException e) { // the caller has disconnected already
            LOG.debug("could not take a connection", e);
            Util.close(socket);
        }
        if (accepted.size() > MAX_UNPROVEN) {
            closeOneTooMany(false);
            closeOneTooMany(true);
        }
    }

    private void closeOneTooMany(boolean hasGreeted) {
        long nowNs = System.nanoTime();
        List<SealedConnection> unproven = accepted.stream()
                .filter(each -> !each.isProven() && each.hasGreeted() == hasGreeted)
                .toList();
        if (unproven.size() > MAX_UNPROVEN) {
            unproven.stream()
                    .max(Comparator.comparingLong(each -> each.ageNs(nowNs)))
                    .ifPresent(this::closeConnection);
        }
    }

    /** Closes connections that have not proven the secret in time, and stalled ones. */
    void closeSilent(long nowNs) {
        accepted.removeIf(SealedConnection::isClosed);
        accepted.forEach(each -> closeSilent(each, nowNs, PROOF_TIMEOUT_MS));
        conns.values().forEach(each -> closeSilent((SealedConnection) each, nowNs, ANSWER_TIMEOUT_MS));
        if (maxSilentLooks > 0) {
            conns.values().forEach(each -> closeIfStalled((SealedConnection) each));
        }
    }

    private void closeIfStalled(SealedConnection connection) {
        int looks = connection.countSilence();
        if (connection.isProven() ? looks > maxSilentLooks : looks > DIAL_LOOKS && connection.isDialing()) {
            closeConnection(connection);
        }
    }

    private void closeSilent(SealedConnection connection, long nowNs, int timeoutMs) {
        if (!connection.isProven() && connection.ageNs(nowNs) > TimeUnit.MILLISECONDS.toNanos(timeoutMs)) {
            closeConnection(connection);
        }
    }

    /** Notifies the listeners only if the connection was the current one to its peer. */
    @Override
    public void closeConnection(Connection connection, boolean notify) {
        Address peer = connection.peerAddress();
        super.closeConnection(connection, notify && peer != null && conns.get(peer) == connection);
        accepted.remove(connection);
    }

    /** Called when an accepted connection has proven the secret. It counts from now on. */
    void proven(SealedConnection connection) {
        Address peer = connection.peerAddress();
        Lock lock = getLock(peer);
        lock.lock();
        try {
            if (!connected(conns.get(peer)) || local_addr.compareTo(peer) < 0) {
                notifyConnectionEstablished(connection);
                replaceConnection(peer, connection);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void replaceConnection(Address peer, Connection connection) {
        Connection previous = conns.get(peer);
        boolean wasOpen = connected(previous);
        super.replaceConnection(peer, connection);
        if (wasOpen && previous instanceof SealedConnection sealed) {
            try {
                sealed.giveWaitingTo(connection);
            } catch (Exception e) {
                LOG.debug("could not send to {}", peer, e);
            }
        }
    }

    // ---- called by connections -------------------------------------------------------------------------------------

    Reply answer(byte[] hello) throws IOException {
        Reply reply = Handshake.answer(key, address(), strangers.presence(), hello);
        if (reply.seals() == null) {
            strangers.called(reply.caller(), reply.mark());
        }
        return reply;
    }

    void refused(IpAddress called, Refusal refusal) {
        strangers.refused(called, refusal);
    }

    void distrust(SealedConnection connection, Exception reason) {
        distrusted.happened(connection.remote() + ", " + reason);
    }

    /** A buffer of at least this size, valid until the next frame is read. */
    byte[] room(int bytes) {
        if (content.length < bytes) {
            content = new byte[Math.max(bytes, Math.min(2 * content.length, MAX_FRAME_BYTES))];
        }
        return content;
    }
}
