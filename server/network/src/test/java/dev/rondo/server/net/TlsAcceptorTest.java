package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.tls.ServerTls;
import dev.rondo.server.net.tls.TestAuthority;
import dev.rondo.server.net.tls.TlsException;
import dev.rondo.server.net.tls.TlsSettings;
import dev.rondo.server.net.tls.UserField;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that never finish their handshake. */
@Tag("slow")
class TlsAcceptorTest {
    private final NetworkStats stats = new NetworkStats();
    private TlsAcceptor entrance;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException, TlsException {
        TestAuthority authority = new TestAuthority(folder).sign("server");
        ServerTls tls = ServerTls.of(new TlsSettings(
                Files.readString(authority.file("server.crt")),
                Files.readString(authority.file("server.key")),
                "",
                List.of(),
                TlsSettings.Clients.WITHOUT_CERTIFICATE,
                UserField.OFF,
                "",
                "",
                "",
                false,
                0,
                300));
        entrance = new TlsAcceptor(NodeRuntime.system(), 0, tls, 1, stats);
    }

    private static void letIn(Channel channel) {
        throw new AssertionError("nobody gets in: " + channel);
    }

    @AfterEach
    void close() {
        entrance.close();
    }

    @Test
    void aSilentClientIsDisconnected() {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        entrance.shakeHands(channel, TlsAcceptorTest::letIn);
        channel.advanceTimeBy(9, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertTrue(channel.isOpen());
        channel.advanceTimeBy(2, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertFalse(channel.isOpen());
        assertEquals(1, stats.tlsHandshakesFailed.sum());
    }

    @Test
    void aClientWithoutTlsIsDisconnectedAtOnce() {
        EmbeddedChannel channel = new EmbeddedChannel();
        entrance.shakeHands(channel, TlsAcceptorTest::letIn);
        channel.writeInbound(Unpooled.copiedBuffer("AUTH s3cret\r\n", StandardCharsets.US_ASCII));
        assertFalse(channel.isOpen());
        assertEquals(1, stats.tlsHandshakesFailed.sum());
    }

    @Test
    void theReasonIsOneShortLine() {
        Exception failure = new DecoderException(new SSLHandshakeException("bad\r\nname" + "x".repeat(1000)));
        assertTrue(TlsAcceptor.reason(failure).startsWith("bad  namexxx"));
        assertEquals(300, TlsAcceptor.reason(failure).length());
        assertEquals("IOException", TlsAcceptor.reason(new IOException()));
    }
}
