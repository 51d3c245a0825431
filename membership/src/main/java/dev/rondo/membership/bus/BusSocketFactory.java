package dev.rondo.membership.bus;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.Agreement;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.membership.security.IncompatiblePeerException;
import dev.rondo.membership.security.PeerUser;
import dev.rondo.runtime.NodeRuntime;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jgroups.PhysicalAddress;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives JGroups its sockets, and runs both sides of their {@linkplain ClusterSecurity handshake}. JGroups gets no byte
 * from a peer that has not proven the cluster secret or its user. Thread-safe.
 */
final class BusSocketFactory extends DefaultSocketFactory {

    static final String SERVICE = "bus";

    // The first byte that a port for clients answers to a hello.
    private static final int RESP_ERROR = '-';
    private static final int TLS_ALERT = 21;

    private static final Logger LOG = LoggerFactory.getLogger(BusSocketFactory.class);

    private final ClusterSecurity security;
    private final SeedDiscovery discovery;
    private final Consumer<IpAddress> whenClosedByPeer;
    private final int silenceMs;
    private final Set<BusSocket> open = ConcurrentHashMap.newKeySet();
    private final RateLimitedWarning violations =
            new RateLimitedWarning(NodeRuntime.system(), LOG, "bus connections closed for breaking the protocol");
    private volatile boolean hasCrashed;

    /** @param whenClosedByPeer gets the address of a node that has closed a connection without a goodbye */
    BusSocketFactory(BusConfig config, SeedDiscovery discovery, Consumer<IpAddress> whenClosedByPeer) {
        this.security = config.security();
        this.discovery = discovery;
        this.whenClosedByPeer = whenClosedByPeer;
        this.silenceMs = 2 * config.heartbeatTimeoutMs();
    }

    @Override
    public Socket createSocket(String service) {
        return new BusSocket(this, new Socket(Proxy.NO_PROXY));
    }

    @Override
    public ServerSocket createServerSocket(String service) throws IOException {
        return new BusServerSocket(this);
    }

    /** The caller's side of the handshake. */
    BusSocket.Session call(Socket tcp, InetSocketAddress address, int connectTimeoutMs) throws IOException {
        tcp.setReuseAddress(true); // or the random local port could keep another node from listening there
        tcp.connect(address, connectTimeoutMs);
        if (address.equals(tcp.getLocalSocketAddress())) {
            throw new ConnectException("nobody listens, and TCP has connected the socket to itself");
        }
        IpAddress peer = new IpAddress(address);
        Hello answer = greet(tcp, peer);
        try {
            Socket secure = security.agreeWith(answer, userOf(tcp, answer)).secure(tcp, SERVICE, true);
            return new BusSocket.Session(
                    peer, new BufferedInputStream(secure.getInputStream()), secure.getOutputStream());
        } catch (IncompatiblePeerException e) {
            discovery.refusedBy(peer, answer, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private Hello greet(Socket tcp, IpAddress peer) throws IOException {
        tcp.getOutputStream()
                .write(HelloCodec.encode(
                        security.hello().toBuilder().setLineEnd("\n").build()));
        PushbackInputStream in = new PushbackInputStream(tcp.getInputStream());
        int first = in.read();
        if (first == RESP_ERROR || first == TLS_ALERT) {
            discovery.metClientPort(peer);
            throw new ConnectException(peer + " is a client port");
        }
        if (first >= 0) {
            in.unread(first);
        }
        return HelloCodec.read(in);
    }

    /** The called node's side of the handshake. Returns the socket to use from now on. */
    Socket answer(Socket tcp, Hello caller) throws IOException {
        PeerUser user = userOf(tcp, caller);
        Agreement agreement;
        try {
            agreement = security.agreeWith(caller, user);
        } catch (IncompatiblePeerException e) {
            discovery.refusedCaller(tcp.getInetAddress(), String.valueOf(e.getMessage()));
            throw e;
        } finally {
            tcp.getOutputStream().write(HelloCodec.encode(discovery.withPresence(security.answerTo(caller, user))));
        }
        return agreement.secure(tcp, SERVICE, false);
    }

    private PeerUser userOf(Socket tcp, Hello peer) {
        InetSocketAddress local = (InetSocketAddress) tcp.getLocalSocketAddress();
        return security.askForUser(peer, local, (InetSocketAddress) tcp.getRemoteSocketAddress())
                .map(Supplier::get)
                .orElse(PeerUser.UNKNOWN);
    }

    /**
     * A connection is closed if nothing arrives for this time, and the next message makes a new one. TCP doubles its
     * pause after each lost packet, so a link that was broken for a minute could stay unused for another one.
     */
    int silenceMs() {
        return silenceMs;
    }

    /** See {@link BusSocket#reaches}. */
    boolean reaches(PhysicalAddress address) {
        return open.stream().anyMatch(socket -> socket.reaches((IpAddress) address));
    }

    /** Number of connections that were closed because of bad bytes, a failed TLS handshake, or a full queue. */
    long violations() {
        return violations.count();
    }

    int openSockets() {
        return open.size();
    }

    /** Closes all present and future connections without a goodbye, as the end of the process would. */
    void crash() {
        hasCrashed = true;
        open.forEach(BusSocket::abort);
    }

    void opened(BusSocket socket) {
        open.add(socket);
        if (hasCrashed) {
            socket.abort();
        }
    }

    void released(BusSocket socket) {
        open.remove(socket);
    }

    void closedByPeer(IpAddress peer) {
        whenClosedByPeer.accept(peer);
    }

    /** A connection that merely ends is no violation. Two nodes that call each other at once drop one call. */
    void failed(InetSocketAddress remote, Exception failure) {
        boolean hasEnded = failure.getCause() instanceof EOFException || failure.getCause() instanceof SocketException;
        if (failure instanceof ProtocolException
                || failure instanceof InvalidProtocolBufferException
                || failure instanceof RuntimeException
                || failure instanceof SSLException && !hasEnded) {
            violations.happened(remote + ", " + failure.toString().replaceAll("\\p{C}", "?"));
        } else {
            LOG.trace("the connection to {} has ended", remote, failure);
        }
    }
}
