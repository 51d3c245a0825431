package dev.rondo.server.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** What the addresses of a socket tell. */
final class Addresses {
    /** Set for the channels of relayed clients. */
    static final AttributeKey<Origin> ORIGIN = AttributeKey.valueOf(Addresses.class, "origin");

    private Addresses() {}

    /** Whether the client runs on the same machine as the node that it has connected to. */
    static boolean isFromThisHost(Channel channel) {
        if (channel.hasAttr(ORIGIN)) {
            return channel.attr(ORIGIN).get().isLoopback();
        }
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
