package dev.rondo.compat.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.history.Access;
import dev.rondo.compat.checks.history.Action;
import dev.rondo.compat.checks.history.Operation;
import dev.rondo.compat.checks.history.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The judge passes both histories to their checkers, and knows how long slots were not served. */
class JudgeTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private final Story story = new Story(Form.SHARDED, Mode.RAFT, 3);
    private final Recording recording = new Recording();
    private final Verdict verdict = new Verdict();
    private final Judge judge = new Judge(recording, verdict);

    @Test
    void aGoodHistoryHasTwoConclusions() {
        recording.operations.add(new Operation(0, "register", 0, 1, new Action.Write(7)));
        recording.operations.add(new Operation(1, "register", 2, 3, new Action.Read(7)));
        commit(0, new Access.Append("a", 7));
        commit(2, new Access.Read("a", 7));

        judge.checkHistory();

        assertEquals(List.of(), verdict.violations());
        assertEquals(
                List.of("2 operations are linearizable", "2 transactions are strictly serializable"),
                verdict.conclusions);
    }

    @Test
    void aLostWriteAndALostTransactionAreTwoViolations() {
        recording.operations.add(new Operation(0, "register", 0, 1, new Action.Write(7)));
        recording.operations.add(new Operation(1, "register", 2, 3, new Action.Read(Action.MISSING)));
        commit(0, new Access.Append("a", 7));
        commit(2, new Access.Read("a"));

        judge.checkHistory();

        assertEquals(List.of(), verdict.conclusions);
        assertEquals(2, verdict.violationCount());
        String words = String.join("\n", verdict.violations());
        assertTrue(words.contains("VIOLATION NOT LINEARIZABLE") && words.contains("write 7"), words);
        assertTrue(words.contains("VIOLATION NOT SERIALIZABLE") && words.contains("append 7"), words);
    }

    private void commit(long callNs, Access access) {
        recording.transactions.add(
                new Transaction(0, callNs, callNs + 1, Transaction.Outcome.COMMITTED, List.of(access)));
    }

    private Fault killUntilSecondTen() {
        return story.fault(FaultKind.KILL, 0, 10_000, 0).faults.all().get(0);
    }

    private void checkService(KeyLog... probes) {
        judge.checkService(story.faults.all(), new Probes(List.of(probes)), Duration.ofSeconds(10));
    }

    @Test
    void aSlotMustAcceptWritesSoonAfterAFault() {
        Fault fault = killUntilSecondTen();
        KeyLog quick = refusedUntil(5, 12);
        assertEquals(2000, new Probes(List.of(quick)).servedAgainMs(fault));
        checkService(quick);
        assertEquals(List.of(), verdict.violations());

        checkService(quick, refusedUntil(5, 21));

        String words = String.join("\n", verdict.violations());
        assertEquals(1, verdict.violationCount(), words);
        assertTrue(words.contains("a slot accepted no write for 11000 ms"), words);
    }

    @Test
    void theTimeCountsOnlyWhileNoOtherFaultIsInForce() {
        killUntilSecondTen();
        story.fault(FaultKind.ISOLATE, 15_000, 25_000, 1);
        checkService(refusedUntil(5, 30));
        assertEquals(List.of(), verdict.violations());

        checkService(refusedUntil(5, 36));
        assertEquals(1, verdict.violationCount());
    }

    @Test
    void theTimeDoesNotCountWhileTheLoadIsPaused() {
        killUntilSecondTen();

        checkService(refusedUntil(40, 42));

        assertEquals(List.of(), verdict.violations());
    }

    /** A register with one write in each second, of which only the last one is accepted. */
    private static KeyLog refusedUntil(int firstSecond, int lastSecond) {
        KeyLog log = probe(LongStream.rangeClosed(firstSecond, lastSecond)
                .map(second -> second * SECOND_NS)
                .toArray());
        log.ops().subList(0, lastSecond - firstSecond).forEach(op -> op.status = Op.Status.REFUSED);
        return log;
    }

    @Test
    void theReportSaysWhatTheSlowestProbeWasTold() {
        Fault fault = killUntilSecondTen();
        KeyLog slow = probe(5 * SECOND_NS, 11 * SECOND_NS, 12 * SECOND_NS, 13 * SECOND_NS, 14 * SECOND_NS);
        slow.ops().forEach(op -> op.node = 2);
        for (Op op : slow.ops().subList(1, 3)) {
            op.status = Op.Status.REFUSED;
            op.trouble = "CLUSTERDOWN";
        }
        assertEquals(
                "CLUSTERDOWN at node 2 after 1000 ms, OK at node 2 after 3000 ms",
                new Probes(List.of(probe(11 * SECOND_NS), slow)).slowestAfter(fault));
    }

    /** A register with writes that were acknowledged at these times. */
    private static KeyLog probe(long... acknowledgedNs) {
        KeyLog log = new KeyLog(KeyLog.Kind.REGISTER, "probe");
        for (int i = 0; i < acknowledgedNs.length; i++) {
            Op op = log.begin(i + 1, false, acknowledgedNs[i]);
            op.endNs = acknowledgedNs[i];
            op.status = Op.Status.ACKNOWLEDGED;
        }
        return log;
    }
}
