package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixSocketTest {
    private final EventLoopGroup loop = Sockets.system().newLoops("test", 1);
    private final ServerBootstrap bootstrap =
            new ServerBootstrap().group(loop).childHandler(new ChannelInboundHandlerAdapter());

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.toList();
        }
    }

    @Test
    void otherUsersCannotReachTheSocketBeforeItHasItsPermissions() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> ofFolderAtBind = new CopyOnWriteArrayList<>();
        bootstrap.handler(new ChannelOutboundHandlerAdapter() {
            @Override
            public void bind(ChannelHandlerContext context, SocketAddress address, ChannelPromise promise)
                    throws Exception {
                ofFolderAtBind.add(permissions(Path.of(address.toString()).resolveSibling(".")));
                super.bind(context, address, promise);
            }
        });
        Path socket = folder.resolve("s");
        Channel channel = new UnixSocket(socket, 0660, "").bind(bootstrap);

        assertEquals(List.of("rwx------"), ofFolderAtBind);
        assertEquals("rw-rw----", permissions(socket));
        assertEquals(List.of(socket), files());
        channel.close().awaitUninterruptibly();
        assertEquals(List.of(), files());
    }

    @Test
    void anUnknownGroupLeavesNoFile() throws IOException {
        UnixSocket socket = new UnixSocket(folder.resolve("s"), 0660, "no-such-group");
        assertThrows(IOException.class, () -> socket.bind(bootstrap));
        assertEquals(List.of(), files());
    }

    @Test
    void aDeviceIsNotTakenForADeadSocket() throws IOException {
        Path device = Files.createSymbolicLink(folder.resolve("s"), Path.of("/dev/null"));
        UnixSocket socket = new UnixSocket(device, 0, "");
        assertThrows(IOException.class, () -> socket.bind(bootstrap));
        assertTrue(Files.isSymbolicLink(device));
    }
}
