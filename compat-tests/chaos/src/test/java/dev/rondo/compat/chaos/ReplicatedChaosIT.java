package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.check.Probing;
import dev.rondo.compat.chaos.check.Report;
import dev.rondo.compat.chaos.check.Settings;
import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.FaultKind;
import dev.rondo.compat.chaos.fault.Loopback;
import dev.rondo.compat.chaos.fault.Repetition;
import dev.rondo.compat.chaos.scenario.ScenarioKind;
import dev.rondo.compat.testkit.RondoNodes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary of a replicated server is cut off and killed, and returns with writes that no other node has. */
class ReplicatedChaosIT {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    @Test
    void transactionsAndScriptsOnAnyKeysAreStrictlySerializableInModeRaft() throws Exception {
        Report report = run("raft");

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertTrue(
                report.verdict().conclusions().get(1).matches("\\d{2,} transactions are strictly serializable"),
                report::toString);
    }

    @Test
    @Tag("soak")
    void noPushIsLostAndNoPopIsUndoneInModeReplica() throws Exception {
        Report report = run("replica");

        assertEquals(List.of(), report.verdict().violations(), report::toString);
    }

    /** So the fault is sharp enough for the other tests. */
    @Test
    @Tag("soak")
    void modeAsyncLosesTheLastWritesAndNoOthers() throws Exception {
        Report report = run("async");

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertFalse(report.verdict().losses().isEmpty(), report::toString);
    }

    private static Report run(String mode) throws Exception {
        FaultKind fault = FaultKind.KILL_CUT_OFF;
        Settings settings = new Settings(
                7,
                Long.MAX_VALUE,
                3,
                mode,
                6,
                400,
                Set.of(ScenarioKind.QUEUES, ScenarioKind.PUSHES),
                Set.of(fault),
                1000,
                new Probing(3, 40, 1000),
                PATIENCE,
                PATIENCE,
                0,
                ChaosCluster.REPLICATED);
        ChaosRun.Plan once = (cluster, probes) ->
                new Repetition(cluster, probes::areServedSince, fault, 1, Duration.ZERO, settings.seed());
        return new ChaosRun(settings, new Loopback(4), place -> RondoNodes.commandLine(), once, System.out).run();
    }
}
