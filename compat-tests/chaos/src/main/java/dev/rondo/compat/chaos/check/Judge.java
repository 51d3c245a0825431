package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.fault.Fault;
import dev.rondo.compat.chaos.history.Linearizability;
import dev.rondo.compat.chaos.history.StrictSerializability;
import dev.rondo.compat.chaos.history.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Decides at the end of a run with commit mode {@code raft} whether the replies to all clients fit together. All faults
 * must have ended, and all other clients must have stopped. For one thread.
 */
public final class Judge {
    /** Maximum time from the end of a fault until every slot accepts writes again. */
    private static final Duration SERVICE_RESUMES = Duration.ofSeconds(10);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Recording recording;
    private final Verdict verdict;

    /**
     * Judges what was recorded.
     *
     * @param verdict receives the results
     */
    public Judge(Recording recording, Verdict verdict) {
        this.recording = recording;
        this.verdict = verdict;
    }

    /** Checks that every slot was served soon after each fault. */
    public void checkService(List<Fault> faults, Probes probes) {
        for (Fault fault : faults) {
            double ms = probes.servedAgainMs(fault);
            if (ms > SERVICE_RESUMES.toMillis()) {
                String time = Double.isInfinite(ms) ? "until the end" : "for " + Math.round(ms) + " ms";
                verdict.violation(Violation.ofCluster(
                        Violation.What.NOT_SERVED, fault.toString(), "a slot accepted no write " + time));
            }
        }
    }

    /**
     * Reads every key a last time. The replies show which of the unanswered writes have happened, and whether anything
     * is lost.
     */
    public void readAll(RecordingClient reader, Duration patience) {
        Queue<BooleanSupplier> reads = new ArrayDeque<>();
        recording.registers.all().forEach(key -> reads.add(() -> reader.readRegister(key) != null));
        recording.lists.all().forEach(key -> reads.add(() -> reader.readList(key) != null));
        recording.pairs.all().forEach(pair -> reads.add(() -> reader.readPair(pair)));
        long deadlineNs = System.nanoTime() + patience.toNanos();
        for (BooleanSupplier next = reads.poll(); next != null; next = reads.poll()) {
            if (!next.getAsBoolean()) {
                reads.add(next);
                if (System.nanoTime() - deadlineNs > 0) {
                    verdict.violation(Violation.ofCluster(
                            Violation.What.NOT_SERVED, "all", reads.size() + " keys can't be read within " + patience));
                    return;
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    /** Checks everything that was recorded. */
    public void checkHistory() {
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
            Violation.What violation, String history, String promise, dev.rondo.compat.chaos.history.Verdict result) {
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
