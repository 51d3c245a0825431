package dev.rondo.compat.checks;

import static dev.rondo.compat.checks.Story.ns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Histories of one key in mode async. */
class CheckerTest {
    private static final String KEY = "key";
    private static final int PRIMARY = Request.slotOf(KEY) % 4;
    private static final int REPLICA = (PRIMARY + 1) % 4;
    private static final int BYSTANDER = (PRIMARY + 2) % 4;

    private final Story story = new Story(Form.SHARDED, Mode.ASYNC, 4);
    private final History history = new History(story, story.faults);
    private final Verdict verdict = new Verdict();

    private static Op write(KeyLog log, long number, long atMs) {
        Op op = log.begin(number, false, ns(atMs));
        op.endNs = ns(atMs + 1);
        op.status = Op.Status.ACKNOWLEDGED;
        op.count = number;
        return op;
    }

    private void suspect(Suspicion.What what, KeyLog log, List<Op> ops, long knownMs, int node, long atMs) {
        history.suspicions.add(
                new Suspicion(what, log, ops, ns(knownMs), log.request(node, ns(atMs), ns(atMs + 1)), ""));
    }

    private void kill(int victim) {
        story.fault(FaultKind.KILL, 10_000, 15_000, victim).whole(20_000);
    }

    private void check(String value) {
        new Checker(history, story.excuses(), verdict).check(keys -> Map.of(KEY, List.of(Reply.bulk(value))));
    }

    private void assertFinds(String what) {
        List<String> violations = verdict.violations();
        assertTrue(verdict.violationCount() == 1 && violations.get(0).contains(what), violations::toString);
    }

    @Test
    void theLastWriteOfACrashedPrimaryMayBeMissedAndLost() {
        KeyLog log = history.newLog(KeyLog.Kind.REGISTER, KEY);
        write(log, 1, 5_000);
        Op last = write(log, 2, 9_990);
        kill(PRIMARY);
        suspect(Suspicion.What.STALE, log, log.overwriting(1L), 9_991, REPLICA, 12_000);
        suspect(Suspicion.What.BACK_IN_TIME, log, List.of(last), 9_995, Story.GATEWAY, 12_000);

        check("1");

        assertEquals(List.of(), verdict.violations());
        assertEquals(1, verdict.losses().size());
    }

    @Test
    void aStaleReadIsNotExcusedByTheCrashOfAnotherNode() {
        KeyLog log = history.newLog(KeyLog.Kind.REGISTER, KEY);
        write(log, 1, 5_000);
        write(log, 2, 11_000);
        kill(BYSTANDER);
        suspect(Suspicion.What.STALE, log, log.overwriting(1L), 11_001, PRIMARY, 12_000);

        check("2");

        assertFinds("STALE READ");
    }

    @Test
    void aStaleReadMayMissOnlyWritesThatTheCrashCanLose() {
        KeyLog log = history.newLog(KeyLog.Kind.REGISTER, KEY);
        write(log, 1, 1_000);
        write(log, 2, 5_000);
        write(log, 3, 9_990);
        kill(PRIMARY);
        suspect(Suspicion.What.STALE, log, log.overwriting(1L), 9_991, REPLICA, 12_000);
        write(log, 4, 13_000);

        check("4");

        assertFinds("STALE READ");
    }

    @Test
    void aStaleReadIsNotExcusedByACrashAfterIt() {
        KeyLog log = history.newLog(KeyLog.Kind.REGISTER, KEY);
        write(log, 1, 5_000);
        write(log, 2, 9_500);
        kill(PRIMARY);
        suspect(Suspicion.What.STALE, log, log.overwriting(1L), 9_501, PRIMARY, 9_600);

        check("1");

        assertFinds("STALE READ");
    }

    @Test
    void aCopyDoesNotGoBackBecauseAnotherNodeHasCrashed() {
        KeyLog log = history.newLog(KeyLog.Kind.REGISTER, KEY);
        Op last = write(log, 2, 5_000);
        kill(BYSTANDER);
        suspect(Suspicion.What.BACK_IN_TIME, log, List.of(last), 6_000, REPLICA, 12_000);

        check("2");

        assertFinds("BACK IN TIME");
    }

    @Test
    void aCrashDoublesNoIncrement() {
        KeyLog log = history.newLog(KeyLog.Kind.COUNTER, KEY);
        write(log, 1, 9_990);
        log.counted = 1;
        log.countedNs = ns(9_990);
        kill(PRIMARY);

        check("2");

        assertFinds("DOUBLED INCREMENT");
    }

    @Test
    void aLostIncrementWithoutAReplyIsNotBlamedOnAnOlderOne() {
        KeyLog log = history.newLog(KeyLog.Kind.COUNTER, KEY);
        write(log, 1, 1_000);
        write(log, 3, 9_990);
        log.counted = 3;
        kill(PRIMARY);

        check("1");

        assertEquals(List.of(), verdict.violations());
        assertEquals(1, verdict.losses().size());
    }
}
