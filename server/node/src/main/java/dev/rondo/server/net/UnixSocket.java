package dev.rondo.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.GroupPrincipal;

/**
 * A Unix domain socket for clients.
 *
 * @param path absolute
 * @param mode the permission bits; 0 leaves them to the umask
 * @param group empty for that of the process
 */
public record UnixSocket(Path path, int mode, String group) {
    /** The limit of Linux. Netty's native transport would cut a longer path. */
    private static final int MAX_PATH_BYTES = 107;

    /** Creates the file, and listens. Closing the channel removes the file. */
    Channel bind(ServerBootstrap bootstrap) throws IOException {
        if (path.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
            throw failure("the path has more than " + MAX_PATH_BYTES + " bytes");
        }
        removeLeftover();
        bootstrap.childAttr(Addresses.SOCKET_FILE, path);
        ChannelFuture bound = Epoll.isAvailable()
                ? bootstrap.channel(EpollServerDomainSocketChannel.class).bind(new DomainSocketAddress(path.toFile()))
                : bootstrap.channel(NioServerDomainSocketChannel.class).bind(UnixDomainSocketAddress.of(path));
        if (!bound.awaitUninterruptibly().isSuccess()) {
            throw failure(String.valueOf(bound.cause().getMessage()));
        }
        try {
            setPermissions();
        } catch (IOException e) {
            bound.channel().close().awaitUninterruptibly();
            throw failure("unixsocketperm or unixsocketgroup can't be applied: " + e);
        }
        return bound.channel();
    }

    /** Removes the socket of a server that has crashed, and nothing else. */
    private void removeLeftover() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        if (!Files.readAttributes(path, BasicFileAttributes.class).isOther()) {
            throw failure("the file exists, and is no socket");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException e) {
            Files.delete(path);
            return;
        } catch (IOException e) {
            throw failure(String.valueOf(e.getMessage()));
        }
        throw failure("another server listens there");
    }

    private void setPermissions() throws IOException {
        if (!group.isEmpty()) {
            GroupPrincipal owners =
                    path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
            Files.setAttribute(path, "posix:group", owners);
        }
        if (mode != 0) {
            Files.setAttribute(path, "unix:mode", mode);
        }
    }

    private IOException failure(String reason) {
        return new IOException("cannot listen on " + path + ": " + reason);
    }
}
