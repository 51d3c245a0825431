package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients without pipelines that share an event loop. */
class SmallRequestsTest {
    /** Answers "echo x". "stall" has no reply, and stops the event loop. */
    private final class Answers implements RequestHandler {
        @Override
        public Object opened(Connection connection) {
            return connection;
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            handled.incrementAndGet();
            switch (Ascii.string(arguments[0])) {
                case "echo" -> reply.bulk(arguments[1]);
                case "stall" -> stall.acquireUninterruptibly();
                default -> throw new IllegalStateException("a bug in the handler");
            }
        }

        @Override
        public void closed(Connection connection) {}
    }

    private final AtomicInteger handled = new AtomicInteger();
    private final Semaphore stall = new Semaphore(0);
    private final List<WireClient> clients = new ArrayList<>();
    private Listener listener;

    @BeforeEach
    void listenWithOneLoop() throws IOException {
        ListenerSettings settings = new ListenerSettings(List.of("127.0.0.1"), 0, 511, 1000, 1, 1 << 20, 1 << 20, 300);
        listener = new Listener(Sockets.system(), settings, Answers::new, new NetworkStats());
        listener.open();
    }

    @AfterEach
    void stop() {
        stall.release();
        clients.forEach(WireClient::close);
        listener.close();
    }

    private WireClient connect() {
        WireClient client = WireClient.to(listener.port());
        clients.add(client);
        return client;
    }

    /** Returns clients of one event loop, which reads nothing until {@link #stall} is released. */
    private List<WireClient> ofStalledLoop(int count) {

        List<WireClient> made = Stream.generate(this::connect).limit(count).toList();
        made.forEach(client -> client.call("echo", "hello"));
        connect().send("stall");
        await().until(stall::hasQueuedThreads);
        handled.set(0);
        return made;
    }

    @Test
    void failuresDoNotAffectTheOtherClientsOfARound() {
        List<WireClient> ready = ofStalledLoop(3);
        ready.get(0).send("echo", "before");
        ready.get(1).send("bug");
        ready.get(2).send("echo", "after");

        stall.release();

        assertEquals("before", ready.get(0).read());
        assertTrue(ready.get(1).isClosedByServer());
        assertEquals("after", ready.get(2).read());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsThatArriveTogetherWithTheEndOfTheirConnectionRun(boolean isReset) {
        WireClient client = ofStalledLoop(1).get(0);
        client.sendRaw(Ascii.bytes("echo goodbye\r\n".repeat(3)));
        if (isReset) {
            client.reset();
        } else {
            client.close();
        }

        stall.release();

        await().until(() -> listener.connections().size() == 1);
        assertEquals(3, handled.get());
    }

    @ParameterizedTest
    @CsvSource({"462,10", "9000,5"}) // the socket's queue gets only about 64 KB
    @Tag("slow")
    void shortRepliesStayWholeAndInOrderWhenTheSocketIsFull(int replyBytes, int queuedReplies) {
        WireClient client = connect();
        client.call("echo", "hello");
        String filler = "x".repeat(replyBytes);
        Connection connection = listener.connections().iterator().next();
        int sent = 0;
        while (connection.pendingOutputPieces() < queuedReplies) {
            assertTrue(sent < 1_000_000, "the socket does not become full");
            sendAlone(client, sent++ + filler);
        }

        int sentUntilFull = sent;
        for (int i = 0; i < sent; i++) {
            assertEquals(i + filler, client.read());
            if (i < sentUntilFull && i % 50 == 0) { // the socket has room before Netty learns of it
                sendAlone(client, sent++ + filler);
            }
        }
        assertEquals("hello", client.call("echo", "hello"));
    }

    /** Waits until the request is answered. Otherwise several requests would get one long reply. */
    private void sendAlone(WireClient client, String text) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        int before = handled.get();
        client.send("echo", text);
        while (handled.get() == before) {
            assertTrue(System.nanoTime() - endNs < 0, "no answer");
            LockSupport.parkNanos(1);
        }
    }
}
