package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that write a whole pipeline before they read, as redis-py does. The sockets have no room for it. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a blocked write can't be interrupted
@Tag("slow")
class LongPipelinesTest {
    private static final int REQUESTS = 40_000;
    private static final String PADDING = "x".repeat(1000);

    private final PlainEngine engine = new PlainEngine();
    private final WireClient admin = engine.connect();
    private final WireClient client = engine.connect();

    @AfterEach
    void stop() {
        engine.close();
    }

    private void sendEchoes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < REQUESTS; i++) {
            all.writeBytes(WireClient.request("ECHO", i + PADDING));
        }
        client.sendRaw(all.toByteArray());
    }

    private void expectEchoes() {
        for (int i = 0; i < REQUESTS; i++) {
            assertEquals(i + PADDING, client.read());
        }
    }

    @Test
    void allRepliesComeInOrder() {
        sendEchoes();

        expectEchoes();
        assertEquals("PONG", client.call("PING"));
    }

    @Test
    void requestsWaitBehindOneThatBlocks() {
        sendEchoes();
        client.send("BLPOP", "list", "0");
        sendEchoes();

        expectEchoes();
        assertTrue(client.isSilentFor(100));
        admin.call("RPUSH", "list", "element");
        assertEquals("[list, element]", String.valueOf(client.read()));
        expectEchoes();
    }

    @Test
    void aClientThatClosesItsSideGetsAllReplies() {
        sendEchoes();
        client.shutdownOutput();

        expectEchoes();
        assertTrue(client.isClosedByServer());
    }

    @Test
    void aBlockedClientCanWriteOnAndItsEndIsNoticed() {
        client.send("BLPOP", "list", "0");
        sendEchoes();

        client.close();

        await().until(() -> String.valueOf(admin.call("INFO", "clients")).contains("blocked_clients:0"));
        assertEquals(1L, admin.call("RPUSH", "list", "element"));
        assertEquals(1L, admin.call("LLEN", "list"));
    }

    @Test
    void aClientCanWriteOnAfterQuit() {
        String large = "x".repeat(20_000_000);
        admin.call("SET", "large", large);
        client.send("GET", "large");
        client.send("QUIT");
        sendEchoes();

        assertEquals(large, client.read());
        assertEquals("OK", client.read());
        assertTrue(client.isClosedByServer());
        sendEchoes(); // a closed socket would answer with a reset, which destroys replies on their way
    }

    @Test
    void requestsRightBehindQuitCauseNoReset() {
        client.sendRaw(Ascii.bytes("PING\r\nQUIT\r\nPING\r\n"));

        assertEquals("PONG", client.read());
        assertEquals("OK", client.read());
        assertTrue(client.isClosedByServer());
        sendEchoes();
    }

    @Test
    void aClientThatReadsIsOnlySlowedDownAtTheLimit() {
        assertEquals("OK", admin.call("CONFIG", "SET", "client-query-buffer-limit", "1mb"));
        CompletableFuture<Void> sent = CompletableFuture.runAsync(this::sendEchoes);
        await().until(() -> String.valueOf(admin.call("CLIENT", "LIST")).matches("(?s).* qbuf=\\d{7,} .*"));

        expectEchoes();

        sent.join();
    }

    @Test
    void aClientThatIsStillWritingIsNotIdle() {
        sendEchoes();
        assertEquals("OK", admin.call("CONFIG", "SET", "timeout", "1"));
        CompletableFuture<Boolean> isIdleOneClosed = CompletableFuture.supplyAsync(admin::isClosedByServer);

        await().until(() -> {
            client.send("PING");
            return isIdleOneClosed.getNow(false);
        });

        expectEchoes();
    }

    @Test
    void aClientIsDisconnectedAtTheLimitOfTheQueryBuffer() {
        assertEquals("OK", admin.call("CONFIG", "SET", "client-query-buffer-limit", "1mb"));

        assertThrows(UncheckedIOException.class, this::sendEchoes);

        assertTrue(String.valueOf(admin.call("INFO", "stats")).contains("client_query_buffer_limit_disconnections:1"));
    }

    @Test
    void aClientThatHasNotLoggedInCannotPileUpRequests() throws InterruptedException {
        assertEquals("OK", admin.call("CONFIG", "SET", "requirepass", "secret"));
        WireClient stranger = engine.connect();
        byte[] flood = Ascii.bytes("PING\r\n".repeat(5_000_000));
        Thread sender = new Thread(() -> assertThrows(UncheckedIOException.class, () -> stranger.sendRaw(flood)));
        sender.start();
        await().until(() -> String.valueOf(admin.call("CLIENT", "LIST")).matches("(?s).* omem=\\d{6,} .*"));

        sender.join(500);

        assertTrue(sender.isAlive(), "the node has read everything");
        stranger.close();
        sender.join();
    }
}
