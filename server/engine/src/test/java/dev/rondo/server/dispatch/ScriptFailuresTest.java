package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.ForwardingCommitMode;
import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.PendingCommit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of those who come after a script for whose end there was no memory. */
class ScriptFailuresTest {
    private static final String WRITE = "return redis.call('SET', KEYS[1], ARGV[1])";

    private volatile boolean isMemoryUsedUp;
    private final PlainEngine engine = PlainEngine.withCommits(ShortOfMemory::new);

    @AfterEach
    void stop() {
        engine.close();
    }

    @Test
    void aScriptThatCannotBeAnsweredEndsItsConnectionAndNotItsThread() {
        WireClient unlucky = engine.connect();
        WireClient other = engine.connect();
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
        public CommitPath path(Consumer<PendingCommit> pending) {
            return (effects, nowMs) -> {
                if (isMemoryUsedUp) {
                    pending.accept(null); // the ledger fails when it copies this for the client's event loop
                }
            };
        }
    }
}
