package dev.rondo.server.net;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** What the addresses of a socket tell. */
final class Addresses {
    private Addresses() {}

    /** Whether the other side runs on the same machine. */
    static boolean isFromThisHost(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress inet
                && inet.getAddress() != null
                && inet.getAddress().isLoopbackAddress();
    }

    /** The address as {@code ip:port}, or {@code ?:0} if it is unknown. */
    static String text(SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "?:0";
    }
}
