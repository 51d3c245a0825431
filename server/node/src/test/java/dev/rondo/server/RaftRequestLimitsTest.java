package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.dispatch.LargeClaims;
import dev.rondo.server.resp.Ascii;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The real limits of requests in a node with Raft logs. */
@Tag("slow")
class RaftRequestLimitsTest {

    @Test
    void inModeRaftRequestsHaveLimitsOfSizeAndSlots() {
        try (PlainNode raft = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft"))) {
            WireClient writer = raft.connect();
            assertError("CROSSSLOT", writer.call("MSET", "a", "1", "b", "1"));
            assertError("up to 67108864 bytes", writer.call("SET", "a", "x".repeat(65 << 20)));
            LargeClaims.assertHugeClaimIsRefused(writer);

            assertEquals("OK", writer.call("CONFIG", "SET", "cross-slot-transactions", "yes"));
            byte[] incompressible = new byte[17 << 20];
            new Random(1).nextBytes(incompressible);
            String value = Ascii.string(incompressible);
            assertError("32 MB", writer.call("MSET", "a", value, "b", value));
            assertEquals(0L, writer.call("EXISTS", "a", "b"));
        }
    }

    private static void assertError(String part, Object reply) {
        String text = assertInstanceOf(Err.class, reply).text();
        assertTrue(text.contains(part), text);
    }
}
