package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.Loopback;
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

/** Commit mode {@code raft}: the replies to all clients fit together under faults, and those of bad nodes do not. */
@Tag("alone") // the load takes two cores, and the checks have time limits
class RaftChaosIT {
    private static final Duration PATIENCE = Duration.ofSeconds(40);

    @Test
    void repliesAreLinearizableAlthoughAllNodesAreKilled() throws Exception {
        Report report = run(
                FaultKind.KILL_ALL,
                ScenarioKind.usualFor(Form.SHARDED, Mode.RAFT),
                RondoNodes.commandLineOfLauncherWithoutC2());

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertEquals(2, report.verdict().conclusions().size(), report::toString);
        assertEquals(17, report.verdict().scenarios().size(), report::toString);
        assertEquals(1, report.faults().size(), report::toString);
    }

    @Tag("soak")
    @Test
    void nodesThatAcknowledgeBeforeAMajorityHasItAreFoundOut() throws Exception {
        Report report = run(
                FaultKind.KILL_CUT_OFF,
                Set.of(),
                RondoNodes.commandLine(BrokenNode.class, BrokenNode.Defect.EARLY_ACKNOWLEDGEMENT.name()));

        List<String> violations = report.verdict().violations();
        assertTrue(violations.stream().anyMatch(each -> each.contains("NOT LINEARIZABLE")), report::toString);
    }

    private static Report run(FaultKind fault, Set<ScenarioKind> scenarios, List<String> node) throws Exception {
        Settings checks = ChaosSettings.load(7, Form.SHARDED, Mode.RAFT, 8, 800)
                .scenarios(scenarios)
                .wholeTimeout(PATIENCE)
                .copyPatience(PATIENCE)
                .build();
        ChaosSettings settings = new ChaosSettings(checks, Long.MAX_VALUE, 3, Set.of(fault), 0, List.of());
        ChaosRun.Plan once = ChaosRun.Plan.repeated(fault, 1, Duration.ZERO, checks.seed());
        return new ChaosRun(settings, new Loopback(4), place -> node, once, System.out).run();
    }
}
