package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of those who come after a script for whose end there was no memory. */
class ScriptFailuresTest {
    private static final String WRITE = "return redis.call('SET', KEYS[1], ARGV[1])";

    private volatile boolean isMemoryUsedUp;
    private final PlainNode node = PlainNode.with(TestHooks.NONE.withCommits(ShortOfMemory::new));

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aScriptThatCannotBeAnsweredEndsItsConnectionAndNotItsThread() {
        WireClient unlucky = node.connect();
        WireClient other = node.connect();
        assertEquals("OK", unlucky.call("EVAL", WRITE, "1", "a", "1"));
        isMemoryUsedUp = true;
        unlucky.send("EVAL", WRITE, "1", "a", "2");
        assertTrue(unlucky.isClosedByServer());
        isMemoryUsedUp = false;
        assertEquals("2", other.call("GET", "a"), "the slot is free again");
        assertEquals("OK", other.call("EVAL", WRITE, "1", "a", "3"));
        assertEquals("3", other.call("GET", "a"));
    }

    /** Everything is committed at once, but the note of it may not fit into memory. */
    private final class ShortOfMemory implements ForwardingCommitMode {
        private final CommitMode mode;

        ShortOfMemory(CommitMode mode) {
            this.mode = mode;
        }

        @Override
        public CommitMode inner() {
            return mode;
        }

        @Override
        public CommitLedger newLedger(Runnable progress) {
            return new Ledger();
        }
    }

    private final class Ledger implements CommitLedger {
        private int size;

        @Override
        public void commit(Effects effects, long nowMs) {
            size += isMemoryUsedUp ? 1 : 0;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public void truncate(int newSize) {
            size = newSize;
        }

        @Override
        public PendingCommits handOver(int kept) {
            throw new OutOfMemoryError("as the test wants");
        }

        @Override
        public void adopt(PendingCommits commits) {}

        @Override
        public Condition take() {
            throw new AssertionError("nothing is noted");
        }
    }
}
