package dev.rondo.server.transport;

import static dev.rondo.server.transport.Purpose.GATEWAY;
import static dev.rondo.server.transport.TestNodes.OPEN;
import static dev.rondo.server.transport.TestNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.membership.security.SocketOwners;
import dev.rondo.membership.security.UserBarrier;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.transport.TestNodes.Node;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transports without a secret. A node that claims to be somebody else sees all others as another user's. */
@Timeout(60)
class TransportUsersTest {
    private static final ClusterSecurity OF_ANOTHER_USER =
            OPEN.onlyFor(new SocketOwners(Path.of("/proc/self"), 4_000_000_000L));

    private final TestNodes nodes = new TestNodes();
    private final EventLoopGroup loops = Sockets.system().newLoops("test", 1);
    private final AtomicInteger taken = new AtomicInteger();

    @AfterEach
    void stop() {
        nodes.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private Node called(ClusterSecurity security, Node caller) throws IOException {
        Node called = nodes.start(security);
        called.transport.accept(GATEWAY, loops, (from, channel) -> taken.incrementAndGet());
        caller.sees(called);
        return called;
    }

    private Future<Channel> call(Node from, Node to) {
        return from.transport.connect(to.identity, GATEWAY, loops.next());
    }

    private static void assertFails(String reason, Future<Channel> call) {
        String failure = String.valueOf(call.awaitUninterruptibly().cause());
        assertTrue(failure.contains(reason), failure);
    }

    /** A gateway opens a link for each client that blocks. */
    @Test
    void nodesOfOneUserOpenManyLinksAtOnce() throws IOException {
        ClusterSecurity security = UserBarrier.system().protect(OPEN);
        Node caller = nodes.start(security);
        Node called = called(security, caller);

        List<Future<Channel>> calls = Stream.generate(() -> call(caller, called))
                .limit(3 * Acceptor.MAX_HANDSHAKES)
                .toList();

        calls.forEach(Future::syncUninterruptibly);
        eventually(() -> taken.get() == calls.size());
        assertEquals(0, called.stats().refusedCalls());
    }

    @Test
    void callsThatWaitForTheirTurnFailWithThoseBeforeThem() throws IOException {
        Node caller = nodes.start(OPEN);
        Node expected = called(OPEN, caller);
        try (ServerSocket frozen = new ServerSocket(0, Acceptor.MAX_HANDSHAKES, InetAddress.getLoopbackAddress())) {
            caller.directory.put(expected.id, (InetSocketAddress) frozen.getLocalSocketAddress());
            List<Future<Channel>> calls = Stream.generate(() -> call(caller, expected))
                    .limit(CallQueue.MAX_RUNNING + 1)
                    .toList();

            try (Socket first = frozen.accept()) {
                HelloCodec.read(first.getInputStream());
            }

            assertFails("it has closed the connection", calls.getLast());
            caller.sees(expected);
            call(caller, expected).syncUninterruptibly();
        }
    }

    @Test
    void aCallerOfAnotherUserIsRefusedAndLearnsThatItNeedsASecret() throws IOException {
        Node caller = nodes.start(OPEN);
        Node called = called(OF_ANOTHER_USER, caller);

        assertFails("need the same cluster-secret", call(caller, called));

        eventually(() -> called.stats().refusedCalls() == 1);
        assertEquals(0, taken.get());
    }

    @Test
    void aListenerOfAnotherUserGetsNothingButTheHello() throws IOException {
        Node caller = nodes.start(OF_ANOTHER_USER);
        Node expected = called(OPEN, caller);
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            caller.directory.put(expected.id, (InetSocketAddress) listener.getLocalSocketAddress());
            Future<Channel> call = call(caller, expected);
            try (Socket stranger = listener.accept()) {
                assertEquals(OPEN.hello(), HelloCodec.read(stranger.getInputStream()));
                stranger.getOutputStream().write(HelloCodec.encode(OPEN.hello()));

                assertEquals(-1, stranger.getInputStream().read());
            }
            assertFails("runs as another system user than this one", call);
        }
    }
}
