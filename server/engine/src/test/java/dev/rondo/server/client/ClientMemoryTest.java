package dev.rondo.server.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.WireClient;
import dev.rondo.server.acl.Users;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import dev.rondo.server.net.NetworkStats;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with a client that is not measured any more. The sum must follow its memory all the same. */
class ClientMemoryTest {
    private static final int BYTES = 1000;
    private static final String TEXT = "x".repeat(BYTES);

    /** Answers "echo x" at once, "hold" when the test has settled it, and "later" when the test resumes it. */
    private final class Answers implements RequestHandler, Hold {
        private boolean holds;

        @Override
        public Object opened(Connection connection) {
            return clients.opened(connection);
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            switch (Ascii.string(arguments[0])) {
                case "echo" -> reply.bulk(arguments[1]);
                case "hold" -> holds = true;
                default -> connection.block(() -> {});
            }
        }

        @Override
        public @Nullable Hold hold(Connection connection, ReplyWriter reply) {
            Hold hold = holds ? this : null;
            holds = false;
            return hold;
        }

        @Override
        public boolean isSettled() {
            return isSettled;
        }

        @Override
        public List<byte[]> replies() {
            return List.of(Ascii.bytes("+OK\r\n"));
        }

        @Override
        public int sizeBytes() {
            return BYTES;
        }

        @Override
        public void closed(Connection connection) {
            clients.closed(Client.of(connection));
        }
    }

    private final Clients clients = new Clients(NodeRuntime.system(), () -> 0, new Users());
    private final ClientMemory memory = clients.memory();
    private volatile boolean isSettled;
    private Listener listener;
    private WireClient wire;
    private Client client;
    private Connection connection;
    private long idleBytes;

    @BeforeEach
    void connect() throws IOException {
        ListenerSettings settings = new ListenerSettings(List.of("127.0.0.1"), 0, 511, 10, 1, 1 << 20, 1 << 20, 0);
        listener = new Listener(Sockets.system(), settings, Answers::new, new NetworkStats());
        listener.open();
        wire = WireClient.to(listener.port());
        wire.call("echo", "hello");
        client = clients.all().iterator().next();
        connection = client.connection();
        measureUntil(memory.active()::isEmpty);
        idleBytes = memory.bytes();
    }

    @AfterEach
    void stop() {
        wire.close();
        listener.close();
    }

    private void measureUntil(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            memory.measure();
            return condition.call();
        });
    }

    private void awaitGrowth() {
        measureUntil(() -> memory.bytes() >= idleBytes + BYTES);
    }

    private void awaitRelease() {
        measureUntil(() -> memory.bytes() == idleBytes && memory.active().isEmpty());
    }

    /** Runs after the present turn of the event loop, and is no turn of the connection. */
    private void onLoop(Runnable task) {
        CompletableFuture.runAsync(task, later -> connection.loop().schedule(later, 0, TimeUnit.MILLISECONDS))
                .join();
    }

    private void suspend() {
        wire.send("later");
        measureUntil(connection::isSuspended);
        onLoop(() -> {});
        awaitRelease();
    }

    /** State that stays must be counted, but must not keep the client active. */
    private void assertFollows(Runnable growth, Runnable release) {
        onLoop(growth);
        awaitGrowth();
        measureUntil(memory.active()::isEmpty);
        onLoop(release);
        awaitRelease();
    }

    @Test
    void aBusyClientWhoseRequestsLeaveNothingBehindIsNotMeasured() {
        for (int i = 0; i < 100; i++) {
            assertEquals("hello", wire.call("echo", "hello"));
        }
        onLoop(() -> {});
        assertTrue(memory.active().isEmpty());
    }

    @Test
    void aPartOfAnArgumentCounts() {
        wire.sendRaw(Ascii.bytes("*2\r\n$4\r\necho\r\n$" + 2 * BYTES + "\r\n" + TEXT));
        awaitGrowth();
        wire.sendRaw(Ascii.bytes(TEXT + "\r\n"));
        awaitRelease();
    }

    @Test
    void aPartOfALineCounts() {
        wire.sendRaw(Ascii.bytes("echo " + TEXT));
        awaitGrowth();
        wire.sendRaw(Ascii.bytes("\r\n"));
        awaitRelease();
    }

    @Test
    void requestsThatWaitCount() {
        suspend();
        wire.send("echo", TEXT);
        awaitGrowth();
        connection.resume(ReplyWriter::ok);
        awaitRelease();
    }

    @Test
    void heldRepliesCount() {
        wire.send("hold");
        awaitGrowth();
        isSettled = true;
        onLoop(connection::releaseHeld);
        awaitRelease();
    }

    @Test
    void shortRepliesThatTheSocketDoesNotTakeCount() {
        int requests = 0;
        while (memory.bytes() == idleBytes) {
            wire.send("echo", TEXT.repeat(8));
            requests++;
            onLoop(() -> {});
            onLoop(() -> {}); // after the flush
            // The socket may still take a reply that is pending now. One that stays must count.
            measureUntil(() -> connection.pendingOutputBytes() == 0 || memory.bytes() > idleBytes);
        }
        for (int i = 0; i < requests; i++) {
            wire.read();
        }
        awaitRelease();
    }

    @Test
    void aLateReplyCounts() {
        suspend();
        connection.resume(reply -> reply.bulk(new byte[16 << 20]));
        awaitGrowth();
        wire.read();
        awaitRelease();
    }

    @Test
    void messagesCountWhileTheEventLoopIsBusy() {
        CompletableFuture<Void> free = new CompletableFuture<>();
        connection.loop().execute(free::join);
        try {
            client.connection().push(Ascii.bytes("+" + TEXT + "\r\n"), () -> true);
            awaitGrowth();
        } finally {
            free.complete(null);
        }
        awaitRelease();
    }

    @Test
    void watchedKeysCount() {
        assertFollows(() -> client.transaction().watch(Ascii.bytes(TEXT), 1), client.transaction()::unwatch);
    }

    @Test
    void subscriptionsCount() {
        assertFollows(
                () -> client.subscriptions().changed(1, 0, 0, BYTES),
                () -> client.subscriptions().changed(0, 0, 0, 0));
    }
}
