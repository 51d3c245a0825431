package dev.rondo.compat.checks.promise;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the modes {@code async} and {@code replica} promise in a replicated server. Nothing is merged there. So a fault
 * excuses something only if it can cost the primary its role: it hits the primary, or takes its majority away.
 */
final class ReplicatedPromise implements Promise {
    /** A pause of this length causes no election. */
    private static final long BRIEF_NS = MILLISECONDS.toNanos(300);
    /** How long a primary without a majority may go on, with time for cutting the links on a busy machine. */
    private static final long STEP_DOWN_NS = SECONDS.toNanos(3);
    /** "A primary whose writes reach no majority gives way within about 4 s." */
    private static final long GIVE_WAY_NS = SECONDS.toNanos(5);

    private final Mode mode;
    private final long lossWindowNs;
    private final Faults faults;
    private final Delays delays;

    /**
     * Judges the faults of one run.
     *
     * @param lossWindowNs what "the last milliseconds" are at most
     */
    ReplicatedPromise(Mode mode, long lossWindowNs, Faults faults) {
        this.mode = mode;
        this.lossWindowNs = lossWindowNs;
        this.faults = faults;
        this.delays = new Delays(faults, BRIEF_NS);
    }

    /**
     * In mode {@code replica}, a majority has the write in memory. It takes a crash and a second failure to lose it.
     */
    @Override
    public boolean mayLose(Fault fault, Request write, boolean isRegister) {
        if (mode == Mode.ASYNC) {
            return mayBeUncommitted(fault, write);
        }
        List<Fault> failures = faults.overlapping(fault).stream()
                .filter(other -> disturbs(other) && other.effect() != Effect.DISK)
                .toList();
        return fault.effect() == Effect.CRASH
                && victims(fault, failures) > 1
                && write.fromNs() <= fault.inEffectNs()
                && write.toNs() >= lagsSinceNs(fault) - lossWindowNs;
    }

    @Override
    public boolean mayUndo(Fault fault, Request request) {
        return mayBeUncommitted(fault, request) || mayLose(fault, request, false);
    }

    /** "Old data of a primary that was just cut off". A primary that has ended shows nothing. */
    @Override
    public boolean mayShowOldData(Fault fault, Request read) {
        boolean endsAtOnce = fault.effect() == Effect.CRASH && fault.kind() != FaultKind.KILL_CUT_OFF;
        return !endsAtOnce
                && fault.effect() != Effect.STOP
                && mayDepose(fault)
                && read.toNs() >= fault.beginNs()
                && read.fromNs() <= servesUntilNs(fault);
    }

    @Override
    public boolean mayMergeByKey(Fault fault, Request request) {
        return false;
    }

    private boolean mayBeUncommitted(Fault fault, Request request) {
        return mayDepose(fault)
                && request.fromNs() <= servesUntilNs(fault)
                && request.toNs() >= lagsSinceNs(fault) - lossWindowNs;
    }

    /** Whether the primary can lose its role without an orderly switch. */
    private boolean mayDepose(Fault fault) {
        if (!disturbs(fault)) {
            return false;
        }
        List<Fault> others = meanwhile(fault);
        if (fault.effect() == Effect.STOP) {
            return takesMajority(fault) && others.stream().anyMatch(other -> other.effect() != Effect.STOP);
        }
        boolean mayHaveNewPrimary = others.stream().anyMatch(Fault::mayHitPrimary)
                || faults.overlapping(fault).stream()
                        .anyMatch(other -> other.kind().changesMembers() && other.beginNs() <= horizonNs(fault));
        return fault.mayHitPrimary() || takesMajority(fault) || mayHaveNewPrimary;
    }

    /** A broken link costs the primary at most one of the nodes at its ends. */
    private boolean takesMajority(Fault fault) {
        List<Fault> others = meanwhile(fault);
        boolean isOnlyLinks =
                others.isEmpty() && (fault.effect() == Effect.PARTIAL_SPLIT || fault.effect() == Effect.LAG);
        long missing = victims(fault, others) - (isOnlyLinks ? 1 : 0);
        return 2 * missing >= fault.nodes();
    }

    /** The last moment at which a primary that the fault deposes may begin a request. */
    private long servesUntilNs(Fault fault) {
        return switch (fault.effect()) {
            case CRASH -> fault.inEffectNs() + (takesMajority(fault) && !fault.hitsAllNodes() ? STEP_DOWN_NS : 0);
            case SPLIT -> fault.beginNs() + STEP_DOWN_NS;
            case FREEZE -> fault.endNs() == Fault.NOT_YET ? Fault.NOT_YET : fault.endNs() + STEP_DOWN_NS;
            case STOP -> fault.endNs();
            case NONE, DISK, PARTIAL_SPLIT, LAG -> fault.wholeNs();
        };
    }

    /** Since when writes may have reached no majority: "more if the replicas lag". */
    private long lagsSinceNs(Fault fault) {
        return meanwhile(fault).stream()
                .mapToLong(other ->
                        isCreeping(other) ? other.beginNs() : Math.max(other.beginNs(), fault.beginNs() - GIVE_WAY_NS))
                .reduce(fault.beginNs() - delays.backlogNs(fault), Math::min);
    }

    /** The other faults that may have affected the group when this one had its effect. */
    private List<Fault> meanwhile(Fault fault) {
        return faults.overlapping(fault).stream()
                .filter(other -> disturbs(other) && other.beginNs() <= horizonNs(fault))
                .toList();
    }

    private static long horizonNs(Fault fault) {
        return isCreeping(fault) || fault.effect() == Effect.STOP ? fault.endNs() : fault.inEffectNs();
    }

    /** Whether the victims go on taking part, so that the fault can have its effect at any time while it lasts. */
    private static boolean isCreeping(Fault fault) {
        return fault.effect() == Effect.PARTIAL_SPLIT || fault.effect() == Effect.LAG || fault.effect() == Effect.DISK;
    }

    private boolean disturbs(Fault fault) {
        return fault.effect() != Effect.NONE && !delays.isBrief(fault);
    }

    private static long victims(Fault fault, List<Fault> others) {
        return Stream.concat(Stream.of(fault), others.stream())
                .flatMap(each -> each.victims().stream())
                .distinct()
                .count();
    }
}
