package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.Loopback;
import dev.rondo.compat.checks.Probing;
import dev.rondo.compat.checks.Report;
import dev.rondo.compat.checks.Settings;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import dev.rondo.compat.testkit.RondoNodes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary of a replicated server is cut off and killed, and returns with writes that no other node has. */
@Tag("alone") // the checks of a chaos run have time limits
class ReplicatedChaosIT {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    @Test
    void transactionsAndScriptsOnAnyKeysAreStrictlySerializableInModeRaft() throws Exception {
        Report report = run(Mode.RAFT);

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertTrue(
                report.verdict().conclusions().get(1).matches("\\d{2,} transactions are strictly serializable"),
                report::toString);
    }

    @Test
    @Tag("soak")
    void noPushIsLostAndNoPopIsUndoneInModeReplica() throws Exception {
        Report report = run(Mode.REPLICA);

        assertEquals(List.of(), report.verdict().violations(), report::toString);
    }

    /** So the fault is sharp enough for the other tests. */
    @Test
    @Tag("soak")
    void modeAsyncLosesTheLastWritesAndNoOthers() throws Exception {
        Report report = run(Mode.ASYNC);

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertFalse(report.verdict().losses().isEmpty(), report::toString);
    }

    private static Report run(Mode mode) throws Exception {
        FaultKind fault = FaultKind.KILL_CUT_OFF;
        Settings checks = ChaosSettings.load(7, Form.REPLICATED, mode, 6, 400)
                .scenarios(Set.of(ScenarioKind.QUEUES, ScenarioKind.PUSHES))
                .probing(new Probing(3, 40, 1000))
                .wholeTimeout(PATIENCE)
                .copyPatience(PATIENCE)
                .build();
        ChaosSettings settings = new ChaosSettings(checks, Long.MAX_VALUE, 3, Set.of(fault), 0, List.of());
        ChaosRun.Plan once = ChaosRun.Plan.repeated(fault, 1, Duration.ZERO, checks.seed());
        return new ChaosRun(settings, new Loopback(4), place -> RondoNodes.commandLine(), once, System.out).run();
    }
}
