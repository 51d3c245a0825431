package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Scripts that begin as short ones on event loops, and turn out to be long: they go on in threads of their own. */
@Timeout(60)
@Tag("slow")
class MovingScriptsTest {
    private static final int ROUNDS = 200;
    private static final String LONG = "300000";
    private static final String SHORT = "1";

    private final PlainEngine engine = new PlainEngine("io-threads", "3");

    @AfterEach
    void stop() {
        engine.close();
    }

    private static String loops(int round) {
        return round % 3 == 0 ? LONG : SHORT;
    }

    @Test
    void aScriptGoesOnThoughItIsForgottenMeanwhile() {
        String script = "redis.call('INCR', KEYS[1]) for i = 1, tonumber(ARGV[1]) do end"
                + " return redis.call('GET', KEYS[1])";
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> flushing = CompletableFuture.runAsync(() -> {
            WireClient client = engine.connect();
            while (!over.get()) {
                assertEquals("OK", client.call("SCRIPT", "FLUSH"));
            }
        });
        WireClient client = engine.connect();
        for (int i = 1; i <= ROUNDS; i++) {
            assertEquals(Integer.toString(i), client.call("EVAL", script, "1", "k", loops(i)));
        }
        over.set(true);
        flushing.join();
    }

    @Test
    void scriptsWithKeysThatTheyDoNotNameNeverRefuseOneAnother() {
        CompletableFuture<Void> one = CompletableFuture.runAsync(() -> increment("a", "b"));
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> increment("b", "a"));
        CompletableFuture.allOf(one, other).join();
        WireClient client = engine.connect();
        assertEquals(Integer.toString(2 * ROUNDS), client.call("GET", "a"));
        assertEquals(Integer.toString(2 * ROUNDS), client.call("GET", "b"));
    }

    private void increment(String named, String unnamed) {
        String script = "redis.call('INCR', KEYS[1]) for i = 1, tonumber(ARGV[2]) do end"
                + " redis.call('INCR', ARGV[1]) return 1";
        WireClient client = engine.connect();
        for (int i = 1; i <= ROUNDS; i++) {
            assertEquals(1L, client.call("EVAL", script, "1", named, unnamed, loops(i)));
        }
    }
}
