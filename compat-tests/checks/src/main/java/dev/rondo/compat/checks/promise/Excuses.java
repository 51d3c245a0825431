package dev.rondo.compat.checks.promise;

import dev.rondo.compat.checks.cluster.Durability;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.checks.scenario.Anomaly;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fault that explains what a client has seen. A fault explains nothing that was noticed before it began.
 * Thread-safe.
 */
public final class Excuses {
    /** In mode {@code raft}, a node uses the time that most nodes agree on, to within this. */
    private static final long AGREEMENT_MS = 2000;
    /** A node that has followed wrong clocks needs a moment to hear that they are corrected. */
    private static final long NEW_AGREEMENT_NS = 1_000_000_000L;
    /** With fewer nodes, the other clocks can't outvote a wrong one. */
    private static final int MIN_NODES_TO_OUTVOTE = 3;

    private final Form form;
    private final Mode mode;
    private final Faults faults;
    private final Promise promise;

    /**
     * Judges the faults of one run.
     *
     * @param lossWindow what "the last milliseconds" of the page of guarantees are at most
     */
    public Excuses(Form form, Mode mode, Durability durability, Duration lossWindow, Faults faults) {
        this.form = form;
        this.mode = mode;
        this.faults = faults;
        if (mode == Mode.RAFT) {
            this.promise = new RaftPromise();
        } else if (form == Form.REPLICATED) {
            this.promise = new ReplicatedPromise(mode, lossWindow.toNanos(), faults);
        } else {
            this.promise = new ShardedPromise(form, mode, durability, lossWindow.toNanos(), faults);
        }
    }

    /**
     * Returns the latest fault that may have lost this acknowledged write, or null if there is none.
     *
     * @param isRegister whether only one client writes the key, and each write replaces the whole value
     */
    public @Nullable Fault forLoss(Request write, boolean isRegister, long noticedNs) {
        return until(noticedNs)
                .filter(fault -> promise.mayLose(fault, write, isRegister))
                .max(Comparator.comparingLong(Fault::beginNs))
                .orElse(null);
    }

    /** Whether what this request has done or seen may be undone, although other clients have read it. */
    public boolean allowsUndoing(Request request, long noticedNs) {
        return until(noticedNs).anyMatch(fault -> promise.mayUndo(fault, request));
    }

    /** Whether this request may have run on a primary that lacked acknowledged writes of another primary. */
    public boolean allowsOldData(Request read) {
        return until(read.toNs()).anyMatch(fault -> promise.mayShowOldData(fault, read));
    }

    /** Whether a transaction of this time may have kept only some of its keys. */
    public boolean allowsTearing(Request request, long noticedNs) {
        return until(noticedNs).anyMatch(fault -> promise.mayMergeByKey(fault, request));
    }

    /** Whether this node may have lost a part of its own copy between two reads, and be behind since then. */
    public boolean allowsSetback(int node, long firstReadNs, long secondReadNs) {
        return until(secondReadNs)
                .anyMatch(fault -> fault.effect() == Effect.CRASH
                        && fault.victims().contains(node)
                        && fault.inEffectNs() >= firstReadNs);
    }

    /** Whether the faults explain what a round of a scenario has seen. */
    public boolean allows(Anomaly anomaly) {
        List<Request> requests = anomaly.requests();
        long noticedNs = anomaly.noticedNs();
        return switch (anomaly.broken()) {
            case PROTOCOL -> false;
            case ATOMICITY -> requests.stream().anyMatch(each -> allowsTearing(each, noticedNs));
            case DURABILITY -> requests.stream().anyMatch(each -> forLoss(each, false, noticedNs) != null);
            case CURRENT_READS -> allowsWrongReads(anomaly);
            case NO_EARLY_EXPIRY ->
                anomaly.errorMs() <= clockErrorMs(anomaly)
                        || allowsWrongReads(anomaly)
                        || allowsSetback(anomaly.copy(), anomaly.fromNs(), noticedNs);
            case NO_LATE_EXPIRY -> anomaly.errorMs() <= clockErrorMs(anomaly) || mayLackAgreedTime(anomaly);
        };
    }

    private boolean allowsWrongReads(Anomaly anomaly) {
        return anomaly.requests().stream()
                .anyMatch(each -> allowsUndoing(each, anomaly.noticedNs()) || allowsOldData(each));
    }

    /** The sum of all jumps. In mode {@code raft}, one wrong clock is outvoted. */
    private long clockErrorMs(Anomaly anomaly) {
        long sinceNs = anomaly.fromNs() - (form.hasRaftLog(mode) ? NEW_AGREEMENT_NS : 0);
        List<Fault> jumps = until(anomaly.noticedNs())
                .filter(fault -> fault.kind() == FaultKind.CLOCK_JUMP && fault.endNs() >= sinceNs)
                .toList();
        boolean isOutvoted = mode == Mode.RAFT
                && jumps.size() == 1
                && jumps.get(0).victims().size() == 1
                && jumps.get(0).nodes() >= MIN_NODES_TO_OUTVOTE;
        long sumMs = jumps.stream().mapToLong(jump -> Math.abs(jump.amountMs())).sum();
        return isOutvoted ? Math.min(sumMs, AGREEMENT_MS) : sumMs;
    }

    /**
     * A node with a Raft log lets no key expire after its start, until a second clock agrees with its own. A primary
     * has heard other clocks, so it lacks the time only if one of them is wrong.
     */
    private boolean mayLackAgreedTime(Anomaly anomaly) {
        boolean isAnyClockWrong = clockErrorMs(anomaly) > 0;
        return form.hasRaftLog(mode)
                && until(anomaly.noticedNs())
                        .filter(fault -> fault.effect() == Effect.CRASH
                                || fault.effect() == Effect.STOP
                                || fault.kind() == FaultKind.JOIN)
                        .filter(start -> start.wholeNs() >= anomaly.noticedNs())
                        .anyMatch(start -> isAnyClockWrong || start.victims().contains(anomaly.copy()));
    }

    private Stream<Fault> until(long noticedNs) {
        return faults.all().stream().filter(fault -> fault.beginNs() <= noticedNs);
    }
}
