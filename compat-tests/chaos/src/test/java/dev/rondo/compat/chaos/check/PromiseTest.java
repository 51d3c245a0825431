package dev.rondo.compat.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.scenario.Anomaly;
import dev.rondo.compat.chaos.scenario.Guarantee;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which anomalies a fault excuses in which commit mode. */
class PromiseTest {
    private static final Promise ASYNC = new Promise(true, true, 10);
    private static final Promise REPLICA = new Promise(false, true, 10);
    private static final Promise RAFT = new Promise(false, false, 10);

    @Test
    void modeRaftExcusesNothing() {
        for (FaultKind kind : FaultKind.values()) {
            assertEquals(List.of(), excused(RAFT, kind, 150));
        }
    }

    @Test
    void orderlyRestartsAndShortPausesExcuseNothing() {
        assertEquals(List.of(), excused(ASYNC, FaultKind.STOP, 150));
        assertEquals(List.of(), excused(ASYNC, FaultKind.PAUSE, 150));
    }

    @Test
    void modeReplicaMayLoseNothingIfOneNodeFailsOrIsCutOff() {
        Op append = new Op(1, false, 150);
        append.endNs = 150;
        for (FaultKind kind : List.of(FaultKind.KILL, FaultKind.HANG, FaultKind.ISOLATE, FaultKind.ONE_WAY)) {
            assertEquals(List.of(Guarantee.CURRENT_READS), excused(REPLICA, kind, 150));
            assertFalse(REPLICA.excuses(fault(kind), KeyLog.Kind.APPENDS, append));
            assertTrue(ASYNC.excuses(fault(kind), KeyLog.Kind.APPENDS, append));
        }
        assertTrue(REPLICA.excuses(fault(FaultKind.HALVES), KeyLog.Kind.APPENDS, append));
    }

    @Test
    void aCrashExcusesOnlyRoundsAtItsTime() {
        assertEquals(List.of(), excused(ASYNC, FaultKind.KILL, 80));
        assertEquals(List.of(Guarantee.DURABILITY, Guarantee.CURRENT_READS), excused(ASYNC, FaultKind.KILL, 95));
        assertEquals(List.of(), excused(ASYNC, FaultKind.KILL, 201));
    }

    private static List<Guarantee> excused(Promise promise, FaultKind kind, long atNs) {
        return Stream.of(Guarantee.values())
                .filter(each -> promise.excuses(fault(kind), new Anomaly(each, atNs, atNs, "")))
                .toList();
    }

    /** Lasts from 100 to 200. */
    private static Fault fault(FaultKind kind) {
        Fault fault = new Fault(1, kind, 100);
        fault.repaired(200);
        return fault;
    }
}
