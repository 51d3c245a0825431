package dev.rondo.server.net;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;

/** What the addresses of a socket tell. */
final class Addresses {
    /** Set for the channels of relayed clients. */
    static final AttributeKey<Origin> ORIGIN = AttributeKey.valueOf(Addresses.class, "origin");

    /** Set for the clients of a Unix socket. */
    static final AttributeKey<Path> SOCKET_FILE = AttributeKey.valueOf(Addresses.class, "socketFile");

    private Addresses() {}

    /** Whether the client runs on the same machine as the node that it has connected to. */
    static boolean isFromThisHost(Channel channel) {
        if (channel.hasAttr(ORIGIN)) {
            return channel.attr(ORIGIN).get().isLoopback();
        }
        return channel.hasAttr(SOCKET_FILE)
                || channel.remoteAddress() instanceof InetSocketAddress inet
                        && inet.getAddress() != null
                        && inet.getAddress().isLoopbackAddress();
    }

    /** An address of the channel as {@code ip:port}, {@code [ipv6]:port} or {@code path:0}; else {@code ?:0}. */
    static String text(Channel channel, SocketAddress address) {
        if (channel.hasAttr(SOCKET_FILE)) {
            return channel.attr(SOCKET_FILE).get() + ":0";
        }
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? NetUtil.toSocketAddressString(NetUtil.toAddressString(inet.getAddress()), inet.getPort())
                : "?:0";
    }
}
