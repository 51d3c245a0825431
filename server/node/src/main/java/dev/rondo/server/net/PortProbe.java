package dev.rondo.server.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;

/**
 * Checks whether a server could listen on a port. The check itself does not listen: a client that waits for the server
 * would connect, and then get a reset. Thread-safe.
 */
public final class PortProbe {
    private PortProbe() {}

    /**
     * Binds the address for a moment.
     *
     * @throws IOException if the port is taken, or if this machine does not have the address
     */
    public static void check(InetSocketAddress address) throws IOException {
        // Java's default socket would take 0.0.0.0 for all IPv6 addresses too.
        try (Socket probe = address.getAddress() instanceof Inet4Address
                ? SocketChannel.open(StandardProtocolFamily.INET).socket()
                : new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        }
    }

    /** Whether this port of loopback is free. */
    public static boolean isFree(int port) {
        try {
            check(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
