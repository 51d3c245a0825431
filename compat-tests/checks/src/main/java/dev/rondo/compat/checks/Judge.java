package dev.rondo.compat.checks;

import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.history.Linearizability;
import dev.rondo.compat.checks.history.StrictSerializability;
import dev.rondo.compat.checks.history.Transaction;
import dev.rondo.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides at the end of a run whether service has returned after each fault, and in commit mode {@code raft} whether
 * the replies to all clients fit together. All faults must have ended, and all other clients must have stopped. For
 * one thread.
 */
final class Judge {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Recording recording;
    private final Verdict verdict;

    /**
     * Judges what was recorded.
     *
     * @param verdict receives the results
     */
    Judge(Recording recording, Verdict verdict) {
        this.recording = recording;
        this.verdict = verdict;
    }

    /** Checks that every slot was served soon after each fault, unless another fault prevented that. */
    void checkService(List<Fault> faults, Probes probes, Duration bound) {
        for (Fault fault : faults) {
            long untilNs = faults.stream()
                    .filter(other -> other.endNs() > fault.endNs() && other.effect() != Effect.NONE)
                    .mapToLong(Fault::beginNs)
                    .reduce(Fault.NOT_YET, Math::min);
            long outageNs = fault.endNs() < untilNs ? probes.outageNs(fault.endNs(), untilNs) : 0;
            if (outageNs > bound.toNanos()) {
                String words = "a slot accepted no write for " + TimeUnit.NANOSECONDS.toMillis(outageNs) + " ms";
                verdict.violation(Violation.ofCluster(Violation.What.NOT_SERVED, fault.toString(), words));
            }
        }
    }

    /**
     * Reads every key a last time. The replies show which of the unanswered writes have happened, and whether anything
     * is lost.
     */
    void readAll(RecordingClient reader, NodeRuntime runtime, Duration patience) {
        Queue<BooleanSupplier> reads = new ArrayDeque<>();
        recording.registers.all().forEach(key -> reads.add(() -> reader.readRegister(key) != null));
        recording.lists.all().forEach(key -> reads.add(() -> reader.readList(key) != null));
        recording.pairs.all().forEach(pair -> reads.add(() -> reader.readPair(pair)));
        long deadlineNs = runtime.nanoTime() + patience.toNanos();
        for (BooleanSupplier next = reads.poll(); next != null; next = reads.poll()) {
            if (!next.getAsBoolean()) {
                reads.add(next);
                if (runtime.nanoTime() - deadlineNs > 0) {
                    verdict.violation(Violation.ofCluster(
                            Violation.What.NOT_SERVED, "all", reads.size() + " keys can't be read within " + patience));
                    return;
                }
                runtime.pause(RETRY_NS);
            }
        }
    }

    /** Checks everything that was recorded. */
    void checkHistory() {
        conclude(
                Violation.What.NOT_LINEARIZABLE,
                recording.operations.size() + " operations",
                "linearizable",
                Linearizability.check(recording.operations));
        long committed = recording.transactions.stream()
                .filter(each -> each.outcome() == Transaction.Outcome.COMMITTED)
                .count();
        conclude(
                Violation.What.NOT_SERIALIZABLE,
                committed + " transactions",
                "strictly serializable",
                StrictSerializability.check(List.copyOf(recording.transactions)));
    }

    private void conclude(
            Violation.What violation, String history, String promise, dev.rondo.compat.checks.history.Verdict result) {
        String findings = ":\n" + String.join("\n", result.findings());
        switch (result.answer()) {
            case HOLDS -> verdict.conclusions.add(history + " are " + promise);
            case UNDECIDED ->
                verdict.conclusions.add("it is undecided whether " + history + " are " + promise + findings);
            case VIOLATED ->
                verdict.violation(Violation.ofCluster(violation, "all", history + " are not " + promise + findings));
        }
    }
}
