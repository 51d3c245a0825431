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
    private static final Promise ASYNC = new ShardedPromise(true, true, 10);
    private static final Promise REPLICA = new ShardedPromise(false, true, 10);
    private static final Promise RAFT = new ShardedPromise(false, false, 10);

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

    @Test
    void aReplicatedServerInModeReplicaMayLoseWritesOnlyIfAllNodesCrash() {
        for (FaultKind kind : FaultKind.values()) {
            assertEquals(List.of(), excused(new ReplicatedPromise("raft", 10), kind, 100));
            assertEquals(
                    kind == FaultKind.KILL_ALL || kind == FaultKind.POWER_CUT,
                    excused(new ReplicatedPromise("replica", 10), kind, 100).contains(Guarantee.DURABILITY));
        }
    }

    @Test
    void aPrimaryThatIsCutOffMustStopSoonInModeAsync() {
        Promise async = new ReplicatedPromise("async", 10);
        assertTrue(excused(async, FaultKind.ISOLATE, 500_000_000L).contains(Guarantee.DURABILITY));
        assertEquals(List.of(), excused(async, FaultKind.ISOLATE, 4_000_000_000L));
        assertEquals(List.of(), excused(async, FaultKind.STOP, 150));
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
