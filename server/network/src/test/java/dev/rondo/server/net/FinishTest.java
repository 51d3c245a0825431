package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient;
import dev.rondo.server.net.tls.ServerTls;
import dev.rondo.server.net.tls.TestAuthority;
import dev.rondo.server.net.tls.TlsException;
import dev.rondo.server.net.tls.TlsSettings;
import dev.rondo.server.net.tls.UserField;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How a listener ends its connections when the node stops. */
@Timeout(60)
class FinishTest {
    private static final ListenerSettings SETTINGS =
            new ListenerSettings(List.of("127.0.0.1"), 0, 511, 8, 1, 1 << 20, 1 << 20, 0);

    private final class Answers implements RequestHandler {
        @Override
        public Object opened(Connection connection) {
            return this;
        }

        @Override
        public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
            switch (Ascii.string(arguments[0])) {
                case "wait" -> {
                    connection.suspend();
                    waiting.complete(connection);
                }
                case "large" -> {
                    reply.bulk(new byte[32 << 20]);
                    waiting.complete(connection);
                }
                case "shutdown" -> connection.suspendUntilStop();
                default -> reply.integer(count.incrementAndGet());
            }
        }

        @Override
        public boolean abandon(Connection connection) {
            return false;
        }

        @Override
        public void closed(Connection connection) {}
    }

    private final CompletableFuture<Connection> waiting = new CompletableFuture<>();
    private final AtomicLong count = new AtomicLong();
    private Listener listener;
    private WireClient client;

    @BeforeEach
    void listen() throws IOException {
        listener = new Listener(Sockets.system(), SETTINGS, Answers::new, new NetworkStats());
        listener.open();
        client = WireClient.to(listener.port());
    }

    @AfterEach
    void stop() {
        client.close();
        listener.close();
    }

    /** Many clients give up their unread replies when a write fails. */
    @Test
    void aClientCanFinishWritingItsPipelineAndThenReadTheReplies() {
        assertPipelineIsAnswered();
    }

    @Test
    @Tag("slow")
    void aClientWithTlsCanFinishWritingToo(@TempDir Path folder) throws IOException, TlsException {
        stop();
        TestAuthority authority = new TestAuthority(folder).sign("server");
        TlsSettings settings = new TlsSettings(
                authority.text("server.crt"),
                authority.text("server.key"),
                "",
                List.of(),
                TlsSettings.Clients.WITHOUT_CERTIFICATE,
                UserField.OFF,
                "",
                "",
                "",
                false,
                0,
                300);
        listener = new Listener(Sockets.system(), SETTINGS, Answers::new, new NetworkStats());
        listener.listenWithTls(0, ServerTls.of(settings));
        listener.open();
        client = new WireClient(listener.port(), authority.client());
        assertPipelineIsAnswered();
    }

    private void assertPipelineIsAnswered() {
        byte[] pipeline = Ascii.bytes("wait\r\n" + "count\r\n".repeat(4 << 20));
        CompletableFuture<Void> written = CompletableFuture.runAsync(() -> client.sendRaw(pipeline));
        Connection connection = waiting.join();
        listener.finish(0);
        connection.resume(ReplyWriter::ok);
        written.join();
        assertEquals("OK", client.read());
        await().until(() -> !connection.isOpen());
        for (long i = 1; i <= count.get(); i++) {
            assertEquals(i, client.read());
        }
        assertTrue(client.isClosedByServer());
    }

    /** Otherwise a busy client would keep its connection until the timeout, and then lose replies. */
    @Test
    void requestsThatArriveLaterDoNotRun() {
        client.send("large");
        Connection connection = waiting.join();
        connection.finish();
        CompletableFuture.runAsync(() -> {}, connection::execute).join();
        client.send("count");
        client.read();
        assertThrows(UncheckedIOException.class, client::read);
        assertEquals(0, count.get());
    }

    @Test
    void aClientThatDoesNotReadIsDisconnectedAtTheEnd() {
        client.send("large");
        Connection connection = waiting.join();
        listener.finish(0);
        listener.close();
        assertFalse(connection.isOpen());
        assertTrue(listener.connections().isEmpty());
    }

    @Test
    void aShutdownThatWaitedBehindAnotherRequestDoesNotHoldUpTheStop() {
        client.sendRaw(Ascii.bytes("wait\r\nshutdown\r\n"));
        Connection connection = waiting.join();
        connection.finish();
        connection.resume(ReplyWriter::ok);
        assertEquals("OK", client.read());
        assertTrue(client.isClosedByServer());
    }

    /** A TLS handshake can end that late. Nobody would wait for the replies of this client. */
    @Test
    void aClientThatIsLetInLaterIsNotServed() {
        listener.finish(0);
        EmbeddedChannel channel = new EmbeddedChannel();
        listener.accept(channel);
        channel.pipeline().fireChannelActive();
        channel.runPendingTasks();
        assertFalse(channel.isOpen());
    }
}
