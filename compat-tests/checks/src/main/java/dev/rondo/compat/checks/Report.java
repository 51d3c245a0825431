package dev.rondo.compat.checks;

import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The results of a run, as figures and text. The text begins with the violations and their clues in short, because
 * the summary of the tests shows only its first lines.
 *
 * @param nodes the number of nodes at the start
 */
public record Report(
        Settings settings,
        int nodes,
        long durationMs,
        History history,
        List<Fault> faults,
        Verdict verdict,
        Probes probes) {
    /** If service takes longer to return after a fault, the report says what the clients were told. */
    private static final int SLOW_MS = 2000;

    private static final int MAX_HEADLINES = 3;

    /** Whether there is no violation. */
    public boolean isClean() {
        return verdict.violationCount() == 0;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        line(
                text,
                "seed %d, %s, mode %s, %d nodes, %d s",
                settings.seed(),
                settings.form().name().toLowerCase(Locale.ROOT),
                settings.mode(),
                nodes,
                durationMs / 1000);
        verdict.headlines().stream().limit(MAX_HEADLINES).forEach(headline -> line(text, "%s", headline));
        verdict.clues.forEach(clue -> line(text, "%s", clue));
        operations(text);
        Map<String, Long> kinds = faults.stream()
                .collect(Collectors.groupingBy(fault -> fault.kind().words(), TreeMap::new, Collectors.counting()));
        line(text, "faults: %d %s", faults.size(), kinds);
        line(text, "requests not acknowledged, by the fault at the time:");
        history.troubles().forEach((when, counts) -> line(text, "  %s: %s", when, counts));
        availability(text);
        serviceAfterFaults(text);
        Map<FaultKind, List<Double>> excused = verdict.excusedAgesMs();
        line(text, "acknowledged writes lost within the promise: %s", excused.isEmpty() ? "none" : "");
        excused.forEach((kind, ages) -> line(
                text,
                "  %s: %d; acknowledged before the fault: p50 %.1f ms, max %.1f ms",
                kind.words(),
                ages.size(),
                percentile(ages, 50),
                percentile(ages, 100)));
        line(text, "old values read while a fault explains it: %d", verdict.excusedReads);
        line(text, "%d checks, the last one of %d keys on all their owners", verdict.checks, verdict.keysCompared);
        verdict.scenarios.forEach(scenario -> line(text, "%s", scenario));
        verdict.conclusions.forEach(conclusion -> line(text, "%s", conclusion));
        verdict.violations().forEach(violation -> line(text, "%s", violation));
        line(text, "%s: %d violations", isClean() ? "OK" : "FAILED", verdict.violationCount());
        return text.toString();
    }

    private void operations(StringBuilder text) {
        Map<Op.Status, Long> counts = new EnumMap<>(Op.Status.class);
        for (KeyLog log : history.logs()) {
            log.ops().forEach(op -> counts.merge(op.status, 1L, Long::sum));
        }
        line(text, "writes: %s; reads: %d", counts.toString().toLowerCase(Locale.ROOT), history.reads.sum());
    }

    /** For each kind of crash or freeze: the times in ms until slots of the victim accepted a write again. */
    public Map<FaultKind, List<Double>> failoversMs() {
        Map<FaultKind, List<Double>> failovers = new EnumMap<>(FaultKind.class);
        for (KeyLog probe : probes.logs()) {
            List<Op> accepted = probe.ops().stream().filter(Op::isAcknowledged).toList();
            faults.forEach(fault -> failover(accepted, fault, failovers));
        }
        return failovers;
    }

    private void availability(StringBuilder text) {
        Map<FaultKind, List<Double>> failovers = failoversMs();
        Map<FaultKind, List<Double>> gaps = new EnumMap<>(FaultKind.class);
        for (KeyLog probe : probes.logs()) {
            List<Op> accepted = probe.ops().stream().filter(Op::isAcknowledged).toList();
            for (Fault fault : faults) {
                gaps.computeIfAbsent(fault.kind(), k -> new ArrayList<>()).add(longestGapMs(accepted, fault));
            }
        }
        line(
                text,
                "time without an accepted write on a slot (%d probes), from the fault until whole:",
                probes.logs().size());
        gaps.forEach((kind, all) -> line(
                text,
                "  %s: p50 %.0f ms, p99 %.0f ms, max %.0f ms",
                kind.words(),
                percentile(all, 50),
                percentile(all, 99),
                percentile(all, 100)));
        if (!failovers.isEmpty()) {
            line(text, "from a crash or freeze of a slot's primary to the next accepted write:");
        }
        failovers.forEach((kind, all) -> line(
                text,
                "  %s: %d samples, p50 %.0f ms, p99 %.0f ms, max %.0f ms",
                kind.words(),
                all.size(),
                percentile(all, 50),
                percentile(all, 99),
                percentile(all, 100)));
    }

    private void serviceAfterFaults(StringBuilder text) {
        Map<FaultKind, Long> longest = new EnumMap<>(FaultKind.class);
        faults.forEach(fault -> longest.merge(fault.kind(), Math.round(probes.servedAgainMs(fault)), Math::max));
        line(text, "from the end of a fault until all probes were served:");
        longest.forEach((kind, ms) -> line(text, "  %s: max %d ms", kind.words(), ms));
        faults.stream()
                .filter(fault -> probes.servedAgainMs(fault) > SLOW_MS)
                .forEach(fault -> line(text, "  slow after %s: %s", fault, probes.slowestAfter(fault)));
    }

    /** Leaves out the time before and after the fault, because the probes rest during a check. */
    private static double longestGapMs(List<Op> accepted, Fault fault) {
        long longest = 0;
        for (int i = 1; i < accepted.size(); i++) {
            long from = accepted.get(i - 1).endNs;
            long to = accepted.get(i).endNs;
            if (to > fault.beginNs() && from < fault.wholeNs()) {
                longest = Math.max(longest, Math.min(to, fault.wholeNs()) - Math.max(from, fault.beginNs()));
            }
        }
        return longest / 1e6;
    }

    private static void failover(List<Op> accepted, Fault fault, Map<FaultKind, List<Double>> failovers) {
        if (fault.hitsAllNodes() || fault.effect() != Effect.CRASH && fault.kind() != FaultKind.HANG) {
            return;
        }
        Op before = null;
        for (Op op : accepted) {
            if (op.startNs > fault.struckNs()) {
                if (before != null && fault.victims().contains(before.node)) {
                    failovers
                            .computeIfAbsent(fault.kind(), k -> new ArrayList<>())
                            .add((op.endNs - fault.struckNs()) / 1e6);
                }
                return;
            }
            before = op;
        }
    }

    /** Returns the smallest value that is at least as large as this percentage of all values. */
    public static double percentile(List<Double> values, int percent) {
        List<Double> sorted = values.stream().sorted().toList();
        int index = (int) Math.ceil(percent / 100.0 * sorted.size()) - 1;
        return sorted.get(Math.max(0, index));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would need another library
    private static void line(StringBuilder text, String format, Object... values) {
        text.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
