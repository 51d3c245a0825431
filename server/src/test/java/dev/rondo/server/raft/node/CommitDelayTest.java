package dev.rondo.server.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommitDelayTest {
    private static final long COMMIT_NS = 1000;
    private static final long DELAY_NS = 2 * COMMIT_NS;

    private final CommitDelay delay = new CommitDelay();
    private long nowNs = Long.MAX_VALUE - COMMIT_NS; // the clock overflows during the test
    private long committed;
    private long proposed;

    /** All records go into an entry. While it is replicated, further ones come. Returns whether these wait. */
    private boolean commit(long takesNs, int further) {
        long logged = proposed;
        delay.logged(committed, nowNs);
        nowNs += takesNs;
        committed = logged;
        return propose(further);
    }

    private boolean propose(int records) {
        proposed += records;
        return delay.holdsBack(committed, proposed, nowNs);
    }

    private boolean after(long ns) {
        nowNs += ns;
        return propose(0);
    }

    /** Commits entries, and lets each delay run out. Returns the number of delays. */
    private int delaysInVain(int entries) {
        int delays = 0;
        for (int i = 0; i < entries; i++) {
            delays += commit(COMMIT_NS, 10) ? 1 : 0;
            assertFalse(after(DELAY_NS));
        }
        return delays;
    }

    @Test
    void aClientThatWritesAloneNeverWaits() {
        for (int i = 0; i < 10; i++) {
            assertFalse(propose(1));
            assertFalse(commit(COMMIT_NS, 0));
        }
    }

    @Test
    void recordsWaitUntilMostClientsHaveReturned() {
        assertFalse(propose(50));
        assertTrue(commit(COMMIT_NS, 50));
        assertEquals(130, delay.expected());
        assertTrue(propose(29));
        assertFalse(propose(1));
    }

    @Test
    void recordsWaitAtMostTwiceAsLongAsTheLastEntryHasTaken() {
        propose(10);
        assertTrue(commit(COMMIT_NS, 10));
        assertEquals(nowNs + DELAY_NS, delay.endNs());
        assertTrue(after(DELAY_NS - 1));
        assertFalse(after(1));
    }

    @Test
    void aStalledEntryCausesNoLongDelay() {
        propose(10);
        assertTrue(commit(TimeUnit.SECONDS.toNanos(2), 10));
        assertFalse(after(CommitDelay.MAX_NS));
    }

    @Test
    void aWriteAfterAQuietTimeDoesNotWait() {
        propose(100);
        commit(COMMIT_NS, 0);
        nowNs += DELAY_NS;
        assertFalse(propose(1));
    }

    @Test
    void delaysThatDoNotHelpBecomeRare() {
        propose(10);
        assertTrue(delaysInVain(100) < 10);
        assertEquals(10, delaysInVain(10 * (CommitDelay.MAX_PENALTY + 1)));
    }

    /** A client with long pipelines returns only after every other entry. */
    @Test
    void delaysThatHelpOnlyEveryOtherTimeBecomeRare() {
        propose(10);
        int delays = 0;
        for (int i = 0; i < 1000; i++) {
            if (commit(COMMIT_NS, 10)) {
                assertFalse(delays++ % 2 == 0 ? after(DELAY_NS) : propose((int) (delay.expected() - proposed)));
            }
        }
        assertTrue(delays < 30);
    }

    @Test
    void delaysReturnWhenTheyHelpAgain() {
        propose(10);
        delaysInVain(1000);
        int delays = 0;
        for (int i = 0; i < CommitDelay.MAX_PENALTY + 20; i++) {
            if (commit(COMMIT_NS, 10)) {
                delays++;
                assertFalse(propose((int) (delay.expected() - proposed)));
            }
        }
        assertTrue(delays >= 20);
    }
}
