package dev.rondo.compat.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.history.Access;
import dev.rondo.compat.chaos.history.Action;
import dev.rondo.compat.chaos.history.Operation;
import dev.rondo.compat.chaos.history.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The judge passes both histories to their checkers, and knows how long slots were not served. */
class JudgeTest {
    private static final long SECOND_NS = 1_000_000_000L;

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

    @Test
    void aSlotMustAcceptWritesSoonAfterAFault() {
        Fault fault = new Fault(1, FaultKind.KILL, 0);
        fault.ends(10 * SECOND_NS);
        KeyLog quick = probe(5 * SECOND_NS, 12 * SECOND_NS, 30 * SECOND_NS);
        assertEquals(2000, new Probes(List.of(quick)).servedAgainMs(fault));
        judge.checkService(List.of(fault), new Probes(List.of(quick)));
        assertEquals(List.of(), verdict.violations());

        judge.checkService(List.of(fault), new Probes(List.of(quick, probe(5 * SECOND_NS, 21 * SECOND_NS))));
        judge.checkService(List.of(fault), new Probes(List.of(quick, probe(5 * SECOND_NS))));

        String words = String.join("\n", verdict.violations());
        assertEquals(2, verdict.violationCount(), words);
        assertTrue(words.contains("a slot accepted no write for 11000 ms"), words);
    }

    @Test
    void theReportSaysWhatTheSlowestProbeWasTold() {
        Fault fault = new Fault(1, FaultKind.HALVES, 0);
        fault.ends(10 * SECOND_NS);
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
            Op op = log.begin(i + 1, false);
            op.endNs = acknowledgedNs[i];
            op.status = Op.Status.ACKNOWLEDGED;
        }
        return log;
    }
}
