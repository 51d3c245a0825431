package dev.rondo.server.dispatch;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory of clients never takes the place of keys. */
@Tag("slow")
class ClientsEvictNoKeysTest {
    private static final long KEYS = 100;
    private static final long MAX_BYTES = 3 << 20;

    private final PlainEngine engine = new PlainEngine(
            "maxmemory", Long.toString(MAX_BYTES), "maxmemory-policy", "allkeys-lru", "requirepass", "secret");
    private final WireClient user = loggedIn();

    private WireClient loggedIn() {
        WireClient client = engine.connect();
        client.call("AUTH", "secret");
        return client;
    }

    private long info(String field) {
        return Long.parseLong(
                user.call("INFO").toString().split("\n" + field + ":")[1].split("\r")[0]);
    }

    @BeforeEach
    void fillTheCache() {
        for (int i = 0; i < KEYS; i++) {
            user.call("SET", "key" + i, "v".repeat(10_000));
        }
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    private void assertTheCacheIsWhole() {
        await().until(() -> info("used_memory") > 2 * MAX_BYTES);
        user.call("CONFIG", "SET", "maxmemory-samples", "6"); // each change of a setting measures the clients
        assertEquals("OK", user.call("SET", "one more", "v"));
        assertEquals(KEYS + 1, user.call("DBSIZE"));
    }

    @Test
    void unfinishedRequestsWithoutLoginEvictNoKey() {
        byte[] request =
                WireClient.request(Collections.nCopies(10, "x".repeat(16_000)).toArray(String[]::new));
        for (int i = 0; i < 1200; i++) {
            engine.connect().sendRaw(Arrays.copyOf(request, request.length - 10));
        }
        assertTheCacheIsWhole();
    }

    @Test
    void unreadRepliesEvictNoKey() {
        loggedIn().send(("MGET" + " key0".repeat(3000)).split(" "));
        assertTheCacheIsWhole();
    }

    @Test
    void queuedCommandsEvictNoKey() {
        WireClient client = loggedIn();
        client.call("MULTI");
        client.call("ECHO", "x".repeat(8_000_000));
        assertTheCacheIsWhole();
    }
}
