package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.LocalCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.membership.security.ProtocolVersions;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the bus does with peers that are slow, silent or newer. */
@Tag("slow")
class BusConnectionsTest extends BusFixture {

    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final int NEVER_MS = 300_000;

    private final Queue<IpAddress> suspects = new ConcurrentLinkedQueue<>();

    private BusSocketFactory factory(int heartbeatTimeoutMs) {
        BusConfig config = config(1, SECRET).withTimeouts(800, heartbeatTimeoutMs, 800);
        return new BusSocketFactory(config, new SeedDiscovery(), suspects::add);
    }

    private static Socket call(BusSocketFactory sockets, ServerSocket listener) throws IOException {
        Socket socket = sockets.createSocket("test");
        socket.connect(listener.getLocalSocketAddress(), 1000);
        return socket;
    }

    /** Runs the called side of the handshake, and sends a byte to the caller. Returns the socket with TLS. */
    private static Socket answer(Socket tcp, Socket caller) throws IOException {
        Hello hello = HelloCodec.read(tcp.getInputStream());
        tcp.getOutputStream().write(HelloCodec.encode(SECRET.answerTo(hello)));
        Socket secure = SECRET.agreeWith(hello).secure(tcp, BusSocketFactory.SERVICE, false);
        secure.getOutputStream().write(7);
        assertEquals(7, caller.getInputStream().read());
        return secure;
    }

    @Test
    void aFrozenPeerBlocksNoWriteAndLosesItsConnection() throws IOException {
        BusSocketFactory sockets = factory(NEVER_MS);
        try (ServerSocket listener = new ServerSocket(0, 1, HERE);
                Socket socket = call(sockets, listener);
                Socket frozen = listener.accept()) {
            answer(frozen, socket);

            for (int i = 0; i < 64; i++) {
                socket.getOutputStream().write(new byte[BusSocket.MAX_QUEUED_BYTES / 8]);
            }

            assertThrows(SocketException.class, socket.getInputStream()::read);
            assertEquals(1, sockets.violations());
            assertEquals(List.of(), List.copyOf(suspects));
        }
    }

    @Test
    void aFrozenPeerBlocksNoClose() throws IOException {
        BusSocketFactory sockets = factory(NEVER_MS);
        try (ServerSocket listener = new ServerSocket(0, 1, HERE)) {
            Socket socket = call(sockets, listener);
            try (Socket frozen = listener.accept()) {
                answer(frozen, socket);
                socket.getOutputStream().write(new byte[BusSocket.MAX_QUEUED_BYTES]);

                socket.close();

                eventually(() -> sockets.openSockets() == 0);
            }
        }
    }

    /** Linux takes the first calls for the listener. Then it drops the packets of calls, as a broken link does. */
    @Test
    void callsThatAreNotAnsweredOrReachNobodyAreGivenUp() throws IOException {
        BusSocketFactory sockets = factory(NEVER_MS);
        try (ServerSocket frozen = new ServerSocket(0, 1, HERE)) {
            for (Socket socket : List.of(call(sockets, frozen), call(sockets, frozen), call(sockets, frozen))) {
                assertThrows(SocketException.class, socket.getInputStream()::read);
            }
            eventually(() -> sockets.openSockets() == 0);
            assertEquals(List.of(), List.copyOf(suspects));
        }
    }

    @Test
    void aSilentConnectionIsClosedWithoutASuspicion() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, HERE);
                Socket socket = call(factory(500), listener);
                Socket silent = listener.accept()) {
            answer(silent, socket);

            assertThrows(SocketException.class, socket.getInputStream()::read);

            assertEquals(List.of(), List.copyOf(suspects));
        }
    }

    @Test
    void aPeerThatHangsUpAfterAGoodbyeIsNotSuspected() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, HERE);
                Socket socket = call(factory(NEVER_MS), listener)) {
            try (Socket peer = listener.accept()) {
                answer(peer, socket);
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(4)
                                .putInt(Connection.GRACEFUL_CLOSE)
                                .array());
                assertNotEquals(-1, peer.getInputStream().read());
            }

            assertThrows(SocketException.class, socket.getInputStream()::read);

            assertEquals(List.of(), List.copyOf(suspects));
        }
    }

    @Test
    void aClosedSocketSaysGoodbyeEvenIfJGroupsDoesNot() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, HERE);
                Socket socket = call(factory(NEVER_MS), listener);
                Socket peer = listener.accept()) {
            Socket secure = answer(peer, socket);

            Util.close(socket);

            assertEquals(Connection.GRACEFUL_CLOSE, new DataInputStream(secure.getInputStream()).readInt());
        }
    }

    @Test
    void aNodeThatJoinsAnewSuspectsNobody() throws IOException {
        Node other = start(OPEN);
        Node node = start(OPEN, other);

        for (int i = 0; i < 20; i++) {
            node.channel().rejoin();
            eventually(() -> node.members.size() == 2 && other.members.size() == 2);
        }

        assertEquals(List.of(), List.copyOf(node.closed));
    }

    @Test
    void aBigMessageArrivesAndThenACrashIsNoticedWithoutHeartbeats() throws IOException {
        Node node = start(config(ports.freeBusPort(), SECRET).withTimeouts(800, NEVER_MS, 800));
        Node other = new Node(config(ports.freeBusPort(), SECRET, node).withTimeouts(800, NEVER_MS, 800));
        String big = "0123456789abcdef".repeat(100_000);
        try {
            eventually(() -> node.members.size() == 2 && other.members.size() == 2);
            other.bus.post(node.identity, ControlCodec.refusal(big));
            eventually(() -> node.heard.contains(big));
            assertTrue(node.bus.links().get(other.identity.id()).receivedBytes() > big.length());
        } finally {
            other.channel().crash();
        }

        eventually(() -> node.members.size() == 1);
        assertEquals(Set.of(other.identity), Set.copyOf(node.closed));
        assertEquals(0, node.channel().refusedCalls());
    }

    @Test
    void aFieldOfANewerReleaseIsIgnored() throws IOException {
        Node node = start(OPEN);
        ByteString field15 = ByteString.copyFrom(new byte[] {15 << 3, 1});

        insider(node, OPEN)
                .say(unreliable(field15.concat(ControlCodec.refusal("known").toByteString())
                        .toByteArray()));

        eventually(() -> node.heard.contains("known"));
    }

    @Test
    void aNodeDoesNotJoinAClusterWithAnotherProtocolVersion() throws IOException {
        Hello newer = OPEN.hello().toBuilder()
                .setLowestVersion(7)
                .setHighestVersion(8)
                .setIsMember(true)
                .build();
        try (ServerSocket listener = new ServerSocket(0, 50, HERE)) {
            new Thread(new FutureTask<>(() -> {
                        while (true) { // until the listener is closed
                            try (Socket caller = listener.accept()) {
                                HelloCodec.read(caller.getInputStream());
                                caller.getOutputStream().write(HelloCodec.encode(newer));
                            }
                        }
                    }))
                    .start();
            String seed = "127.0.0.1:" + listener.getLocalPort();
            BusConfig config = LocalCluster.config(ports.freeBusPort(), List.of(seed));

            assertEquals(
                    "the node at " + seed + " speaks cluster protocol versions 7 to 8 and this one "
                            + ProtocolVersions.SUPPORTED + ";"
                            + " nodes of one cluster need releases with a version in common",
                    assertThrows(IOException.class, () -> start(config)).getMessage());
        }
    }
}
