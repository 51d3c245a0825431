package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands on all keys, while transactions and scripts are in the middle of their writes. */
@Timeout(120)
@Tag("slow")
class UnfinishedWritesTest {
    private static final int ROUNDS = 10;
    /** Deletes its key, and writes it again when the channel "go" has a subscriber. */
    private static final String REWRITE = """
            redis.call('DEL', KEYS[1])
            redis.call('PUBLISH', 'deleted', '')
            while redis.call('PUBSUB', 'NUMSUB', 'go')[2] == 0 do end
            return redis.call('SET', KEYS[1], 'again')""";

    private static PlainNode withTransactions() {
        return new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft", "cross-slot-transactions", "yes"));
    }

    @Test
    void theySeeATransactionOverSeveralSlotsAsSoonAsItIsAcknowledged() {
        try (PlainNode node = withTransactions()) {
            WireClient client = node.connect();
            for (int round = 0; round < ROUNDS; round++) {
                assertEquals(List.of("b", "a"), afterTransaction(client, "KEYS *"));
                assertEquals(2L, afterTransaction(client, "DBSIZE"));
                assertEquals(List.of("0", List.of("b", "a")), afterTransaction(client, "SCAN 0"));
                assertInstanceOf(String.class, afterTransaction(client, "RANDOMKEY"));
                assertEquals(2L, afterTransaction(client, "EVAL return(redis.call('DBSIZE')) 0"));
                assertEquals(1L, afterTransaction(client, "CLUSTER COUNTKEYSINSLOT 3300"));
                assertEquals(List.of("b"), afterTransaction(client, "CLUSTER GETKEYSINSLOT 3300 1"));
                assertEquals("OK", afterTransaction(client, "FLUSHALL"));
                assertEquals(0L, client.call("EXISTS", "a", "b"));
            }
        }
    }

    private static @Nullable Object afterTransaction(WireClient client, String command) {
        client.call("DEL", "a");
        client.call("DEL", "b");
        client.sendTogether("MULTI", "SET a 1", "SET b 1", "EXEC", command);
        List.of("OK", "QUEUED", "QUEUED", List.of("OK", "OK")).forEach(reply -> assertEquals(reply, client.read()));
        return client.read();
    }

    @Test
    void aStreamOfTransactionsDoesNotStarveThem() {
        try (PlainNode node = withTransactions()) {
            AtomicBoolean isOver = new AtomicBoolean();
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                WireClient writer = node.connect();
                String[] command = {"MSET", "a" + i, "1", "b" + i, "1"};
                assertEquals("OK", writer.call(command));
                Runnable writes = () -> {
                    while (!isOver.get()) {
                        assertEquals("OK", writer.call(command));
                    }
                };
                writers.add(CompletableFuture.runAsync(writes, task -> new Thread(task).start()));
            }
            try {
                WireClient client = node.connect();
                for (int round = 0; round < ROUNDS; round++) {
                    assertEquals(40, ((List<?>) client.call("KEYS", "*")).size());
                    assertEquals(40L, client.call("DBSIZE"));
                }
                assertEquals("OK", client.call("FLUSHALL"));
            } finally {
                isOver.set(true);
                writers.forEach(CompletableFuture::join);
            }
        }
    }

    /** Starts {@link #REWRITE} for the key a, and returns when the key is deleted. The key b has a lower slot. */
    private static void beginRewrite(PlainNode node) {
        WireClient script = node.connect();
        script.call("SET", "a", "1");
        script.call("SET", "b", "1");
        WireClient listener = node.connect();
        listener.call("SUBSCRIBE", "deleted");
        script.send("EVAL", REWRITE, "1", "a");
        listener.read();
    }

    @Test
    void aScriptThatRewritesAKeyDoesNotHideIt() {
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne("busy-reply-threshold", "60000"))) {
            beginRewrite(node);
            WireClient client = node.connect();
            assertEquals(2L, client.call("DBSIZE"));
            client.send("KEYS", "*");
            assertTrue(client.isSilentFor(50));
            node.connect().call("SUBSCRIBE", "go");
            assertEquals(List.of("b", "a"), client.read());
        }
    }

    @Test
    void aFlushThatWaitsEmptiesEachSlotOnce() {
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne("busy-reply-threshold", "60000"))) {
            beginRewrite(node);
            WireClient flush = node.connect();
            WireClient client = node.connect();
            flush.send("FLUSHALL");
            await().until(() -> "OK".equals(client.call("SET", "b", "after the flush", "NX")));
            node.connect().call("SUBSCRIBE", "go");
            assertEquals("OK", flush.read());
            assertEquals(List.of("b"), client.call("KEYS", "*"));
        }
    }

    @Test
    void aFlushThatCannotFinishSaysThatItHasBegun() {
        try (PlainNode node = new PlainNode(PlainNode.clusterOfOne("busy-reply-threshold", "10"))) {
            beginRewrite(node);
            Object reply = node.connect().call("FLUSHALL");
            node.connect().call("SUBSCRIBE", "go");
            String error = assertInstanceOf(Err.class, reply).text();
            assertTrue(error.startsWith("ERR Only some slots were emptied: BUSY"), error);
        }
    }
}
