package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that close their sending side and go on reading. The expected replies are those of Redis 7.0 and 7.2. */
@Timeout(60)
class HalfClosedClientsTest {
    private final PlainEngine engine = new PlainEngine("enable-debug-command", "yes");
    private final WireClient admin = engine.connect();

    @AfterEach
    void stop() {
        engine.close();
    }

    private WireClient halfClosed(String commands) {
        WireClient client = engine.connect();
        client.sendRaw(Ascii.bytes(commands));
        client.shutdownOutput();
        return client;
    }

    @Test
    void allRequestsOfAPipelineAreAnswered() {
        int requests = 50_000;
        WireClient client = halfClosed("INCR n\r\n".repeat(requests));
        for (long i = 1; i <= requests; i++) {
            assertEquals(i, client.read());
        }
        assertTrue(client.isClosedByServer());
    }

    @Test
    void aBlockedRequestIsGivenUpWithThoseBehindIt() {
        WireClient client = halfClosed("SET a 1\r\nBLPOP list 0\r\nSET a 2\r\n");
        assertEquals("OK", client.read());
        assertTrue(client.isClosedByServer());
        assertEquals(1L, admin.call("RPUSH", "list", "x"));
        assertEquals("1", admin.call("GET", "a"));
    }

    @Test
    void aPausedRequestIsGivenUp() {
        assertEquals("OK", admin.call("CLIENT", "PAUSE", "60000", "WRITE"));
        WireClient client = halfClosed("GET a\r\nSET a 1\r\nGET a\r\n");
        assertNull(client.read());
        assertTrue(client.isClosedByServer());
        assertEquals("OK", admin.call("CLIENT", "UNPAUSE"));
        assertNull(admin.call("GET", "a"));
    }

    @Test
    void aServerThatSleptAnswersAll() {
        long startNs = System.nanoTime();
        WireClient sleeping = halfClosed("PING\r\nDEBUG SLEEP 0.5\r\nPING\r\n");
        assertEquals("PONG", sleeping.read()); // this reply leaves after the sleep has begun
        assertEquals("PONG", admin.call("PING"));
        assertTrue(System.nanoTime() - startNs >= 490_000_000L, "the server has slept");
        WireClient client = halfClosed("DEBUG SLEEP 0.5\r\nINCR a\r\n");
        WireClient other = halfClosed("INCR b\r\n");
        assertEquals("OK", sleeping.read());
        assertEquals("PONG", sleeping.read());
        assertEquals("OK", client.read());
        assertEquals(1L, client.read());
        assertEquals(1L, other.read());
        assertTrue(client.isClosedByServer());
    }
}
