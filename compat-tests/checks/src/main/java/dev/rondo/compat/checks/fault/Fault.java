package dev.rondo.compat.checks.fault;

import dev.rondo.compat.checks.cluster.Holdings;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.runtime.Clocks;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** One fault. Whoever causes it notes its course here, and the checks read it. Thread-safe. */
public final class Fault {
    /** The time of what has not happened yet. */
    public static final long NOT_YET = Long.MAX_VALUE;

    /**
     * The cluster just before a fault.
     *
     * @param nodes the number of its nodes, including those that are down
     * @param wasWhole whether all earlier faults were repaired
     * @param holdings the slots of each victim; empty if they are unknown
     */
    record Before(int nodes, boolean wasWhole, Map<Integer, Holdings> holdings) {}

    private final Clocks clocks;
    private final String name;
    private final FaultKind kind;
    private final Set<Integer> victims;
    private final long amountMs;
    private final Before before;
    private final long beginNs;
    private volatile long struckNs;
    private volatile long inEffectNs;
    private volatile long endNs = NOT_YET;
    private volatile long wholeNs = NOT_YET;

    Fault(Clocks clocks, String name, FaultKind kind, Set<Integer> victims, long amountMs, Before before) {
        this.clocks = clocks;
        this.name = name;
        this.kind = kind;
        this.victims = victims;
        this.amountMs = amountMs;
        this.before = before;
        this.beginNs = clocks.nanoTime();
        this.struckNs = beginNs;
        this.inEffectNs = beginNs;
    }

    // ---- what happens, in this order ----

    /** Notes that the victims are killed or frozen only now, some time after the fault began. */
    public void strike() {
        struckNs = clocks.nanoTime();
        inEffectNs = struckNs;
    }

    /** Notes that the victims are certainly dead or frozen by now. Only needed if striking them takes time. */
    public void confirm() {
        inEffectNs = clocks.nanoTime();
    }

    /** Notes that the cause has ended: the nodes run again, or the links are restored. Only the first call counts. */
    public void end() {
        endAt(clocks.nanoTime());
    }

    /** Like {@link #end}, for an earlier time. */
    public synchronized void endAt(long atNs) {
        endNs = Math.min(endNs, atNs);
    }

    void repair() {
        wholeNs = clocks.nanoTime();
    }

    // ---- what and when ----

    public FaultKind kind() {
        return kind;
    }

    public Effect effect() {
        return kind.effect();
    }

    /** The places of the nodes that were hit, in ascending order. See {@link FaultKind}. */
    public Set<Integer> victims() {
        return victims;
    }

    /** The size of a clock's jump, or the delay of a slow link. Otherwise 0. */
    public long amountMs() {
        return amountMs;
    }

    public long beginNs() {
        return beginNs;
    }

    /** When the victims were killed or frozen. */
    public long struckNs() {
        return struckNs;
    }

    /** From this time on, dead or frozen victims have certainly run no command. */
    public long inEffectNs() {
        return inEffectNs;
    }

    /** When the cause ended, or {@link #NOT_YET}. */
    public long endNs() {
        return endNs;
    }

    /** When the cluster was whole again, or {@link #NOT_YET}. */
    public long wholeNs() {
        return wholeNs;
    }

    /** Whether the cause was there at any time in this span. */
    public boolean isInForce(long fromNs, long toNs) {
        return fromNs <= endNs && toNs >= beginNs;
    }

    /** Whether the fault, or the recovery from it, may have affected anything in this span. */
    public boolean touches(long fromNs, long toNs) {
        return fromNs <= wholeNs && toNs >= beginNs;
    }

    // ---- whom it has hit ----

    /** The number of nodes in the cluster when the fault began, including those that were down. */
    public int nodes() {
        return before.nodes();
    }

    public boolean hitsAllNodes() {
        return victims.size() >= before.nodes();
    }

    /** Whether the slots of the victims are known exactly: they have told them, and no roles were changing. */
    public boolean knowsRoles() {
        return before.wasWhole() && !before.holdings().isEmpty();
    }

    /** Whether a victim was the primary of any slot when the fault began, or has not told. */
    public boolean mayHitPrimary() {
        return count(Holdings::served, Request.ANY_SLOT) > 0;
    }

    /** Whether a victim may have run this request as its primary. After another fault, any holder may have. */
    public boolean mayHitPrimaryOf(Request request) {
        if (request.node() != Request.UNKNOWN_NODE) {
            return victims.contains(request.node());
        }
        return count(before.wasWhole() ? Holdings::served : Holdings::held, request.slot()) > 0;
    }

    /** The number of victims that may have had a copy of the slot. */
    public int holdersOf(int slot) {
        return count(Holdings::held, slot);
    }

    private int count(Function<Holdings, BitSet> slotsOf, int slot) {
        if (before.holdings().isEmpty()) {
            return victims.size();
        }
        return (int) before.holdings().values().stream()
                .map(slotsOf)
                .filter(slots -> slot == Request.ANY_SLOT ? !slots.isEmpty() : slots.get(slot))
                .count();
    }

    @Override
    public String toString() {
        return name;
    }
}
