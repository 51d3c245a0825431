package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.resp.Ascii;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A commit mode can limit the size of writes. They are refused before they change anything. */
class LargeRequestsTest {
    private static final int MAX_BYTES = 1000;
    private static final String HALF = "x".repeat(MAX_BYTES / 2);
    private static final Err TOO_LARGE = new Err(
            "ERR In this commit mode, a write or a transaction can have up to 1000 bytes. Nothing was changed.");

    private final PlainNode node = PlainNode.with(TestHooks.NONE.withCommits(Limited::new));
    private final WireClient client = node.connect();

    private record Limited(CommitMode inner) implements ForwardingCommitMode {
        @Override
        public long maxRequestBytes() {
            return MAX_BYTES;
        }
    }

    @AfterEach
    void close() {
        node.close();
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

    @Test
    @Tag("slow")
    void inModeRaftRequestsHaveLimitsOfSizeAndSlots() {
        try (PlainNode raft = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft"))) {
            WireClient writer = raft.connect();
            assertError("CROSSSLOT", writer.call("MSET", "a", "1", "b", "1"));
            assertError("up to 67108864 bytes", writer.call("SET", "a", "x".repeat(65 << 20)));
            LargeEffectsTest.assertHugeClaimIsRefused(writer);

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
