package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipe between a client and a socket that plays the other node. */
@Timeout(60)
class ClientPipeTest {
    private static final ListenerSettings SETTINGS =
            new ListenerSettings(List.of("127.0.0.1"), 0, 511, 8, 1, 1 << 20, 1 << 20, 0);

    /** More than all socket buffers on the way. */
    private static final int FLOOD_MEGABYTES = 128;

    private final CompletableFuture<ClientPipe> pipe = new CompletableFuture<>();
    private ServerSocket port;
    private Listener listener;
    private Socket client;

    private final class Relaying implements RequestHandler {
        @Override
        public Object opened(Connection connection) {
            return this;
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            if (Ascii.string(arguments[0]).equals("large")) {
                reply.raw(new byte[900_000]);
                return;
            }
            connection.suspend();
            Endpoint node = new Endpoint("127.0.0.1", port.getLocalPort(), null);
            ClientPipe.open(connection, node, arguments, () -> true).thenAccept(pipe::complete);
        }

        @Override
        public boolean abandon(Connection connection) {
            return false;
        }

        @Override
        public void closed(Connection connection) {}
    }

    @BeforeEach
    void listen() throws IOException {
        port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        listener = new Listener(Sockets.system(), SETTINGS, Relaying::new, new NetworkStats());
        listener.open();
        client = new Socket(InetAddress.getLoopbackAddress(), listener.port());
        client.setSoTimeout(20_000);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        listener.close();
        port.close();
    }

    private static void write(Socket to, String text) throws IOException {
        to.getOutputStream().write(Ascii.bytes(text));
    }

    private static String readAll(Socket from) throws IOException {
        return Ascii.string(from.getInputStream().readAllBytes());
    }

    /** Sends the first request, and returns the node's end of the link. */
    private Socket relay(String before) throws IOException {
        write(client, before + "first\r\n");
        Socket node = port.accept();
        node.setSoTimeout(20_000);
        return node;
    }

    private Socket relay() throws IOException {
        Socket node = relay("");
        byte[] first = WireClient.request("first");
        assertArrayEquals(first, node.getInputStream().readNBytes(first.length));
        return node;
    }

    @Test
    void halfARequestBehindTheFirstOneAndTheEndOfTheInputArriveToo() throws IOException {
        String input = "*1\r\n$5\r\nfirst\r\n*2\r\n$3\r\nget\r\n$10\r\nhal";
        write(client, input);
        client.shutdownOutput();
        try (Socket node = port.accept()) {
            assertEquals(input, readAll(node));
            write(node, "any bytes");
        }
        assertEquals("any bytes", readAll(client));
        await().until(() -> listener.relayedClients() == 0);
    }

    @Test
    void earlierRepliesOfThisNodeComeFirst() throws IOException {
        try (Socket node = relay("large\r\n")) {
            assertArrayEquals(new byte[900_000], client.getInputStream().readNBytes(900_000));
            assertEquals('*', node.getInputStream().read());
            write(node, "x");
            assertEquals('x', client.getInputStream().read());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSideThatDoesNotReadStopsTheOther(boolean isClientWriting) throws IOException {
        try (Socket node = relay()) {
            Socket from = isClientWriting ? client : node;
            AtomicInteger sent = new AtomicInteger();
            CompletableFuture<Void> flood = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> {
                byte[] megabyte = new byte[1 << 20];
                while (sent.getAndIncrement() < FLOOD_MEGABYTES) {
                    from.getOutputStream().write(megabyte);
                }
            }));
            AtomicInteger seen = new AtomicInteger(-1);
            await().until(() -> seen.getAndSet(sent.get()) == sent.get());
            assertFalse(flood.isDone());
            (isClientWriting ? node : client).getInputStream().skipNBytes((long) FLOOD_MEGABYTES << 20);
            flood.join();
        }
    }

    @Test
    void afterFinishTheLastRepliesArriveAndASilentNodeIsGivenUp() throws IOException {
        try (Socket node = relay()) {
            write(node, "last");
            pipe.join().finish();
            assertEquals("", readAll(node));
            write(client, "too late");
            assertEquals("last", readAll(client));
        }
    }

    @Test
    void aStoppingNodeWaitsForALateReply() throws IOException {
        try (Socket node = relay()) {
            CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> listener.finish(30_000));
            assertEquals("", readAll(node));
            await().during(Duration.ofMillis(1300)).until(() -> !stop.isDone());

            write(node, "late");
            node.shutdownOutput();
            assertEquals("late", readAll(client));
            stop.join();
        }
    }

    @Test
    void theNodeLearnsOfAClientThatHasDied() throws IOException {
        try (Socket node = relay()) {
            client.setSoLinger(true, 0);
            client.close();
            assertEquals("", readAll(node));
        }
    }
}
