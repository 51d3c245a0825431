package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.ForwardingCommitMode;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.commit.CommitMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A commit mode can limit the size of writes. They are refused before they change anything. */
class LargeRequestsTest {
    private static final int MAX_BYTES = 1000;
    private static final String HALF = "x".repeat(MAX_BYTES / 2);
    private static final Err TOO_LARGE = new Err(
            "ERR In this commit mode, a write or a transaction can have up to 1000 bytes. Nothing was changed.");

    private final PlainEngine engine = PlainEngine.withCommits(Limited::new);
    private final WireClient client = engine.connect();

    private record Limited(CommitMode inner) implements ForwardingCommitMode {
        @Override
        public long maxRequestBytes() {
            return MAX_BYTES;
        }
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aLargeWriteIsRefused() {
        assertEquals("OK", client.call("SET", "a", HALF));
        assertEquals(TOO_LARGE, client.call("SET", "a", HALF + HALF));
        assertEquals(TOO_LARGE, client.call("MSET", "a", HALF, "b", HALF));
        assertEquals(HALF, client.call("GET", "a"));
        assertEquals(HALF + HALF + "x", client.call("ECHO", HALF + HALF + "x"), "it changes nothing");
    }

    @Test
    void aLargeTransactionIsRefusedAsAWhole() {
        client.call("MULTI");
        assertEquals("QUEUED", client.call("SET", "a", HALF));
        assertEquals(TOO_LARGE, client.call("SET", "b", HALF));
        assertEquals(new Err("EXECABORT Transaction discarded because of previous errors."), client.call("EXEC"));
        assertEquals(0L, client.call("EXISTS", "a", "b"));
        client.call("MULTI");
        client.call("SET", "a", HALF);
        client.call("EXEC");
        assertEquals("OK", client.call("SET", "b", HALF), "the next request begins with nothing");
    }
}
