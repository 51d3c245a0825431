package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.history.Transaction.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StrictSerializabilityTest {
    private static final long MS = 1_000_000;

    private final List<Transaction> history = new ArrayList<>();

    private void at(long callMs, long returnMs, Access... accesses) {
        history.add(new Transaction(history.size(), callMs * MS, returnMs * MS, Outcome.COMMITTED, List.of(accesses)));
    }

    private void unanswered(long callMs, Access... accesses) {
        history.add(
                new Transaction(history.size(), callMs * MS, Operation.NO_REPLY, Outcome.UNKNOWN, List.of(accesses)));
    }

    private void aborted(long callMs, Access... accesses) {
        history.add(new Transaction(history.size(), callMs * MS, callMs * MS + MS, Outcome.ABORTED, List.of(accesses)));
    }

    private static Access append(String key, long token) {
        return new Access.Append(key, token);
    }

    private static Access read(String key, long... tokens) {
        return new Access.Read(key, tokens);
    }

    private void assertHolds() {
        Verdict verdict = StrictSerializability.check(history);
        assertTrue(verdict.holds(), verdict::toString);
    }

    private void assertBroken(String title) {
        Verdict verdict = StrictSerializability.check(history);
        assertTrue(verdict.findings().stream().anyMatch(each -> each.startsWith(title)), verdict::toString);
    }

    @Test
    void concurrentTransactionsMayTakeEffectInAnyOrder() {
        at(0, 9, append("x", 1), append("y", 1));
        at(0, 9, append("y", 2), append("x", 2));
        at(1, 8, read("x", 2), read("y", 2));
        at(10, 11, read("x", 2, 1), read("y", 2, 1));
        assertHolds();
    }

    @Test
    void transactionsThatOverwriteEachOtherAreG0() {
        at(0, 9, append("x", 1), append("y", 1));
        at(0, 9, append("x", 2), append("y", 2));
        at(10, 11, read("x", 1, 2), read("y", 2, 1));
        assertBroken("READ UNCOMMITTED IS BROKEN (G0)");
    }

    @Test
    void aReadOfAnAbortedTransactionIsG1a() {
        aborted(0, append("x", 1));
        at(2, 3, read("x"));
        assertHolds();

        at(2, 3, read("x", 1));
        assertBroken("READ COMMITTED IS BROKEN (G1a)");
    }

    @Test
    void aReadInTheMiddleOfATransactionIsG1b() {
        at(0, 9, append("x", 1), append("x", 2));
        at(0, 9, read("x", 1));
        assertBroken("READ COMMITTED IS BROKEN (G1b)");
    }

    @Test
    void transactionsThatReadFromEachOtherAreG1c() {
        at(0, 9, append("x", 1), read("y", 1));
        at(0, 9, append("y", 1), read("x", 1));
        assertBroken("READ COMMITTED IS BROKEN (G1c)");
    }

    @Test
    void aTornTransactionIsGSingle() {
        at(0, 9, append("x", 1), append("y", 1));
        at(1, 8, read("x", 1), read("y"));
        assertEquals(List.of("""
                        SNAPSHOT ISOLATION IS BROKEN (G-single): these transactions come before each other:
                            T1 is process 0, 0.000 ms to 9.000 ms: append 1 to x, append 1 to y
                            T2 is process 1, 1.000 ms to 8.000 ms: read [1] in x, read [] in y
                          T1 comes before T2: T2 read 1 in x, which T1 appended
                          T2 comes before T1: T2 did not read 1 in y, which T1 appended"""), StrictSerializability.check(history).findings());
    }

    @Test
    void aTornTransactionWithoutAReplyIsGSingle() {
        unanswered(0, append("x", 1), append("y", 1));
        at(1, 8, read("x"), read("y"));
        at(10, 11, read("x", 1), read("y", 1));
        assertHolds();

        at(12, 13, read("x", 1), read("y"));
        assertBroken("SNAPSHOT ISOLATION IS BROKEN (G-single)");
    }

    @Test
    void writeSkewIsG2() {
        at(0, 9, read("x"), append("y", 1));
        at(0, 9, read("y"), append("x", 1));
        at(10, 11, read("x", 1), read("y", 1));
        assertBroken("SERIALIZABILITY IS BROKEN (G2)");
    }

    @Test
    void twoAppendsAfterTheSameReadAreG2EvenIfNobodyReadsThem() {
        at(0, 9, read("x"), append("x", 1));
        at(0, 9, read("x"), append("x", 2));
        assertBroken("SERIALIZABILITY IS BROKEN (G2)");
    }

    @Test
    void aStaleReadBreaksOnlyTheOrderInTime() {
        at(0, 1, append("x", 1));
        at(2, 3, read("x"));
        at(4, 5, read("x", 1));
        assertEquals(List.of("""
                        STRICT SERIALIZABILITY IS BROKEN (order in time): these transactions come before each other:
                            T1 is process 0, 0.000 ms to 1.000 ms: append 1 to x
                            T2 is process 1, 2.000 ms to 3.000 ms: read [] in x
                          T1 comes before T2: T1 ended at 1.000 ms, and T2 began at 2.000 ms
                          T2 comes before T1: T2 did not read 1 in x, which T1 appended"""), StrictSerializability.check(history).findings());
    }

    @Test
    void aLostAppendIsFound() {
        at(0, 1, append("x", 1));
        at(0, 1, append("x", 2));
        at(2, 3, read("x", 2));
        assertBroken("AN APPEND IS MISSING: no read shows 1 in x");
    }

    @Test
    void aTransactionSeesItsOwnAppends() {
        at(0, 1, append("x", 1), read("x", 1), append("x", 2), read("x", 1, 2));
        assertHolds();

        at(2, 3, append("x", 3), read("x", 1, 2));
        assertBroken("A READ IS WRONG");
    }

    @Test
    void aTransactionReadsTheSameTwice() {
        at(0, 9, append("x", 1));
        at(0, 9, read("x"), read("x", 1));
        assertBroken("A READ IS WRONG");
    }

    @Test
    void wrongListsAreFound() {
        at(0, 1, append("x", 1), append("y", 1), append("z", 1));
        at(2, 3, read("x", 1, 1));
        assertBroken("A READ IS WRONG: a read of x has 1 twice: [1 1]");
        history.remove(1);

        at(2, 3, read("y", 1, 2));
        assertBroken("A READ IS WRONG: it shows 2 in y, which nobody appended");
        history.remove(1);

        at(2, 3, read("z", 1), append("z", 2));
        at(4, 5, read("z", 1, 2));
        assertHolds();
        at(6, 7, read("z", 2));
        assertBroken("A READ IS WRONG: a read of z shows [2], but another read shows [1]");
    }

    @Test
    void aTokenIsAppendedOnlyOnce() {
        at(0, 1, append("x", 1));
        at(0, 1, append("x", 1));
        at(2, 3, read("x", 1));
        assertThrows(IllegalArgumentException.class, () -> StrictSerializability.check(history));
    }
}
