package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
    private static final long MS = 1_000_000;

    private final List<Operation> history = new ArrayList<>();

    private void at(long callMs, long returnMs, Action action) {
        history.add(new Operation(history.size(), "x", callMs * MS, returnMs * MS, action));
    }

    private void unanswered(long callMs, Action action) {
        history.add(Operation.unanswered(history.size(), "x", callMs * MS, action));
    }

    private void assertHolds() {
        Verdict verdict = Linearizability.check(history);
        assertTrue(verdict.holds(), verdict::toString);
    }

    private String violation() {
        Verdict verdict = Linearizability.check(history);
        assertEquals(Verdict.Answer.VIOLATED, verdict.answer());
        return verdict.findings().get(0);
    }

    // ---- registers ----

    @Test
    void aReadMaySeeAWriteThatIsInProgress() {
        at(0, 10, new Action.Write(1));
        at(1, 2, new Action.Read(Action.MISSING));
        at(3, 4, new Action.Read(1));
        at(5, 6, new Action.Read(1));
        assertHolds();
    }

    @Test
    void aValueThatWasSeenDoesNotDisappearAgain() {
        at(0, 10, new Action.Write(1));
        at(1, 2, new Action.Read(1));
        at(3, 4, new Action.Read(Action.MISSING));
        assertTrue(violation().contains("process 2, 3.000 ms to 4.000 ms: read nothing"), violation());
    }

    @Test
    void aStaleReadIsShownWithTheTwoWritesThatContradictIt() {
        for (int i = 0; i < 100; i++) {
            at(10L * i, 10L * i + 5, new Action.Write(i));
            at(10 * i + 6, 10 * i + 7, new Action.Read(i));
        }
        at(1001, 1002, new Action.Read(98));
        at(1003, 1004, new Action.Write(100));

        assertEquals("""
                NOT LINEARIZABLE: x has no order that explains these replies:
                    process 196, 980.000 ms to 985.000 ms: write 98
                    process 198, 990.000 ms to 995.000 ms: write 99
                    process 200, 1001.000 ms to 1002.000 ms: read 98""", violation());
    }

    @Test
    void anAcknowledgedWriteIsNotLost() {
        at(0, 1, new Action.Write(1));
        at(2, 3, new Action.Write(2));
        at(4, 5, new Action.Read(1));
        violation();
    }

    @Test
    void aValueIsReplacedOnlyOnce() {
        at(0, 1, new Action.Write(1));
        at(2, 4, new Action.CompareAndSet(1, 2, true));
        at(3, 4, new Action.CompareAndSet(1, 3, true));
        assertEquals("""
                NOT LINEARIZABLE: x has no order that explains these replies:
                    process 1, 2.000 ms to 4.000 ms: replace 1 by 2, succeeded
                    process 2, 3.000 ms to 4.000 ms: replace 1 by 3, succeeded
                  The same values also come from:
                    process 0, 0.000 ms to 1.000 ms: write 1""", violation());
    }

    @Test
    void aKeyIsCreatedAndDeletedOnlyOnce() {
        at(0, 1, new Action.CompareAndSet(Action.MISSING, 1, true));
        at(2, 3, new Action.CompareAndSet(Action.MISSING, 2, false));
        at(4, 9, new Action.Delete(true));
        at(4, 9, new Action.Delete(false));
        assertHolds();

        at(10, 11, new Action.Delete(true));
        violation();
    }

    @Test
    void aWriteWithoutAReplyMayTakeEffectLateOrNever() {
        unanswered(0, new Action.Write(1));
        at(1, 2, new Action.Write(2));
        at(3, 4, new Action.Read(2));
        assertHolds();

        at(50, 51, new Action.Read(1));
        at(52, 53, new Action.Read(1));
        assertHolds();

        at(54, 55, new Action.Read(2));
        violation();
    }

    @Test
    void aWriteWithoutAReplyTakesEffectOnlyOnce() {
        unanswered(0, new Action.Write(1));
        at(1, 2, new Action.Read(1));
        at(3, 4, new Action.Write(2));
        at(5, 6, new Action.Read(1));
        violation();
    }

    @Test
    void nothingTakesEffectBeforeItsCall() {
        at(0, 1, new Action.Read(1));
        unanswered(2, new Action.Write(1));
        violation();
    }

    @Test
    void keysAreIndependent() {
        at(0, 1, new Action.Write(1));
        history.add(new Operation(7, "y", 2 * MS, 3 * MS, new Action.Read(Action.MISSING)));
        assertHolds();
    }

    @Test
    void aSearchThatLeftOutConfigurationsClaimsNoViolation() {
        // Both writes may have come last. A search that keeps only one possibility fails for one of them.
        at(0, 9, new Action.Write(1));
        at(0, 9, new Action.Write(2));
        for (int last = 1; last <= 2; last++) {
            at(10, 11, new Action.CompareAndSet(last, 3, false));
            List<Step> steps = new RegisterModel().steps(history, (operation, words) -> {});
            assertEquals(Verdict.Answer.HOLDS, OrderSearch.quick(new Steps(steps)));
            if (new OrderSearch(new Steps(steps), 1).run() != Verdict.Answer.HOLDS) {
                assertEquals(Verdict.Answer.UNDECIDED, new OrderSearch(new Steps(steps), 1).run());
                return;
            }
            history.remove(2);
        }
        throw new AssertionError("one configuration was enough for both histories");
    }

    @Test
    void aPuzzleIsLeftUndecided() {
        // Whether replacements fit together is the question for an Eulerian path. A search would have to try them all.
        at(0, 100, new Action.CompareAndSet(Action.MISSING, 0, true));
        for (int from = 0; from < 7; from++) {
            for (int to = 0; to < 7; to++) {
                if (from != to) {
                    at(0, 100, new Action.CompareAndSet(from, to, true));
                }
            }
        }
        assertHolds();

        at(0, 100, new Action.CompareAndSet(1, 2, true));
        at(0, 100, new Action.CompareAndSet(3, 4, true));
        Verdict verdict = Linearizability.check(history);
        assertEquals(List.of("UNDECIDED: x has too many possible orders"), verdict.findings());
        assertEquals(Verdict.Answer.UNDECIDED, verdict.answer());
    }

    // ---- lists ----

    @Test
    void appendsWithoutAReplyExplainLengths() {
        unanswered(0, new Action.Append(1));
        unanswered(0, new Action.Append(2));
        at(5, 6, new Action.Append(3, 2));
        at(7, 8, new Action.Append(4, 4));
        assertHolds();

        at(9, 10, new Action.Append(5, 6));
        violation();
    }

    @Test
    void aReadShowsAllEarlierAppends() {
        at(0, 1, new Action.Append(1, 1));
        at(2, 3, new Action.Append(2, 2));
        at(4, 5, new Action.ReadList(1));
        assertEquals("""
                NOT LINEARIZABLE: x has no order that explains these replies:
                    process 1, 2.000 ms to 3.000 ms: append 2, length 2
                    process 2, 4.000 ms to 5.000 ms: read [1]
                  The same values also come from:
                    process 0, 0.000 ms to 1.000 ms: append 1, length 1""", violation());
    }

    @Test
    void aTokenThatWasAppendedTwiceIsFound() {
        at(0, 1, new Action.Append(1, 1));
        at(2, 3, new Action.ReadList(1, 1));
        assertTrue(violation().endsWith("read [1 1], has 1 twice: [1 1]"), violation());
    }

    @Test
    void readsThatShowDifferentOrdersAreFound() {
        unanswered(0, new Action.Append(1));
        unanswered(0, new Action.Append(2));
        at(2, 3, new Action.ReadList(1, 2));
        at(4, 5, new Action.ReadList(2));
        assertTrue(violation().endsWith("read [2], shows [2], but another read shows [1]"), violation());
    }

    @Test
    void aLostAppendIsFound() {
        at(0, 1, new Action.Append(1, 1));
        at(2, 3, new Action.Append(2, 1));
        at(4, 5, new Action.ReadList(2));
        assertTrue(violation().endsWith("append 1, length 1, but a read shows 2 as number 1"), violation());
    }

    @Test
    void anImpossibleLengthIsFound() {
        at(0, 1, new Action.Append(1, Integer.MAX_VALUE));
        assertTrue(violation().endsWith("but fewer tokens were appended"), violation());
    }

    @Test
    void aTokenFromNobodyIsFound() {
        at(0, 1, new Action.Append(1, 1));
        at(2, 3, new Action.ReadList(1, 9));
        assertTrue(violation().endsWith("read [1 9], but nobody appended 9"), violation());
    }

    // ---- input ----

    @Test
    void aKeyIsEitherARegisterOrAList() {
        at(0, 1, new Action.Append(1, 1));
        at(2, 3, new Action.Read(1));
        assertThrows(IllegalArgumentException.class, () -> Linearizability.check(history));
    }
}
