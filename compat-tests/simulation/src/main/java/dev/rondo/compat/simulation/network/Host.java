package dev.rondo.compat.simulation.network;

import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A machine on the network: its address, its open ports and its connections. */
public final class Host {

    private static final int FIRST_EPHEMERAL_PORT = 32_768;
    private static final int EPHEMERAL_PORTS = 28_000;

    private final InetAddress address;

    /** What is wrong with the links from this host to others. */
    final Map<Host, List<Impairment>> impairments = new LinkedHashMap<>();

    final Map<Integer, ListeningSocket> listeners = new TreeMap<>();
    final Set<TcpSocket> sockets = new LinkedHashSet<>();

    private boolean isOn = true;
    private int connections;

    Host(InetAddress address) {
        this.address = address;
    }

    /** The address as text. */
    public String name() {
        return address.getHostAddress();
    }

    public InetAddress address() {
        return address;
    }

    public boolean isOn() {
        return isOn;
    }

    /** Forgets all sockets without a word to their peers, and answers no packet until {@link #switchOn}. */
    public void switchOff() {
        isOn = false;
        closeAll();
    }

    public void switchOn() {
        isOn = true;
    }

    /** Closes all sockets, as the operating system does when their process ends. */
    public void closeAll() {
        List.copyOf(listeners.values()).forEach(ListeningSocket::close);
        List.copyOf(sockets).forEach(TcpSocket::close);
    }

    /** Resets both ends of all connections with another host, as a firewall does that has lost its state. */
    public void resetConnectionsWith(Host other) {
        List.copyOf(sockets).stream()
                .filter(socket -> other.address.equals(socket.remote.getAddress()))
                .forEach(TcpSocket::resetBothEnds);
    }

    void requireFree(InetSocketAddress local) throws BindException {
        if (!address.equals(local.getAddress())) {
            throw new BindException("Cannot assign requested address");
        }
        if (listeners.containsKey(local.getPort())) {
            throw new BindException("Address already in use");
        }
    }

    InetSocketAddress nextEphemeralAddress() {
        return new InetSocketAddress(address, FIRST_EPHEMERAL_PORT + connections++ % EPHEMERAL_PORTS);
    }

    @Override
    public int hashCode() {
        return address.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Host host && address.equals(host.address);
    }
}
