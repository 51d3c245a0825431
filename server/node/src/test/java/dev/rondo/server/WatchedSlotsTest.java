package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mode {@code raft} without {@code cross-slot-transactions}: writes that depend on a key of another slot. */
@Tag("slow")
class WatchedSlotsTest {
    private static final String OTHER_SLOT = "Script attempted to access keys that do not hash to the same slot";

    private final PlainNode node = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft"));
    private final WireClient client = node.connect();

    @AfterEach
    void close() {
        node.close();
    }

    private @Nullable Object exec(String... commands) {
        client.call("MULTI");
        Arrays.stream(commands).forEach(command -> client.call(command.split(" ")));
        return client.call("EXEC");
    }

    private void expectRefusal(String error, String... commands) {
        client.call("WATCH", "lock");
        String reply = String.valueOf(exec(commands));
        assertTrue(reply.contains(error), reply);
    }

    @Test
    void aTransactionCanWatchAnotherSlot() {
        client.call("WATCH", "lock");
        assertEquals(List.of(1L), exec("INCR data"));
        client.call("WATCH", "lock");
        node.connect().call("SET", "lock", "other");
        assertNull(exec("INCR data"));
        assertEquals("1", client.call("GET", "data"));
    }

    @Test
    void writesToSlotsThatCannotBeReservedAreRefused() {
        client.call("SET", "data", "1");
        expectRefusal("CROSSSLOT", "SET data 2", "SET other 2");
        expectRefusal("CROSSSLOT", "FLUSHALL");
        expectRefusal(OTHER_SLOT, "EVAL redis.call('DEL','data') 0");
        expectRefusal(OTHER_SLOT, "EVAL redis.call('FLUSHALL') 0");
        assertEquals("1", client.call("GET", "data"));
    }

    @Test
    void aWatchDoesNotLimitScriptsOutsideTheTransaction() {
        client.call("WATCH", "lock");
        assertEquals("OK", client.call("EVAL", "return redis.call('FLUSHALL')", "0"));
    }

    @Test
    void aScriptDoesNotWriteAfterItHasReadAnotherSlot() {
        String script = "if not redis.call('GET', 'lock') then redis.call('SET', 'data', 1) end";
        String reply = String.valueOf(client.call("EVAL", script, "1", "data"));
        assertTrue(reply.contains(OTHER_SLOT), reply);
        assertNull(client.call("GET", "data"));
    }
}
