package dev.rondo.compat.checks;

import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The results of the checker so far. For one thread. */
public final class Verdict {
    private static final int MAX_FRAMES_TOLD = 8;

    final List<Loss> losses = new ArrayList<>();
    final List<String> conclusions = new ArrayList<>();
    final List<String> scenarios = new ArrayList<>();
    final List<String> clues = new ArrayList<>();
    int excusedReads;
    int checks;
    int keysCompared;
    private final Violations violations = new Violations();

    void violation(Violation violation) {
        violations.add(violation);
    }

    /** Adds the violation that keys from before the faults are missing or wrong. */
    public void keysLost(String flaw) {
        violation(Violation.ofCluster(Violation.What.LOST, "all", flaw));
    }

    /** Adds the violation that writes were refused for lack of memory. */
    public void outOfMemory(long writes) {
        violation(Violation.ofCluster(Violation.What.NOT_SERVED, "all", writes + " writes got OOM"));
    }

    /** Adds lines that may explain the violations, such as where the threads of a node stand. */
    public void addClues(List<String> lines) {
        clues.addAll(lines);
    }

    /** Adds the violation that a client of the test itself failed unexpectedly. */
    void clientFailed(Throwable accident) {
        String where = Stream.of(accident.getStackTrace())
                .limit(MAX_FRAMES_TOLD)
                .map(frame -> "\n        at " + frame)
                .collect(Collectors.joining());
        violation(Violation.ofCluster(Violation.What.ACCIDENT, "all", accident + where));
    }

    /**
     * An acknowledged write that is lost.
     *
     * @param acknowledgedNs when the client got the reply
     * @param node the node that acknowledged the write, or -1 if a gateway hid it
     * @param after the last fault before the loss was noticed, or null if there was none
     * @param excuse the fault that may cause this loss in the commit mode, or null if the loss is a violation
     */
    public record Loss(
            long acknowledgedNs,
            int node,
            @Nullable Fault after,
            @Nullable Fault excuse) {}

    /** All acknowledged writes that are lost, including those that are no violation. */
    public List<Loss> losses() {
        return List.copyOf(losses);
    }

    /** What is proven about the whole history, in sentences. */
    public List<String> conclusions() {
        return List.copyOf(conclusions);
    }

    /** What each client of a scenario has done, in one line. */
    public List<String> scenarios() {
        return List.copyOf(scenarios);
    }

    /** Number of old values that were read while a fault explained it. */
    public int excusedReads() {
        return excusedReads;
    }

    /** Number of keys that the last check compared. */
    public int keysCompared() {
        return keysCompared;
    }

    /**
     * Returns the ages of the writes that were lost within the promise, by kind of fault. An age is the time in ms from
     * the acknowledgement until the fault struck.
     */
    Map<FaultKind, List<Double>> excusedAgesMs() {
        Map<FaultKind, List<Double>> ages = new EnumMap<>(FaultKind.class);
        for (Loss loss : losses) {
            Fault fault = loss.excuse;
            if (fault != null) {
                ages.computeIfAbsent(fault.kind(), kind -> new ArrayList<>())
                        .add((fault.struckNs() - loss.acknowledgedNs) / 1e6);
            }
        }
        return ages;
    }

    /** Number of violations. Every write and every key counts. */
    public int violationCount() {
        return violations.count();
    }

    /** One line for each kind of violation after each fault. */
    List<String> headlines() {
        return violations.headlines();
    }

    /** Describes all violations. */
    public List<String> violations() {
        return violations.lines();
    }
}
