package dev.rondo.server.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Finds free ports of this machine. Thread-safe. */
public final class PortProbe {
    private PortProbe() {}

    /** Whether this port of loopback is free. */
    public static boolean isFree(int port) {
        try {
            Sockets.system().probe(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
