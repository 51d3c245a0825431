package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients of a cluster are told while a script does not end. */
@Tag("slow")
class ScriptThreadsTest {
    private final PlainNode node = new PlainNode(PlainNode.clusterOfOne("busy-reply-threshold", "100"));
    private final WireClient client = node.connect();

    @AfterEach
    void stop() {
        node.close();
    }

    private static void assertBusy(Object reply) {
        String text = assertInstanceOf(WireClient.Err.class, reply).text();
        assertTrue(text.contains("BUSY"), text);
    }

    @Test
    void whoNeedsTheFirstThreadIsToldThatItIsBusy() {
        assertEquals(1L, client.call("EVAL", "return 1", "0"));
        WireClient endless = node.connect();
        endless.send("EVAL", "redis.call('GET', KEYS[1]) while true do end", "1", "k");
        await().until(() -> client.call("GET", "k") instanceof WireClient.Err);

        assertEquals(1L, client.call("EVAL", "return 1", "0"), "it has kept to one slot, and runs elsewhere");
        assertBusy(client.call("EVAL", "return 2", "0"));
        client.call("MULTI");
        client.call("EVAL", "return 1", "0");
        assertBusy(client.call("EXEC"));

        assertEquals("OK", client.call("SCRIPT", "KILL"));
        assertInstanceOf(WireClient.Err.class, endless.read());
        assertEquals(2L, client.call("EVAL", "return 2", "0"));
    }

    @Test
    void aSmallScriptIsLoadedWithoutAThread() {
        Set<Thread> before = scriptThreads();
        assertInstanceOf(String.class, client.call("SCRIPT", "LOAD", "return 1"));
        assertInstanceOf(String.class, client.call("SCRIPT", "LOAD", "return a" + "()".repeat(500)));
        assertInstanceOf(WireClient.Err.class, client.call("SCRIPT", "LOAD", "return " + "(".repeat(1000)));
        assertTrue(before.containsAll(scriptThreads()));

        assertInstanceOf(String.class, client.call("SCRIPT", "LOAD", "return 1" + " ".repeat(10_000)));
        assertFalse(before.containsAll(scriptThreads()));
    }

    private static Set<Thread> scriptThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("scripts-"))
                .collect(Collectors.toSet());
    }

    @Test
    void whoIsDisconnectedDuringATransactionWithAScriptListensToNothing() {
        WireClient leaving = node.connect();
        leaving.call("MULTI");
        leaving.call("EVAL", "redis.call('GET', KEYS[1]) while true do end", "1", "k");
        leaving.call("SUBSCRIBE", "news");
        leaving.send("EXEC");
        await().until(() -> client.call("GET", "k") instanceof WireClient.Err);
        assertEquals("OK", client.call("CLIENT", "KILL", leaving.address()));

        assertEquals("OK", client.call("SCRIPT", "KILL"));
        await("the end of the transaction")
                .until(() -> client.call("EVAL", "return 3", "0").equals(3L));
        await().until(() -> client.call("PUBSUB", "NUMSUB", "news").equals(List.of("news", 0L)));
    }
}
