package dev.rondo.server.transport;

import static dev.rondo.server.transport.Purpose.GATEWAY;
import static dev.rondo.server.transport.Purpose.REPLICATION;
import static dev.rondo.server.transport.TestNodes.OPEN;
import static dev.rondo.server.transport.TestNodes.SECRET;
import static dev.rondo.server.transport.TestNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.transport.TestNodes.Node;
import dev.rondo.server.transport.proto.TransportProtos.ConnectRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLProtocolException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gets a connection, and what the others can do. */
@Tag("slow")
class TransportHandshakeTest {
    private final TestNodes nodes = new TestNodes();
    private final EventLoopGroup loops = Sockets.system().newLoops("test", 1);
    private final List<Socket> sockets = new ArrayList<>();
    private final Node caller;
    private final Node called;
    private final List<Integer> arrived;

    TransportHandshakeTest() throws IOException {
        caller = nodes.start(SECRET);
        called = nodes.start(SECRET);
        caller.sees(called);
        arrived = called.collect(REPLICATION);
    }

    @AfterEach
    void stop() throws IOException {
        nodes.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void assertRefused(Node from, Identity to, String reason) {
        Throwable failure = from.transport
                .connect(to, GATEWAY, loops.next())
                .awaitUninterruptibly()
                .cause();
        assertNotNull(failure);
        assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure::toString);
    }

    private Socket send(Node to, byte[]... parts) throws IOException {
        Socket socket = new Socket(to.address.getAddress(), to.address.getPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(parts)));
        return socket;
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            socket.close();
        }
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    private static byte[] frame(byte[] content) {
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .array();
    }

    private byte[] request(Node to, long session) {
        return frame(ConnectRequest.newBuilder()
                .setPurpose(REPLICATION.code)
                .setCallerId(caller.id.hex())
                .setCallerIp(ByteString.copyFrom(caller.address.getAddress().getAddress()))
                .setCalleeId(to.id.hex())
                .setSession(session)
                .build()
                .toByteArray());
    }

    /** Does the handshake with a node that has no secret. */
    private Socket openSession(Node to, long session) throws IOException {
        Socket socket = send(to, HelloCodec.encode(OPEN.hello()), request(to, session));
        assertEquals(OPEN.hello(), HelloCodec.read(socket.getInputStream()));
        assertArrayEquals(number(0), socket.getInputStream().readNBytes(Integer.BYTES));
        return socket;
    }

    @Test
    void aChannelIsHandedOverOnTheWantedLoopUnlessTheLinkIsBroken() throws Exception {
        CompletableFuture<List<Object>> heard = new CompletableFuture<>();
        called.transport.accept(
                GATEWAY,
                loops,
                (from, channel) -> channel.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                        heard.complete(
                                List.of(from, bytes.readInt(), loops.next().inEventLoop()));
                    }
                }));
        Channel channel =
                caller.transport.connect(called.identity, GATEWAY, loops.next()).get();
        assertEquals(
                "TLSv1.3",
                channel.pipeline().get(SslHandler.class).engine().getSession().getProtocol());
        channel.writeAndFlush(Unpooled.wrappedBuffer(number(42)));
        assertEquals(List.of(caller.identity, 42, true), heard.get(60, TimeUnit.SECONDS));

        called.transport.breakLink(caller.id, LinkCut.OUTGOING);
        assertRefused(caller, called.identity, "broken on purpose");
    }

    @Test
    void anotherSecretOrClusterIsToldInOneSentenceAndCounted() throws IOException {
        Map<String, ClusterSecurity> strangers = Map.of(
                "has another cluster secret", ClusterSecurity.of("test", "another secret, just as long"),
                "has a cluster secret and this one has none", OPEN,
                "belongs to the cluster 'test'", ClusterSecurity.of("other"));
        for (Map.Entry<String, ClusterSecurity> each : strangers.entrySet()) {
            Node stranger = nodes.start(each.getValue());
            stranger.sees(called);
            assertRefused(stranger, called.identity, ":" + called.address.getPort() + " " + each.getKey());
        }
        eventually(() -> called.stats().refusedCalls() == strangers.size());
    }

    @Test
    void aNodeOfAnotherProtocolVersionLearnsOursAndIsCounted() throws IOException {
        Socket socket = send(
                called,
                HelloCodec.encode(SECRET.hello().toBuilder()
                        .setLowestVersion(98)
                        .setHighestVersion(99)
                        .build()));
        assertEquals(SECRET.hello(), HelloCodec.read(socket.getInputStream()));
        awaitEnd(socket);
        assertEquals(1, called.stats().refusedCalls());
    }

    @Test
    void callsForAnotherNodeIncarnationOrPurposeAreRefused() {
        assertRefused(caller, called.identity, "takes no gateway connections");
        assertRefused(caller, new Identity(called.id, 2), "has restarted");
        NodeId former = NodeId.random(new Random(1));
        caller.directory.put(former, called.address);
        assertRefused(caller, new Identity(former, 1), "another node has this address");
    }

    @Test
    void aCopiedHelloDoesNotReplaceTheSecret() throws IOException {
        awaitEnd(send(called, HelloCodec.encode(SECRET.hello()), request(called, 1), frame(number(1))));
        eventually(() -> called.stats().refusedCalls() == 1);
        assertEquals(List.of(), arrived);
    }

    @Test
    void aRecordingCanBeNeitherReadNorReplayed() throws IOException {
        FaultyProxy proxy = nodes.proxy(caller, called);
        byte[] message = Ascii.bytes("a confidential value");
        caller.transport.send(called.id, REPLICATION, message, message.length);
        eventually(() -> arrived.size() == 1);
        assertFalse(Ascii.string(proxy.recording.toByteArray()).contains("confidential"));

        awaitEnd(send(called, proxy.recording.toByteArray()));
        eventually(() -> called.stats().refusedCalls() == 1);
        assertEquals(1, arrived.size());
    }

    @Test
    void aForgedMessageEndsTheConnectionAndTheTrueOneFollows() throws IOException {
        FaultyProxy proxy = nodes.proxy(caller, called);
        caller.send(called, REPLICATION, 1);
        eventually(() -> arrived.size() == 1);
        proxy.forge();
        caller.send(called, REPLICATION, 2);
        eventually(() -> arrived.size() == 2);
        assertEquals(List.of(1, 2), arrived);
        assertEquals(1, called.stats().invalidFrames.count());
    }

    @Test
    void junkAndHugeFramesEndTheConnectionWithoutASecretToo() throws IOException {
        Node open = nodes.start(OPEN);
        List<Integer> atOpen = open.collect(REPLICATION);
        byte[] hello = HelloCodec.encode(OPEN.hello());
        awaitEnd(send(open, Ascii.bytes("GET / HTTP/1.1\r\n")));
        awaitEnd(send(open, hello, number(Frames.MAX_HANDSHAKE_BYTES + 1)));
        awaitEnd(send(open, hello, frame(Ascii.bytes("junk"))));
        assertEquals(3, open.stats().refusedCalls());

        Socket session = openSession(open, 1);
        session.getOutputStream().write(number(100_000_000));
        awaitEnd(session);
        assertEquals(1, open.stats().invalidFrames.count());
        assertEquals(List.of(), atOpen);
    }

    @Test
    void aLateCallOfAnEarlierSessionDisturbsNothing() throws IOException {
        Node open = nodes.start(OPEN);
        List<Integer> atOpen = open.collect(REPLICATION);
        Socket present = openSession(open, 2);
        awaitEnd(openSession(open, 1));
        present.getOutputStream().write(frame(number(7)));
        eventually(() -> atOpen.equals(List.of(7)));
    }

    @Test
    void aStrangerCannotForgeALineOfTheLog() {
        Throwable failure = new DecoderException(new SSLProtocolException("Illegal server name, name=x\r\nWARN\033"));
        String sentence = HelloExchange.describe(called.address, failure);
        assertTrue(sentence.endsWith("name=x??WARN?"), sentence);
    }

    @Test
    void silentStrangersDoNotPushOutANodeThatHasSaidHello() throws IOException {
        Node open = nodes.start(OPEN);
        open.collect(REPLICATION);
        byte[] request = request(open, 1);
        Socket node = send(open, HelloCodec.encode(OPEN.hello()));
        HelloCodec.read(node.getInputStream());
        Socket firstStranger = send(open);
        for (int i = 0; i < Acceptor.MAX_HANDSHAKES; i++) {
            send(open);
        }
        awaitEnd(firstStranger);

        node.getOutputStream().write(request);
        assertArrayEquals(number(0), node.getInputStream().readNBytes(Integer.BYTES));
    }

    @Test
    void strangersWithACopiedHelloAreFewAndKeepNobodyOut() throws IOException {
        for (int i = 0; i < Acceptor.MAX_HANDSHAKES + 10; i++) {
            HelloCodec.read(send(called, HelloCodec.encode(SECRET.hello())).getInputStream());
        }
        caller.send(called, REPLICATION, 1);
        eventually(() -> arrived.size() == 1);
        assertTrue(called.stats().refusedCalls() > 10);
    }

    @Test
    void silentStrangersAreFewAndShortLivedAndKeepNobodyOut() throws IOException {
        for (int i = 0; i < Acceptor.MAX_HANDSHAKES + 10; i++) {
            send(called);
        }
        caller.send(called, REPLICATION, 1);
        eventually(() -> arrived.size() == 1);
        assertTrue(called.stats().refusedCalls() > 10);
        for (Socket socket : sockets) {
            awaitEnd(socket);
        }
    }
}
