package dev.rondo.compat.checks.promise;

import static dev.rondo.compat.checks.Story.GATEWAY;
import static dev.rondo.compat.checks.Story.ns;
import static dev.rondo.compat.checks.Story.request;
import static dev.rondo.compat.checks.fault.FaultKind.CLOCK_JUMP;
import static dev.rondo.compat.checks.fault.FaultKind.ISOLATE;
import static dev.rondo.compat.checks.fault.FaultKind.KILL;
import static dev.rondo.compat.checks.fault.FaultKind.SLOW_LINK;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.Story;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.scenario.Anomaly;
import dev.rondo.compat.checks.scenario.Guarantee;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which anomalies of scenarios the faults excuse. */
class ExcusesTest {
    private static Story sharded(Mode mode) {
        return new Story(Form.SHARDED, mode, 4);
    }

    private static boolean allows(Story story, Guarantee broken, int slot, long atMs) {
        List<Request> requests = List.of(request(slot, GATEWAY, atMs));
        return story.excuses().allows(new Anomaly(broken, requests, ns(atMs), ns(50_000), 0, GATEWAY, ""));
    }

    /** A key was set at 9 s, and a read at 11 s has found it so far off its deadline. */
    private static boolean allowsError(Story story, Guarantee broken, long errorMs, int copy) {
        List<Request> requests = List.of(request(2, GATEWAY, 9_000));
        return story.excuses().allows(new Anomaly(broken, requests, ns(9_000), ns(11_000), errorMs, copy, ""));
    }

    @Test
    void modeRaftExcusesNoLossAndNoWrongRead() {
        for (Form form : List.of(Form.SHARDED, Form.REPLICATED)) {
            for (FaultKind kind : FaultKind.values()) {
                long amountMs = kind == CLOCK_JUMP || kind == SLOW_LINK ? 5_000 : 0;
                Story story = new Story(form, Mode.RAFT, 3)
                        .faultOf(amountMs, kind, 10_000, 15_000, 0)
                        .whole(20_000);
                for (Guarantee broken : List.of(Guarantee.ATOMICITY, Guarantee.DURABILITY, Guarantee.CURRENT_READS)) {
                    assertFalse(allows(story, broken, 0, 9_999), kind::words);
                }
            }
        }
    }

    @Test
    void nothingExcusesABreachOfTheProtocol() {
        assertFalse(allows(
                sharded(Mode.ASYNC).fault(ISOLATE, 10_000, 15_000, 0).whole(20_000), Guarantee.PROTOCOL, 0, 12_000));
    }

    @Test
    void aCrashExcusesOnlyRoundsThatItsVictimHasJustServed() {
        Story story = sharded(Mode.ASYNC).fault(KILL, 10_000, 15_000, 0).whole(20_000);

        for (Guarantee broken : List.of(Guarantee.DURABILITY, Guarantee.CURRENT_READS)) {
            assertTrue(allows(story, broken, 0, 9_990));
            assertFalse(allows(story, broken, 1, 9_990), "another primary");
            assertFalse(allows(story, broken, 0, 14_000), "after the failover");
        }
    }

    @Test
    void inModeReplicaACrashUndoesOnlyWhatWasNotAcknowledged() {
        Story story = sharded(Mode.REPLICA).fault(KILL, 10_000, 15_000, 0).whole(20_000);

        assertTrue(allows(story, Guarantee.CURRENT_READS, 0, 9_990));
        assertFalse(allows(story, Guarantee.DURABILITY, 0, 9_990));
    }

    @Test
    void aFaultExcusesNoLossThatWasNoticedBeforeIt() {
        Excuses excuses =
                sharded(Mode.ASYNC).fault(KILL, 10_000, 15_000, 0).whole(20_000).excuses();

        assertNull(excuses.forLoss(request(0, 0, 9_500), false, ns(9_600)));
        assertNotNull(excuses.forLoss(request(0, 0, 9_500), false, ns(10_600)));
    }

    @Test
    void jumpsOfClocksWidenTheToleranceByTheirSize() {
        Story one = sharded(Mode.ASYNC).faultOf(-5_000, CLOCK_JUMP, 10_000, 15_000, 0);
        Story two = sharded(Mode.ASYNC)
                .faultOf(-5_000, CLOCK_JUMP, 10_000, 15_000, 0)
                .faultOf(700, CLOCK_JUMP, 10_500, 15_000, 1);
        Story past = sharded(Mode.ASYNC).faultOf(5_000, CLOCK_JUMP, 1_000, 8_000, 0);

        for (Guarantee broken : List.of(Guarantee.NO_EARLY_EXPIRY, Guarantee.NO_LATE_EXPIRY)) {
            assertTrue(allowsError(one, broken, 5_000, GATEWAY));
            assertFalse(allowsError(one, broken, 5_001, GATEWAY));
            assertTrue(allowsError(two, broken, 5_700, GATEWAY));
            assertFalse(allowsError(past, broken, 1, GATEWAY));
        }
    }

    @Test
    void inModeRaftOneWrongClockIsOutvoted() {
        Story story = sharded(Mode.RAFT).faultOf(60_000, CLOCK_JUMP, 10_000, 15_000, 0);

        assertTrue(allowsError(story, Guarantee.NO_EARLY_EXPIRY, 2_000, GATEWAY));
        assertFalse(allowsError(story, Guarantee.NO_EARLY_EXPIRY, 2_001, GATEWAY));
    }

    @Test
    void onlyARestartedNodeWithARaftLogMayShowAnExpiredKey() {
        Story raft = sharded(Mode.RAFT).fault(KILL, 10_000, 10_500, 0).whole(20_000);
        Story async = sharded(Mode.ASYNC).fault(KILL, 10_000, 10_500, 0).whole(20_000);

        assertTrue(allowsError(raft, Guarantee.NO_LATE_EXPIRY, 500, 0));
        assertFalse(allowsError(raft, Guarantee.NO_LATE_EXPIRY, 500, 1));
        assertFalse(allowsError(raft, Guarantee.NO_LATE_EXPIRY, 500, GATEWAY));
        assertFalse(allowsError(async, Guarantee.NO_LATE_EXPIRY, 500, 0));
    }
}
