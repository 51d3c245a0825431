package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.multiplex.Handlers;
import dev.rondo.server.net.multiplex.Multiplexer;
import dev.rondo.server.net.multiplex.StreamChannel;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.BufferReservation;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A pipe between a real socket and a stream of a real link. The test plays the node at the other end. */
@Timeout(60)
@Tag("slow")
class ClientPipeTest {
    private static final ListenerSettings SETTINGS =
            new ListenerSettings(List.of("127.0.0.1"), 0, 511, 8, 1, 1 << 20, 1 << 20, 0);
    /** More than all socket buffers on the way. */
    private static final int FLOOD_MEGABYTES = 128;

    private static final String FIRST = "*1\r\n$5\r\nfirst\r\n";

    private final BlockingQueue<OtherNode> streams = new LinkedBlockingQueue<>();
    private Listener listener;
    private RelayLink link;
    private Socket client;

    /** Relays at the request "first", and again after each hand-back, with the note as the header. */
    private final class Relaying implements RequestHandler {
        @Override
        public Object opened(Connection connection) {
            return this;
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            if (Ascii.string(arguments[0]).equals("large")) {
                reply.raw(new byte[900_000]);
            } else {
                connection.suspend();
                Handoff.whenReady(connection, handoff -> relay(handoff.toPipe(arguments), new byte[0]), reason -> {});
            }
        }

        private void relay(ClientPipe pipe, byte[] header) {
            pipe.relay(link, header, note -> relay(pipe, note));
        }

        @Override
        public boolean abandon(Connection connection) {
            return false;
        }

        @Override
        public void closed(Connection connection) {}
    }

    /** The other end of one stream. */
    private static final class OtherNode extends ChannelInboundHandlerAdapter {
        final Channel stream;
        final String header;
        final AtomicLong receivedBytes = new AtomicLong();
        final CompletableFuture<String> allInput = new CompletableFuture<>();
        private final StringBuilder firstBytes = new StringBuilder();

        OtherNode(Channel stream, byte[] header) {
            this.stream = stream;
            this.header = Ascii.string(header);
            stream.pipeline().addLast(this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = Handlers.toHeap((ByteBuf) message);
            if (receivedBytes.addAndGet(bytes.readableBytes()) < 1000) {
                firstBytes.append(Ascii.string(ByteBufUtil.getBytes(bytes)));
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            allInput.complete(firstBytes.toString());
        }

        void replyAndClose(String text) {
            stream.writeAndFlush(Unpooled.wrappedBuffer(Ascii.bytes(text))).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @BeforeEach
    void listen() throws Exception {
        Sockets sockets = Sockets.system();
        listener = new Listener(sockets, SETTINGS, Relaying::new, new NetworkStats());
        listener.open();
        ServerBootstrap callee = sockets.newServer(listener.loops()).childHandler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                Multiplexer.ofCallee(
                        channel,
                        stream -> stream.pipeline()
                                .addLast(new Preamble(
                                        new BufferReservation(null),
                                        header -> streams.add(new OtherNode(stream, header)))));
            }
        });
        int port = ((InetSocketAddress) sockets.listen(callee, "127.0.0.1", 0).localAddress()).getPort();
        EventLoop loop = listener.loops().next();
        Channel caller = new Endpoint("127.0.0.1", port, null).open(loop).get();
        link = loop.submit(() -> RelayLink.ofCaller(caller)).get();
        client = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        client.setSoTimeout(20_000);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        listener.close();
    }

    private void write(String text) throws IOException {
        client.getOutputStream().write(Ascii.bytes(text));
    }

    private String readAll() throws IOException {
        return Ascii.string(client.getInputStream().readAllBytes());
    }

    private OtherNode relay() throws Exception {
        write(FIRST);
        OtherNode node = streams.take();
        await().until(() -> node.receivedBytes.get() == FIRST.length());
        return node;
    }

    @Test
    void halfARequestBehindTheFirstOneAndTheEndOfTheInputArriveToo() throws Exception {
        String input = FIRST + "*2\r\n$3\r\nget\r\n$10\r\nhal";
        write(input);
        client.shutdownOutput();

        OtherNode node = streams.take();
        assertEquals(input, node.allInput.get());
        node.replyAndClose("any bytes");

        assertEquals("any bytes", readAll());
        await().until(() -> listener.relayedClients() == 0);
    }

    @Test
    void earlierRepliesOfThisNodeComeFirst() throws Exception {
        write("large\r\nfirst\r\n");
        CompletableFuture<Void> reply = CompletableFuture.runAsync(
                () -> assertDoesNotThrow(() -> streams.take().replyAndClose("x")));

        assertEquals("\0".repeat(900_000) + "x", readAll());
        reply.get();
    }

    /** Waits until a count stands still, and returns it. */
    private static int awaitStandstill(AtomicInteger count) {
        AtomicInteger seen = new AtomicInteger(-1);
        await().until(() -> seen.getAndSet(count.get()) == count.get());
        return seen.get();
    }

    @Test
    void aNodeThatDoesNotReadStopsTheClient() throws Exception {
        OtherNode node = relay();
        node.stream.config().setAutoRead(false);
        AtomicInteger sent = new AtomicInteger();
        CompletableFuture<Void> flood = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> {
            while (sent.getAndIncrement() < FLOOD_MEGABYTES) {
                client.getOutputStream().write(new byte[1 << 20]);
            }
        }));

        assertTrue(awaitStandstill(sent) < FLOOD_MEGABYTES);
        node.stream.config().setAutoRead(true);

        flood.get();
        await().until(() -> node.receivedBytes.get() == FIRST.length() + ((long) FLOOD_MEGABYTES << 20));
    }

    @Test
    void aClientThatDoesNotReadStopsTheNode() throws Exception {
        OtherNode node = relay();
        AtomicInteger sent = new AtomicInteger();
        byte[] megabyte = new byte[1 << 20];
        for (int i = 0; i < FLOOD_MEGABYTES; i++) {
            node.stream.writeAndFlush(Unpooled.wrappedBuffer(megabyte)).addListener(done -> sent.incrementAndGet());
        }

        assertTrue(awaitStandstill(sent) < FLOOD_MEGABYTES);
        client.getInputStream().skipNBytes((long) FLOOD_MEGABYTES << 20);
    }

    @Test
    void inputThatIsHandedBackGoesToTheNextStreamBeforeLaterInput() throws Exception {
        OtherNode first = relay();
        first.stream.eventLoop().execute(() -> {
            first.stream.pipeline().remove(first).writeAndFlush(Unpooled.wrappedBuffer(Ascii.bytes("old reply, ")));
            new InputEcho(first.stream, new BufferReservation(null), reason -> {})
                    .begin(Ascii.bytes("note"), List.of(Ascii.bytes("unrun, ")), false);
        });
        assertEquals("old reply, ", Ascii.string(client.getInputStream().readNBytes(11)));
        write("later");
        client.shutdownOutput();

        OtherNode second = streams.take();

        assertEquals("note", second.header);
        assertEquals("unrun, later", second.allInput.get());
    }

    @Test
    void aHandBackThatBreaksOffClosesTheClient() throws Exception {
        OtherNode node = relay();

        node.stream.eventLoop().execute(() -> {
            node.stream.write(StreamChannel.Signal.MARK);
            Preamble.write(node.stream, Ascii.bytes("note"));
            node.replyAndClose("a part of the input");
        });

        assertEquals("", readAll());
        assertTrue(streams.isEmpty());
    }

    @Test
    void aStoppingNodeWaitsForALateReply() throws Exception {
        OtherNode node = relay();
        CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> listener.finish(30_000));
        assertEquals(FIRST, node.allInput.get());
        await().during(Duration.ofMillis(300)).until(() -> !stop.isDone());

        node.replyAndClose("late");

        assertEquals("late", readAll());
        stop.get();
    }

    @Test
    void theNodeLearnsOfAClientThatHasDied() throws Exception {
        OtherNode node = relay();
        client.setSoLinger(true, 0);
        client.close();

        await().until(() -> node.allInput.isDone() || !node.stream.isOpen());
    }
}
