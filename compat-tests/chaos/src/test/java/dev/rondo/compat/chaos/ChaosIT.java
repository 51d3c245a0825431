package dev.rondo.compat.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.fault.Agenda;
import dev.rondo.compat.chaos.fault.Loopback;
import dev.rondo.compat.checks.Report;
import dev.rondo.compat.checks.Settings;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.testkit.RondoNodes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A short run on good nodes finds nothing, and the checker earns its trust: it finds out every kind of bad node. */
@Tag("alone") // the checks of a chaos run have time limits
class ChaosIT {
    /** How long a good cluster may take to become whole, and its copies to agree. */
    private static final Duration PATIENCE = Duration.ofSeconds(40);
    /** A bad one is not waited for so long. */
    private static final Duration IMPATIENCE = Duration.ofSeconds(10);

    @Test
    void goodNodesKeepTheirPromisesWhileOneIsKilledAndOneStopped() throws Exception {
        Settings checks = load(Mode.ASYNC, PATIENCE, PATIENCE).build();
        ChaosSettings settings = new ChaosSettings(
                checks, 600_000, 3, Set.of(FaultKind.KILL, FaultKind.STOP), 70, List.of("--maxmemory", "24mb"));

        Report report = run(settings, place -> RondoNodes.commandLineAsUsersDo(), ChaosRun.Plan.scheduled(settings, 1));

        assertEquals(List.of(), report.verdict().violations(), report::toString);
        assertEquals(1, report.faults().size(), report::toString);
        assertEquals(15, report.verdict().scenarios().size(), report::toString);
        assertTrue(report.verdict().keysCompared() > 50, report::toString);
    }

    @Tag("soak")
    @Test
    void replicasThatSkipOneEffectInAHundredAreFoundOut() throws Exception {
        ChaosSettings settings = settings(Mode.ASYNC, 10, Set.of(), PATIENCE, Duration.ofSeconds(2));

        Report report =
                run(settings, place -> broken(BrokenNode.Defect.SKIPPED_EFFECTS), quiet(Duration.ofSeconds(10)));

        assertTrue(finds(report, "DIVERGED"), report::toString);
    }

    @Tag("soak")
    @Test
    void aNodeThatGoesBackToOldTablesIsFoundOut() throws Exception {
        ChaosSettings settings =
                settings(Mode.ASYNC, 5, Set.of(FaultKind.JOIN, FaultKind.LEAVE), IMPATIENCE, IMPATIENCE);

        Report report = run(
                settings,
                place -> place == 1 ? broken(BrokenNode.Defect.OLD_TABLES) : RondoNodes.commandLine(),
                ChaosRun.Plan.scheduled(settings));

        assertTrue(finds(report, "NOT WHOLE") || finds(report, "LOST"), report::toString);
    }

    @Tag("soak")
    @Test
    void nodesThatAcknowledgeBeforeTheirReplicasHaveItAreFoundOut() throws Exception {
        ChaosSettings settings = settings(Mode.REPLICA, 60, Set.of(FaultKind.KILL_CUT_OFF), PATIENCE, PATIENCE);

        Report report =
                run(settings, place -> broken(BrokenNode.Defect.EARLY_ACKNOWLEDGEMENT), once(FaultKind.KILL_CUT_OFF));

        assertTrue(finds(report, "LOST"), report::toString);
    }

    @Tag("soak")
    @Test
    void nodesThatForgetWhatWasDeletedAreFoundOut() throws Exception {
        ChaosSettings settings = settings(Mode.ASYNC, 60, Set.of(FaultKind.ISOLATE), PATIENCE, Duration.ofSeconds(2));

        Report report = run(settings, place -> broken(BrokenNode.Defect.DROPPED_TOMBSTONES), once(FaultKind.ISOLATE));

        assertTrue(finds(report, "RETURNED"), report::toString);
    }

    private static boolean finds(Report report, String what) {
        return report.verdict().violations().stream().anyMatch(violation -> violation.contains(what));
    }

    private static Settings.Builder load(Mode mode, Duration whole, Duration copies) {
        return ChaosSettings.load(7, Form.SHARDED, mode, 8, 1600)
                .wholeTimeout(whole)
                .copyPatience(copies);
    }

    private static ChaosSettings settings(
            Mode mode, int seconds, Set<FaultKind> faults, Duration whole, Duration copies) {
        Settings checks = load(mode, whole, copies).scenarios(Set.of()).build();
        return new ChaosSettings(checks, seconds * 1000L, 3, faults, 0, List.of());
    }

    private static ChaosRun.Plan once(FaultKind kind) {
        return ChaosRun.Plan.repeated(kind, 1, Duration.ofSeconds(5), 7);
    }

    /**
     * No fault: what is skipped may also be written anew, so it takes some time until something is missing for good.
     */
    private static ChaosRun.Plan quiet(Duration time) {
        return (cluster, checks) -> new Agenda() {
            @Override
            public long pauseMs() {
                return time.toMillis();
            }

            @Override
            public @Nullable FaultKind next() {
                return null;
            }

            @Override
            public void run(FaultKind kind) {
                throw new IllegalStateException("there is no fault");
            }

            @Override
            public Duration calm() {
                return Duration.ZERO;
            }
        };
    }

    private static Report run(ChaosSettings settings, IntFunction<List<String>> nodes, ChaosRun.Plan plan)
            throws Exception {
        return new ChaosRun(settings, new Loopback(4), nodes, plan, System.out).run();
    }

    private static List<String> broken(BrokenNode.Defect defect) {
        return RondoNodes.commandLine(BrokenNode.class, defect.name());
    }
}
