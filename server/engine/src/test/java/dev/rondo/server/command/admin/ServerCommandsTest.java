package dev.rondo.server.command.admin;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** TIME, LOLWUT, MEMORY, ACL, DEBUG and SHUTDOWN. */
class ServerCommandsTest {
    private PlainEngine engine;
    private WireClient client;

    @BeforeEach
    void start() {
        engine = PlainEngine.shadowed("enable-debug-command", "local");
        client = engine.connect();
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void timeIsNow() {
        long beforeMs = System.currentTimeMillis();
        List<?> time = (List<?>) client.call("TIME");
        long ms = Long.parseLong((String) time.get(0)) * 1000 + Long.parseLong((String) time.get(1)) / 1000;
        assertTrue(beforeMs <= ms && ms <= System.currentTimeMillis());
    }

    @Test
    void lolwutEndsWithTheVersion() {
        String picture = (String) client.call("LOLWUT", "VERSION", "5");
        assertTrue(picture.strip().endsWith("(Redis ver. 8.8.0)"), picture);
        assertTrue(picture.contains("#"), "the fifth node's share");
        assertEquals(new Err("ERR value is not an integer or out of range"), client.call("LOLWUT", "VERSION", "x"));
    }

    @Test
    void memoryUsageGrowsWithTheValue() {
        client.call("SET", "n", "12345678");
        client.call("SET", "s", "x".repeat(1000));
        long number = (long) client.call("MEMORY", "USAGE", "n");
        long text = (long) client.call("MEMORY", "USAGE", "s", "SAMPLES", "0");
        assertTrue(number >= 56 && number <= 200, () -> "of a number: " + number);
        assertTrue(text >= 1056 && text <= 1300, () -> "of 1000 bytes: " + text);
        assertNull(client.call("MEMORY", "USAGE", "missing"));
        assertEquals(new Err("ERR syntax error"), client.call("MEMORY", "USAGE", "n", "SAMPLES", "-1"));
        assertEquals(new Err("ERR syntax error"), client.call("MEMORY", "USAGE", "n", "SAMPLES"));
    }

    @Test
    void thereIsOneUserWhoMayDoEverything() {
        assertEquals("default", client.call("ACL", "WHOAMI"));
        assertEquals(List.of("default"), client.call("ACL", "USERS"));
        assertEquals(List.of("user default on nopass sanitize-payload ~* &* +@all"), client.call("ACL", "LIST"));
        client.call("CONFIG", "SET", "requirepass", "secret");
        assertEquals(
                List.of("user default on sanitize-payload"
                        + " #2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b ~* &* +@all"),
                client.call("ACL", "LIST"));
        assertNull(client.call("ACL", "GETUSER", "nobody"));
        List<?> categories = (List<?>) client.call("ACL", "CAT");
        assertEquals(28, categories.size());
        assertTrue(((List<?>) client.call("ACL", "CAT", "string")).contains("append"));
        assertEquals(new Err("ERR Unknown category 'x'"), client.call("ACL", "CAT", "x"));
        assertEquals(2, ((String) client.call("ACL", "GENPASS", "5")).length());
        assertEquals(64, ((String) client.call("ACL", "GENPASS")).length());
    }

    @Test
    void debugSleepHoldsBackEveryClientForAsLongAsAsked() {
        WireClient other = engine.connect();
        other.call("PING");
        long startNs = System.nanoTime();
        client.sendRaw(Ascii.bytes("PING\r\nDEBUG SLEEP 0.3\r\nPING\r\n"));
        assertEquals("PONG", client.read()); // this reply leaves after the sleep has begun
        WireClient next = engine.connect(); // accepting goes on: no event loop is blocked
        assertEquals("PONG", other.call("PING"));
        long heldMs = (System.nanoTime() - startNs) / 1_000_000;
        assertTrue(heldMs >= 290, () -> "held for " + heldMs + " ms");
        assertTrue(heldMs < 4000, () -> "held for " + heldMs + " ms");
        assertEquals("PONG", next.call("PING"));
        assertEquals("OK", client.read());
        assertEquals("PONG", client.read());
    }

    @Test
    void debugSleepEndsThoughClientPauseGoesOn() {
        WireClient other = engine.connect();
        client.call("CLIENT", "PAUSE", "60000", "WRITE");
        assertEquals("OK", client.call("DEBUG", "SLEEP", "0.05"));
        assertEquals("PONG", other.call("PING"));
        other.send("SET", "a", "1");
        assertTrue(other.isSilentFor(100));
        client.call("CLIENT", "UNPAUSE");
        assertEquals("OK", other.read());
    }

    @Test
    void debugInsideATransactionAnswersAtOnce() {
        client.call("MULTI");
        client.call("DEBUG", "SLEEP", "0.05");
        client.call("PING");
        assertEquals(List.of("OK", "PONG"), client.call("EXEC"));
        assertEquals("PONG", client.call("PING"));
    }

    @Test
    void activeExpiryCanBeSwitchedOff() {
        client.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
        client.call("SET", "k", "v", "PX", "1");
        client.call("DEBUG", "SLEEP", "0.3");
        assertEquals(1L, client.call("DBSIZE"), "expired, and still there");
        client.call("DEBUG", "SET-ACTIVE-EXPIRE", "1");
        await().until(() -> client.call("DBSIZE").equals(0L));
    }

    @Test
    void debugObjectDescribesAKey() {
        client.call("HSET", "h", "f", "1");
        String line = (String) client.call("DEBUG", "OBJECT", "h");
        assertTrue(
                line.matches("Value at:0x[0-9a-f]+ refcount:1 encoding:listpack serializedlength:1\\d lru:\\d+"
                        + " lru_seconds_idle:[01]"),
                line);
        assertEquals(new Err("ERR no such key"), client.call("DEBUG", "OBJECT", "nothing"));
    }

    @Test
    void debugIsRefusedUnlessSwitchedOn() {
        try (PlainEngine strict = new PlainEngine()) {
            Err error = (Err) strict.connect().call("DEBUG", "SLEEP", "1");
            assertTrue(error.text().startsWith("ERR DEBUG command not allowed."), error.text());
        }
        assertEquals(new Err("CODE some text"), client.call("DEBUG", "ERROR", "CODE some text"));
    }

    @Test
    void shutdownRefusesWhatItCannotDo() {
        assertEquals(new Err("ERR syntax error"), client.call("SHUTDOWN", "SAVE", "NOSAVE"));
        assertEquals(new Err("ERR syntax error"), client.call("SHUTDOWN", "LATER"));
        assertEquals(new Err("ERR No shutdown in progress."), client.call("SHUTDOWN", "ABORT"));
        client.call("MULTI");
        assertEquals(new Err("ERR Command not allowed inside a transaction"), client.call("SHUTDOWN", "NOSAVE"));
    }

    @Test
    void withLrmOnlyAChangeResetsTheIdleTime() {
        AtomicLong nowMs = new AtomicLong(1_000_000);
        try (PlainEngine own = PlainEngine.withClock(nowMs::get)) {
            WireClient user = own.connect();
            user.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lrm");
            user.call("SADD", "a", "1");
            nowMs.addAndGet(5000);
            user.call("SMEMBERS", "a");
            user.call("SADD", "a", "1");
            assertEquals(5L, user.call("OBJECT", "IDLETIME", "a"));
            user.call("SADD", "a", "2");
            assertEquals(0L, user.call("OBJECT", "IDLETIME", "a"));
        }
    }
}
