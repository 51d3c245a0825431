package dev.rondo.server.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the ledger and its conditions do in every commit mode. */
class CommitLedgerTest {
    private final CommitMode mode = CommitMode.async((effects, nowMs) -> {}, slot -> 0, null);
    private final CommitLedger ledger = new CommitLedger(mode);

    /** A commit whose outcome the test sets. Only reads have a slot. */
    private static final class Commit implements PendingCommit {
        final int slot;
        boolean isDecided;
        boolean isConfirmed;

        @Nullable String error;

        int checks;

        @Nullable PendingCommit previous;

        Commit(int slot) {
            this.slot = slot;
        }

        void confirm() {
            isDecided = true;
            isConfirmed = true;
        }

        @Override
        public PendingCommit request(@Nullable PendingCommit before) {
            previous = before;
            return this;
        }

        @Override
        public boolean isDecided(boolean reevaluates) {
            checks++;
            return isDecided;
        }

        @Override
        public boolean isConfirmed() {
            return isConfirmed;
        }

        @Override
        public @Nullable String error(List<PendingCommit> request, boolean withTls) {
            return error;
        }

        @Override
        public boolean mayRedirect() {
            return slot != ALL_SLOTS;
        }

        @Override
        public int slot() {
            return slot;
        }

        @Override
        public @Nullable PendingCommit forLocalRead() {
            return mayRedirect() ? null : this;
        }
    }

    private Commit read(int slot) {
        Commit commit = new Commit(slot);
        ledger.adopt(new CommitLedger.PendingCommits(List.of(commit)));
        return commit;
    }

    private Commit write() {
        return read(PendingCommit.ALL_SLOTS);
    }

    @Test
    void eachCommitLearnsWhatTheOneBeforeHasAskedFor() {
        Commit first = write();
        Commit second = write();
        assertNull(second.previous);
        ledger.take();
        assertNull(first.previous);
        assertSame(first, second.previous);
        assertEquals(0, ledger.size());
    }

    @Test
    void aCheapCheckStopsAtTheFirstOpenCommitAndNoCheckRepeatsTheDecidedOnes() {
        List<Commit> commits = List.of(write(), write(), write());
        Condition condition = ledger.take();
        commits.get(0).confirm();
        commits.get(2).confirm();
        assertFalse(condition.decide());
        assertEquals(List.of(1, 1, 0), commits.stream().map(each -> each.checks).toList());
        assertFalse(condition.reevaluate());
        assertEquals(List.of(1, 2, 1), commits.stream().map(each -> each.checks).toList());
        commits.get(1).confirm();
        assertTrue(condition.decide());
    }

    @Test
    void aRequestGetsItsFirstErrorAndIsCountedOnce() {
        write().confirm();
        write(); // the rules allow the normal reply
        write().error = "first";
        write().error = "second";
        Condition condition = ledger.take();
        assertNull(condition.error(0, 1));
        assertNull(condition.error(0, 2));
        assertEquals("first", condition.error(0, 4));
        assertEquals(1, mode.stats().unconfirmed.sum());
        assertEquals(1, mode.stats().refused.sum());
    }

    @Test
    void onlyAnUnconfirmedRequestWithoutAWriteIsRedirected() {
        write().confirm();
        read(1);
        read(2).confirm();
        read(2).confirm();
        assertFalse(ledger.mayRedirect(0));
        assertTrue(ledger.mayRedirect(1));
        assertEquals(PendingCommit.ALL_SLOTS, ledger.slotOf(1));
        assertEquals(2, ledger.slotOf(2));
        Condition condition = ledger.take();
        assertFalse(condition.redirects(0, 2));
        assertTrue(condition.redirects(1, 3));
        assertFalse(condition.redirects(2, 4));
    }

    @Test
    void aLocalRequestForgetsOnlyItsOwnReads() {
        Commit earlier = read(1);
        read(1);
        Commit write = write();
        ledger.readLocally(1);
        assertEquals(List.of(write), ledger.handOver(1).all());
        assertEquals(List.of(earlier), ledger.handOver(0).all());
    }
}
