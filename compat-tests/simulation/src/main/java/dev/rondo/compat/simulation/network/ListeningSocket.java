package dev.rondo.compat.simulation.network;

import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** An open port. The host accepts connections, whether or not the process runs. */
final class ListeningSocket {

    private final Host host;
    private final int port;
    private final Runnable whenConnected;
    private final Queue<TcpSocket> backlog = new ArrayDeque<>();

    ListeningSocket(Host host, InetSocketAddress local, Runnable whenConnected) throws BindException {
        host.requireFree(local);
        this.host = host;
        this.port = local.getPort();
        this.whenConnected = whenConnected;
        host.listeners.put(port, this);
    }

    void connected(TcpSocket socket) {
        backlog.add(socket);
        whenConnected.run();
    }

    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    @Nullable TcpSocket accept() {
        return backlog.poll();
    }

    void close() {
        host.listeners.remove(port, this);
        backlog.forEach(TcpSocket::abort);
        backlog.clear();
    }
}
