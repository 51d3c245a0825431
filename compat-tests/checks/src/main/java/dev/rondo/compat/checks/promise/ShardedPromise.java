package dev.rondo.compat.checks.promise;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.rondo.compat.checks.cluster.Durability;
import dev.rondo.compat.checks.cluster.Durability.Aof;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Effect;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the modes {@code async} and {@code replica} promise in a sharded cluster. A single server is the case of one
 * node. The page of guarantees names three ways to lose an acknowledged write:
 *
 * <ul>
 *   <li>The primary fails before it has sent the write, and a replica takes over.
 *   <li>All copies of the slot fail, and their disks lack the write.
 *   <li>Two sides of a split serve the slot, and the write loses in the merge.
 * </ul>
 */
final class ShardedPromise implements Promise {
    /** The lease of a primary. The others wait twice as long before they declare a silent node dead. */
    private static final long LEASE_NS = SECONDS.toNanos(1);
    /** What a power cut costs with {@code appendfsync everysec}: "the last second". */
    private static final long EVERYSEC_NS = SECONDS.toNanos(1);
    /** The same with {@code appendfsync no}: "about the last half minute". */
    private static final long NO_FSYNC_NS = SECONDS.toNanos(35);

    private static final long ANY_TIME = Long.MIN_VALUE;

    private final Form form;
    private final Mode mode;
    private final Durability durability;
    private final long lossWindowNs;
    private final Faults faults;
    private final Delays delays;

    /**
     * Judges the faults of one run.
     *
     * @param lossWindowNs what "the last milliseconds" are at most
     */
    ShardedPromise(Form form, Mode mode, Durability durability, long lossWindowNs, Faults faults) {
        this.form = form;
        this.mode = mode;
        this.durability = durability;
        this.lossWindowNs = lossWindowNs;
        this.faults = faults;
        this.delays = new Delays(faults, LEASE_NS);
    }

    @Override
    public boolean mayLose(Fault fault, Request write, boolean isRegister) {
        boolean needsNoReplica = mode == Mode.ASYNC
                || durability.continuesWithoutReplicas() && lagsSinceNs(fault, write.slot()) < fault.beginNs();
        return needsNoReplica && mayBeUnsent(fault, write)
                || mayLoseWithAllCopies(fault, write)
                || mayBeReset(fault, write)
                || mayLoseInMerge(fault, write, isRegister);
    }

    @Override
    public boolean mayUndo(Fault fault, Request request) {
        return mayBeUnsent(fault, request)
                || mayLose(fault, request, false)
                || mayAwaitDisk(fault, request)
                || divides(fault, request.slot()) && isNearSplit(fault, request, lossWindowNs);
    }

    /** In mode {@code replica}, the side with several nodes has every acknowledged write. */
    @Override
    public boolean mayShowOldData(Fault fault, Request read) {
        if (!fault.touches(read.fromNs(), read.toNs())) {
            return false;
        }
        if (isLongFreeze(fault)) {
            return read.toNs() >= fault.endNs() && hasSuccessor(fault, read.slot()) && fault.mayHitPrimaryOf(read);
        }
        if (divides(fault, read.slot())) {
            return bothSidesAcknowledge(fault)
                    || fault.victims().size() > 1
                    || read.node() == Request.UNKNOWN_NODE
                    || fault.victims().contains(read.node());
        }
        return endsCopies(fault) && !weakeners(fault, read.slot()).isEmpty() && fault.holdersOf(read.slot()) > 0;
    }

    @Override
    public boolean mayMergeByKey(Fault fault, Request request) {
        return divides(fault, request.slot()) && bothSidesAcknowledge(fault) && isNearSplit(fault, request, 0);
    }

    // ---- the primary fails, and a replica takes over ----

    private boolean mayBeUnsent(Fault fault, Request request) {
        return (endsCopies(fault) || isLongFreeze(fault))
                && fault.mayHitPrimaryOf(request)
                && hasSuccessor(fault, request.slot())
                && request.fromNs() <= downSinceNs(fault)
                && request.toNs() >= lagsSinceNs(fault, request.slot()) - lossWindowNs;
    }

    private boolean hasSuccessor(Fault fault, int slot) {
        boolean isKnown = fault.knowsRoles() && slot != Request.ANY_SLOT;
        return !(fault.hitsAllNodes() || copies(fault) == 1 || isKnown && fault.holdersOf(slot) >= copies(fault));
    }

    /** Since when the replicas of the slot may have missed writes: "if replication to the only replica breaks". */
    private long lagsSinceNs(Fault fault, int slot) {
        return earlierTroubles(fault, slot)
                .mapToLong(Fault::beginNs)
                .reduce(fault.beginNs() - delays.backlogNs(fault), Math::min);
    }

    /** The unrepaired faults before this one that have hit another copy of the slot, or the links between copies. */
    private Stream<Fault> earlierTroubles(Fault fault, int slot) {
        return faults.overlapping(fault).stream()
                .filter(other -> other.beginNs() <= downSinceNs(fault) && takesNodeOrLink(other))
                .filter(other -> other.effect().isOfLinks()
                        ? other.holdersOf(slot) > 0 || other.victims().stream().anyMatch(fault.victims()::contains)
                        : other.holdersOf(slot) > 0 && !other.victims().equals(fault.victims()));
    }

    // ---- all copies fail ----

    private boolean mayLoseWithAllCopies(Fault fault, Request write) {
        int slot = write.slot();
        if (!endsCopies(fault) || fault.holdersOf(slot) == 0 || write.fromNs() > downSinceNs(fault)) {
            return false;
        }
        boolean isWeakened = !weakeners(fault, slot).isEmpty();
        if (!isWeakened && fault.holdersOf(slot) < copies(fault)) {
            return false;
        }
        if (mayStartEmpty(fault)) {
            return true;
        }
        boolean isLate = fault.endNs() == Fault.NOT_YET
                || fault.endNs() - fault.beginNs() > durability.restartTimeout().toNanos();
        long sinceNs = diskLacksSinceNs(fault);
        if (isWeakened || isLate && copies(fault) > 1) {
            sinceNs = Math.min(sinceNs, lagsSinceNs(fault, slot) - lossWindowNs);
        }
        return write.toNs() >= sinceNs;
    }

    /**
     * The earlier faults after which the victim may have the only complete copy. A node that is cut off and dies while
     * the cut lasts has failed only once.
     */
    private List<Fault> weakeners(Fault fault, int slot) {
        return earlierTroubles(fault, slot)
                .filter(other -> !(other.effect() == Effect.SPLIT
                        && other.victims().equals(fault.victims())
                        && other.endNs() >= fault.struckNs()))
                .toList();
    }

    /** With {@code appendfsync always}, clients can read a write whose own reply a full or slow disk holds back. */
    private boolean mayAwaitDisk(Fault fault, Request request) {
        return endsCopies(fault)
                && request.fromNs() <= downSinceNs(fault)
                && request.toNs() >= fault.beginNs()
                && faults.all().stream()
                        .filter(disk -> disk.effect() == Effect.DISK)
                        .filter(disk -> disk.victims().stream().anyMatch(fault.victims()::contains))
                        .anyMatch(disk -> disk.isInForce(request.fromNs(), fault.beginNs()));
    }

    /**
     * With {@code lost-slots reset}: one copy has ended, and the last one is cut off or hangs. A node that has hung
     * serves the slot again before it is a member again, and the reset can come between the two.
     */
    private boolean mayBeReset(Fault fault, Request write) {
        boolean mayBeServedAlone =
                isLongFreeze(fault) && fault.mayHitPrimaryOf(write) && write.fromNs() <= fault.wholeNs();
        return durability.resetsLostSlots()
                && (divides(fault, write.slot()) || isLongFreeze(fault))
                && fault.holdersOf(write.slot()) > 0
                && (write.fromNs() <= fault.inEffectNs() || mayBeServedAlone)
                && earlierTroubles(fault, write.slot()).anyMatch(other -> costsCopy(other, fault));
    }

    /** Whether one of two failed owners ends, at once or before the sides have merged. */
    private boolean costsCopy(Fault earlier, Fault later) {
        return endsCopies(earlier)
                || isFailure(earlier)
                        && with(later)
                                .filter(this::endsCopies)
                                .flatMap(crash -> crash.victims().stream())
                                .anyMatch(node -> earlier.victims().contains(node)
                                        || later.victims().contains(node));
    }

    /** With {@code lost-slots wait}, a slot starts empty only if no node is left that remembers it. */
    private boolean mayStartEmpty(Fault fault) {
        return durability.resetsLostSlots() && form == Form.SHARDED
                || mayComeBackEmpty(fault) && victimsOf(fault, this::endsCopies) >= fault.nodes()
                || fault.kind() == FaultKind.POWER_CUT && fault.hitsAllNodes() && mayHaveJustMoved(fault);
    }

    private boolean mayComeBackEmpty(Fault fault) {
        return durability.aof() == Aof.OFF || with(fault).anyMatch(each -> each.kind() == FaultKind.LOST_DISK);
    }

    private boolean mayHaveJustMoved(Fault fault) {
        long sinceNs = Math.min(fault.beginNs(), unsyncedSinceNs(fault));
        return form == Form.SHARDED
                && faults.all().stream()
                        .filter(other -> !other.equals(fault) && other.touches(sinceNs, fault.beginNs()))
                        .anyMatch(
                                other -> takesNodeOrLink(other) || other.kind().changesMembers());
    }

    /** The time of the oldest write that the AOFs may lack after this fault and the crashes around it. */
    private long diskLacksSinceNs(Fault fault) {
        if (durability.aof() == Aof.ALWAYS) {
            return Fault.NOT_YET;
        }
        return with(fault)
                .filter(each -> each.beginNs() <= downSinceNs(fault))
                .mapToLong(this::unsyncedSinceNs)
                .reduce(Fault.NOT_YET, Math::min);
    }

    /** The table in "Data on disk". A disk that is slow or full may lack all writes since then. */
    private long unsyncedSinceNs(Fault fault) {
        if (durability.aof() == Aof.ALWAYS || fault.kind() != FaultKind.POWER_CUT && fault.effect() != Effect.DISK) {
            return Fault.NOT_YET;
        }
        long unsyncedNs = durability.aof() == Aof.NO ? NO_FSYNC_NS : EVERYSEC_NS;
        return beforeRunningFor(unsyncedNs + lossWindowNs, fault);
    }

    /** The time from which the victims of a fault had run for so long. A frozen process can't write or sync. */
    private long beforeRunningFor(long durationNs, Fault fault) {
        long sinceNs = fault.beginNs() - durationNs;
        List<Fault> freezes = faults.all().stream()
                .filter(other -> other.effect() == Effect.FREEZE && other.beginNs() < fault.beginNs())
                .filter(other -> other.victims().stream().anyMatch(fault.victims()::contains))
                .sorted(Comparator.comparingLong(Fault::beginNs).reversed())
                .toList();
        for (Fault freeze : freezes) {
            if (freeze.endNs() > sinceNs) {
                sinceNs -= Math.min(freeze.endNs(), fault.beginNs()) - freeze.beginNs();
            }
        }
        return sinceNs;
    }

    // ---- the network splits ----

    /**
     * The later write to a key wins. A register has only one client, so its last write is the latest everywhere. It
     * loses only if the clocks differ, or if the nodes that have it die before the merge.
     */
    private boolean mayLoseInMerge(Fault fault, Request write, boolean isRegister) {
        long windowNs = mode == Mode.ASYNC ? lossWindowNs : 0;
        if (isLongFreeze(fault)) { // a node that was declared dead counts as one side of a split
            return mode == Mode.ASYNC
                    && clocksDiffer(fault)
                    && fault.holdersOf(write.slot()) > 0
                    && isNearSplit(fault, write, windowNs);
        }
        if (!divides(fault, write.slot()) || !bothSidesAcknowledge(fault)) {
            return false;
        }
        boolean hasCrash = with(fault).anyMatch(this::endsCopies);
        if (isRegister) {
            return (hasCrash || clocksDiffer(fault)) && isNearSplit(fault, write, windowNs);
        }
        // A side that has started from old data, or from none, can replace a value that was written long ago.
        long oldDataSinceNs = durability.resetsLostSlots() || hasCrash && mayComeBackEmpty(fault)
                ? ANY_TIME
                : with(fault)
                        .filter(this::endsCopies)
                        .mapToLong(crash -> Math.min(crash.beginNs(), diskLacksSinceNs(crash)))
                        .reduce(Fault.NOT_YET, Math::min);
        return isNearSplit(fault, write, windowNs)
                || write.toNs() >= oldDataSinceNs && write.fromNs() <= fault.wholeNs();
    }

    private boolean isNearSplit(Fault fault, Request request, long windowNs) {
        return request.toNs() >= lagsSinceNs(fault, request.slot()) - windowNs && request.fromNs() <= fault.wholeNs();
    }

    /** Whether two nodes may serve the slot. "Every side that has the data of a slot serves it." */
    private boolean divides(Fault fault, int slot) {
        boolean hasClearSides = fault.kind() == FaultKind.ISOLATE || fault.kind() == FaultKind.PARTITION;
        if (hasClearSides
                && fault.knowsRoles()
                && slot != Request.ANY_SLOT
                && !durability.resetsLostSlots()
                && faults.overlapping(fault).stream().noneMatch(this::changesRoles)) {
            return fault.holdersOf(slot) > 0 && fault.holdersOf(slot) < copies(fault);
        }
        return fault.effect().isOfLinks() && fault.kind() != FaultKind.LARGE_PACKETS_LOST && !delays.isBrief(fault);
    }

    /** In mode {@code replica}, one node that is cut off acknowledges nothing, as long as no other node fails. */
    private boolean bothSidesAcknowledge(Fault fault) {
        boolean cutsOffOneNode =
                fault.effect() == Effect.SPLIT && fault.victims().size() == 1 || fault.nodes() <= 2;
        return mode == Mode.ASYNC
                || durability.continuesWithoutReplicas()
                || !cutsOffOneNode
                || faults.overlapping(fault).stream()
                        .anyMatch(
                                other -> changesRoles(other) && !other.victims().equals(fault.victims()));
    }

    /** The versions of a clock that was ahead stay ahead until the true time has caught up. */
    private boolean clocksDiffer(Fault fault) {
        return faults.all().stream()
                .filter(jump -> jump.kind() == FaultKind.CLOCK_JUMP)
                .anyMatch(jump -> jump.isInForce(
                        fault.beginNs() - lossWindowNs - MILLISECONDS.toNanos(Math.max(0, jump.amountMs())),
                        fault.wholeNs()));
    }

    // ---- kinds of faults ----

    /**
     * Whether the victims end without a handover. That also holds for an orderly stop, if no other node can take the
     * slots. A single server saves its keys instead, if its disk takes them.
     */
    private boolean endsCopies(Fault fault) {
        if (fault.effect() != Effect.STOP) {
            return fault.effect() == Effect.CRASH;
        }
        if (form == Form.SINGLE) {
            return faults.overlapping(fault).stream()
                    .anyMatch(other ->
                            other.kind() == FaultKind.FULL_DISK && other.isInForce(fault.beginNs(), fault.endNs()));
        }
        return fault.kind() == FaultKind.STOP
                        && victimsOf(fault, each -> each.kind() == FaultKind.STOP) >= fault.nodes()
                || faults.overlapping(fault).stream()
                        .anyMatch(other -> isFailure(other) && other.isInForce(fault.beginNs(), fault.endNs()));
    }

    /** A node that stops goes on serving for an unknown part of the fault. */
    private static long downSinceNs(Fault fault) {
        return fault.effect() == Effect.STOP ? fault.endNs() : fault.inEffectNs();
    }

    private boolean isLongFreeze(Fault fault) {
        return fault.effect() == Effect.FREEZE && !delays.isBrief(fault);
    }

    private boolean isFailure(Fault fault) {
        return switch (fault.effect()) {
            case NONE, STOP, DISK -> false;
            case CRASH, SPLIT, PARTIAL_SPLIT -> true;
            case FREEZE, LAG -> !delays.isBrief(fault);
        };
    }

    /** A node that leaves stays a replica until there is a new one. */
    private boolean takesNodeOrLink(Fault fault) {
        return isFailure(fault) || fault.effect() == Effect.STOP && fault.kind() != FaultKind.LEAVE;
    }

    private boolean changesRoles(Fault fault) {
        return takesNodeOrLink(fault) || fault.kind().changesMembers() || fault.effect() == Effect.DISK;
    }

    private int copies(Fault fault) {
        return Math.max(1, Math.min(durability.replicas() + 1, fault.nodes()));
    }

    /** The number of nodes that this fault and those that overlap it have hit in a certain way. */
    private long victimsOf(Fault fault, Predicate<Fault> way) {
        return with(fault)
                .filter(way)
                .flatMap(each -> each.victims().stream())
                .distinct()
                .count();
    }

    private Stream<Fault> with(Fault fault) {
        return Stream.concat(Stream.of(fault), faults.overlapping(fault).stream());
    }
}
