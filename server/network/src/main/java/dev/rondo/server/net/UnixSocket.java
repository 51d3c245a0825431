package dev.rondo.server.net;

import dev.rondo.server.file.FileErrors;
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
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;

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

    private static final int FILE_TYPE_BITS = 0170000; // see inode(7)
    private static final int SOCKET_TYPE = 0140000;

    /** Creates the file, and listens. Closing the channel removes the file. */
    Channel bind(ServerBootstrap bootstrap) throws IOException {
        try {
            checkLength(path);
            removeLeftover();
            bootstrap.childAttr(Addresses.SOCKET_FILE, path);
            return mode == 0 && group.isEmpty() ? listen(bootstrap, path) : listenWithPermissions(bootstrap);
        } catch (IOException e) {
            throw new IOException("cannot listen on " + path + ": " + FileErrors.reason(e), e);
        }
    }

    private static void checkLength(Path file) throws IOException {
        if (file.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
            throw new IOException("the path " + file + " has more than " + MAX_PATH_BYTES + " bytes");
        }
    }

    private static Channel listen(ServerBootstrap bootstrap, Path file) throws IOException {
        ChannelFuture bound = Epoll.isAvailable()
                ? bootstrap.channel(EpollServerDomainSocketChannel.class).bind(new DomainSocketAddress(file.toFile()))
                : bootstrap.channel(NioServerDomainSocketChannel.class).bind(UnixDomainSocketAddress.of(file));
        if (!bound.awaitUninterruptibly().isSuccess()) {
            throw new IOException(bound.cause().getMessage());
        }
        return bound.channel();
    }

    /**
     * A new socket listens at once, with the permissions of the umask. A client that connects then stays connected. So
     * the socket begins in a private folder, and moves to its path when it has its permissions.
     */
    private Channel listenWithPermissions(ServerBootstrap bootstrap) throws IOException {
        // The name from Files.createTempDirectory would take a fifth of the longest path.
        Path folder = path.resolveSibling("." + UUID.randomUUID().toString().substring(0, 6));
        Path hidden = folder.resolve("s");
        checkLength(hidden);
        Files.createDirectory(
                folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try {
            Channel channel = listen(bootstrap, hidden);
            try {
                setPermissions(hidden);
                Files.move(hidden, path);
            } catch (IOException e) {
                channel.close().awaitUninterruptibly();
                throw new IOException("unixsocketperm or unixsocketgroup can't be applied: " + e, e);
            }
            channel.closeFuture().addListener(closed -> Files.deleteIfExists(path)); // Netty knows only the old path
            return channel;
        } finally {
            Files.deleteIfExists(hidden);
            Files.delete(folder);
        }
    }

    /** Removes the socket of a server that has crashed, and nothing else. */
    private void removeLeftover() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        if (((int) Files.getAttribute(path, "unix:mode") & FILE_TYPE_BITS) != SOCKET_TYPE) {
            throw new IOException("the file exists, and is no socket");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException e) {
            Files.delete(path);
            return;
        }
        throw new IOException("another server listens there");
    }

    private void setPermissions(Path file) throws IOException {
        if (!group.isEmpty()) {
            GroupPrincipal owners =
                    path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
            Files.setAttribute(file, "posix:group", owners);
        }
        if (mode != 0) {
            Files.setAttribute(file, "unix:mode", mode);
        }
    }
}
