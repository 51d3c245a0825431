package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;

/** Makes effects of any size with a short request. */
public final class LargeClaims {
    private LargeClaims() {}

    public static void assertRefused(String unit, Object reply) {
        assertTrue(assertInstanceOf(Err.class, reply).text().contains(unit + " can write up to"), reply::toString);
    }

    /** Gives the stream "s" 2,000 pending entries, no two of which can share an effect. */
    public static void addPendingEntries(WireClient client) {
        client.call("XGROUP", "CREATE", "s", "g", "0", "MKSTREAM");
        String fill = "for i = 1, 2000 do redis.call('XADD', 's', i, 'f', 'v')"
                + " redis.call('XCLAIM', 's', 'g', 'c', 0, i, 'FORCE', 'RETRYCOUNT', i) end";
        client.call("EVAL", fill, "1", "s");
    }

    public static Object claimAll(WireClient client, int nameBytes) {
        client.send("XAUTOCLAIM", "s", "g", "x".repeat(nameBytes), "0", "0", "COUNT", "2000");
        return client.readPatiently();
    }

    /** For a server with a Raft log and its real limit. The effects would have 140 MB. */
    public static void assertHugeClaimIsRefused(WireClient client) {
        addPendingEntries(client);
        Object dump = client.call("DUMP", "s");
        assertRefused("a command", claimAll(client, 70_000));
        assertEquals(dump, client.call("DUMP", "s"));
    }
}
