package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.channel.EventLoop;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A listener with one regular event loop and a spare one. */
class MovingConnectionsTest {
    private static final int MAX_CLIENTS = 8;

    /** Answers "echo x" and "thread". It notes each call that comes on the wrong thread or for a foreign client. */
    private final class Answers implements RequestHandler {
        private final Thread thread = Thread.currentThread();

        @Override
        public Object opened(Connection connection) {
            return new AtomicReference<>(this);
        }

        @Override
        public boolean couldUseHelp() {
            return true;
        }

        @Override
        @SuppressWarnings("unchecked") // see opened
        public void adopt(Connection connection) {
            if (failingAdoptions.getAndDecrement() > 0) {
                throw new OutOfMemoryError("simulated");
            }
            ((AtomicReference<Answers>) connection.session()).set(this);
        }

        @Override
        public boolean tryReclaim(byte[][] arguments) {
            return true;
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            if (Thread.currentThread() != thread || ((AtomicReference<?>) connection.session()).get() != this) {
                mistakes.add(Ascii.string(arguments[0]));
            }
            switch (Ascii.string(arguments[0])) {
                case "echo" -> reply.bulk(arguments[1]);
                case "thread" -> reply.bulk(Ascii.bytes(thread.getName()));
                case "large" -> reply.bulk(new byte[32 << 20]);
                case "report" -> connection.suspendMovable(() -> {});
                default -> {
                    connection.suspend();
                    connection.resume(ReplyWriter::ok);
                }
            }
        }

        @Override
        public void closed(Connection connection) {
            closed.add(connection);
        }
    }

    private final NetworkStats stats = new NetworkStats();
    private final Queue<String> mistakes = new ConcurrentLinkedQueue<>();
    private final Queue<Connection> closed = new ConcurrentLinkedQueue<>();
    private final Semaphore stall = new Semaphore(0);
    private final List<WireClient> clients = new ArrayList<>();
    private final AtomicInteger failingAdoptions = new AtomicInteger();
    private Listener listener;
    private EventLoop spare;

    @BeforeEach
    void listen() throws IOException {
        ListenerSettings settings =
                new ListenerSettings(List.of("127.0.0.1"), 0, 511, MAX_CLIENTS, 1, 1, 1 << 20, 1 << 20, 0);
        listener = new Listener(settings, Answers::new, stats);
        listener.open();
        spare = (EventLoop) listener.executors().get(1);
    }

    @AfterEach
    void stop() {
        stall.release();
        clients.forEach(WireClient::close);
        listener.close();
        assertEquals(List.of(), List.copyOf(mistakes));
    }

    private WireClient connect() {
        WireClient client = WireClient.to(listener.port());
        clients.add(client);
        client.call("echo", "hello");
        return client;
    }

    private Connection onlyConnection() {
        return listener.connections().iterator().next();
    }

    /** The client must send nothing until this returns. */
    private boolean moveToSpare(Connection connection) {
        CompletableFuture<Boolean> left = new CompletableFuture<>();
        connection
                .loop()
                .schedule(
                        () -> {
                            if (!connection.tryMove(spare, () -> left.complete(true))) {
                                left.complete(false);
                            }
                        },
                        1, // after the round that has answered the client
                        TimeUnit.MILLISECONDS);
        return left.join();
    }

    @Test
    void theSpareLoopGetsNoNewConnections() {
        assertEquals(
                1,
                Stream.generate(this::connect)
                        .limit(6)
                        .map(client -> client.call("thread"))
                        .distinct()
                        .count());
    }

    @Test
    void longPipelinesSpreadOverBothLoopsAndKeepTheirOrder() {
        List<WireClient> busy =
                Stream.generate(this::connect).limit(MAX_CLIENTS).toList();

        await().atMost(60, TimeUnit.SECONDS).until(() -> {
            flood(busy);
            return stats.connectionsMoved.sum() > 0;
        });
        flood(busy);

        assertEquals(
                2, busy.stream().map(client -> client.call("thread")).distinct().count());
    }

    private static void flood(List<WireClient> busy) {
        int requests = 10_000;
        List<Runnable> senders = new ArrayList<>();
        for (WireClient client : busy) {
            ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
            for (int i = 0; i < requests; i++) {
                pipeline.writeBytes(WireClient.request("echo", client.address() + i));
            }
            senders.add(() -> client.sendRaw(pipeline.toByteArray()));
        }
        senders.forEach(sender -> new Thread(sender).start());
        for (WireClient client : busy) {
            String address = client.address();
            for (int i = 0; i < requests; i++) {
                assertEquals(address + i, client.read());
            }
        }
    }

    @Test
    void aRequestMayBeginOnOneLoopAndEndOnAnother() {
        WireClient client = connect();
        Object before = client.call("thread");
        byte[] request = WireClient.request("echo", "whole");
        long received = stats.bytesReceived.sum();
        client.sendRaw(Arrays.copyOf(request, request.length - 4));
        await().until(() -> stats.bytesReceived.sum() > received);

        assertTrue(moveToSpare(onlyConnection()));
        client.sendRaw(Arrays.copyOfRange(request, request.length - 4, request.length));

        assertEquals("whole", client.read());
        assertNotEquals(before, client.call("thread"));
    }

    @Test
    void whatHappensDuringAMoveIsHandledAfterIt() {
        WireClient client = connect();
        spare.execute(stall::acquireUninterruptibly);
        assertTrue(moveToSpare(onlyConnection()));

        onlyConnection().push(Ascii.bytes("+pushed\r\n"), spare::inEventLoop);
        client.send("echo", "last");
        client.shutdownOutput();
        stall.release();

        assertEquals("pushed", client.read());
        assertEquals("last", client.read());
        assertTrue(client.isClosedByServer());
        await().until(() -> closed.size() == 1);
    }

    @Test
    void aConnectionCanBeClosedDuringItsMove() {
        WireClient client = connect();
        spare.execute(stall::acquireUninterruptibly);
        assertTrue(moveToSpare(onlyConnection()));

        onlyConnection().close();
        stall.release();

        assertTrue(client.isClosedByServer());
        await().until(() -> closed.size() == 1 && listener.connections().isEmpty());
    }

    @Test
    void aConnectionReturnsIfTheOtherLoopCannotAdoptIt() {
        WireClient client = connect();
        Object before = client.call("thread");
        failingAdoptions.set(1);

        assertTrue(moveToSpare(onlyConnection()));

        assertEquals(before, client.call("thread"));
        assertEquals(0, stats.connectionsMoved.sum());
    }

    @Test
    void aConnectionThatNoLoopAdoptsEnds() {
        WireClient client = connect();
        failingAdoptions.set(2);

        assertTrue(moveToSpare(onlyConnection()));

        assertTrue(client.isClosedByServer());
        await().until(() -> closed.size() == 1 && listener.connections().isEmpty());
        Stream.generate(this::connect).limit(MAX_CLIENTS).forEach(next -> assertEquals("x", next.call("echo", "x")));
    }

    @Test
    void aConnectionThatWasSuspendedStays() {
        assertEquals("OK", connect().call("wait"));

        assertFalse(moveToSpare(onlyConnection()));
    }

    @Test
    void aConnectionThatWaitsForAReportMovesOnlyAfterItsReply() {
        WireClient client = connect();
        client.send("report");
        await().until(() -> listener.connections().stream().anyMatch(Connection::isSuspended));
        assertFalse(moveToSpare(onlyConnection()));

        onlyConnection().resume(ReplyWriter::ok);
        assertEquals("OK", client.read());
        assertTrue(moveToSpare(onlyConnection()));
    }

    @Test
    void aConnectionWithUnsentRepliesStays() {
        connect().send("large");
        await().until(() -> onlyConnection().pendingOutputBytes() > 0);

        assertFalse(moveToSpare(onlyConnection()));
    }
}
