package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/** Without maxmemory, a node takes data until its heap is nearly full. Then it refuses more, and goes on. */
@Timeout(60)
class FullHeapIT {
    private static final int HEAP_MB = 64;

    // One for each test, because the garbage of other tests can lower the limit for the data.
    private final ServerProcess node = RondoNodes.plainWithHeap(HEAP_MB + "m");
    private final Jedis client = new Jedis("127.0.0.1", node.port(), 30_000);

    @AfterEach
    void itServesAndTakesNewDataOnceOldDataIsGone() {
        try (node;
                client) {
            assertEquals("PONG", client.ping());
            // While garbage fills the rest of the heap, any command can be refused for a moment.
            await().ignoreExceptions().until(() -> client.flushAll().equals("OK"));
            assertEquals("OK", client.set("after", "x"));
        }
    }

    private static void assertRefused(Runnable growth) {
        String message = assertThrows(JedisDataException.class, growth::run).getMessage();
        assertTrue(message.startsWith("OOM command not allowed"), message);
    }

    @Test
    void manyKeys() {
        String value = "x".repeat(10_000);
        assertRefused(() -> {
            for (int i = 0; i < HEAP_MB * 100; i++) {
                client.set("key" + i, value);
            }
        });
        await().ignoreExceptions().untilAsserted(() -> assertEquals(value, client.get("key0")));
        await().ignoreExceptions().until(() -> client.info("errorstats").contains("errorstat_OOM"));
    }

    /** A new node has not collected garbage yet, so it has not measured how much memory it needs itself. */
    @Test
    void aPipelineThatIsFasterThanTheFirstCollection() {
        Pipeline pipeline = client.pipelined();
        byte[] value = new byte[10_000];
        for (int i = 0; i < HEAP_MB * 100; i++) {
            pipeline.set(("key" + i).getBytes(StandardCharsets.UTF_8), value);
        }
        pipeline.sync();
        assertRefused(() -> client.setrange("large", HEAP_MB << 18, "x"));
        assertFalse(node.output().contains("OutOfMemoryError"), node::tail);
        assertEquals("OK", client.flushAll());
    }

    @Test
    void aScriptThatWritesWithoutEnd() {
        assertRefused(() -> client.eval("while true do redis.call('rpush', KEYS[1], string.rep('x', 99)) end", 1, "k"));
        assertTrue(client.llen("k") > 1000);
    }

    @Test
    void aStringThatIsTooLarge() {
        assertRefused(() -> client.setrange("k", HEAP_MB << 20, "x"));
        assertRefused(() -> client.setbit("k", (HEAP_MB << 20) * 8L, true));
        long bits = (HEAP_MB << 20) * 8L;
        client.setbit("k", bits / 5, true);
        client.setbit("k2", bits / 5, true);
        assertRefused(() -> client.setbit("k", bits / 2, true));
        assertRefused(() -> client.setrange("other", bits / 8 / 2, "x"));
        client.setbit("k", 0, true);
        assertFalse(client.exists("other"));
    }

    @Test
    void aScriptThatGoesOnAfterEachRefusal() {
        String script = "local refused = 0 while refused < 1000 do"
                + " local reply = redis.pcall('append', KEYS[1], string.rep('x', 1000))"
                + " if type(reply) == 'table' then refused = refused + 1 end end return refused";
        assertEquals(1000L, client.eval(script, 1, "k"));
    }
}
