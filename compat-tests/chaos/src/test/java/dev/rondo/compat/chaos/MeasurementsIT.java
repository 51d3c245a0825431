package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.Report;
import dev.rondo.compat.checks.fault.FaultKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The measurements measure. */
@Tag("soak")
class MeasurementsIT {
    @Test
    void aKillIsFollowedByAcceptedWritesAndInModeReplicaNothingIsLost() throws Exception {
        Lab lab = new Lab();
        lab.mode = "replica";

        Report report = Kills.run(lab, FaultKind.KILL_CUT_OFF, 1, Duration.ZERO, System.out);

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        List<Double> failoversMs = report.failoversMs().getOrDefault(FaultKind.KILL_CUT_OFF, List.of());
        assertTrue(failoversMs.stream().allMatch(ms -> ms > 0), report::toString);
        assertTrue(Kills.table(report).contains("| 1 | replica |"), () -> Kills.table(report));
    }
}
