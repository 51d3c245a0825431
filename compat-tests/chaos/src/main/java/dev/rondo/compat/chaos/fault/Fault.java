package dev.rondo.compat.chaos.fault;

import java.util.Set;

/** One fault. The scheduler's thread writes it, and the checker reads it after the fault is over. */
public final class Fault {
    private final int number;
    private final FaultKind kind;
    private final long plannedNs;
    private String story = "";
    private Set<Integer> victims = Set.of();
    private long beginNs;
    private long struckNs;
    private boolean clocksDisagree;
    private long endNs = Long.MAX_VALUE;
    private long wholeNs = Long.MAX_VALUE;

    /** Plans a fault that has not begun. */
    public Fault(int number, FaultKind kind, long nowNs) {
        this.number = number;
        this.kind = kind;
        this.plannedNs = nowNs;
        this.beginNs = nowNs;
        this.struckNs = nowNs;
    }

    // ---- what happens, in this order ----

    /**
     * Records that the fault begins now.
     *
     * @param struck the nodes that are killed, frozen or cut off
     * @param what what is done to which node, for the report
     */
    void strikes(Set<Integer> struck, String what) {
        beginNs = System.nanoTime();
        struckNs = beginNs;
        victims = struck;
        story = what;
    }

    /** Records that the victims are killed or frozen only now, some time after the fault began. */
    void stopsVictims() {
        struckNs = System.nanoTime();
    }

    /** Records whether a clock jumped recently. */
    void noteClocks(boolean disagree) {
        clocksDisagree = disagree;
    }

    /** Records that the cause has ended, unless an earlier end is known. */
    public void ends(long nowNs) {
        endNs = Math.min(endNs, nowNs);
    }

    /** Records that the cluster is whole again. */
    public void repaired(long nowNs) {
        wholeNs = nowNs;
    }

    // ---- what is known about it ----

    /** What kind of fault it is. */
    public FaultKind kind() {
        return kind;
    }

    /** The nodes that were killed, frozen or cut off. */
    public Set<Integer> victims() {
        return victims;
    }

    /** When the fault was chosen. */
    public long plannedNs() {
        return plannedNs;
    }

    /** When the fault began. Until then, the cluster was healthy. */
    public long beginNs() {
        return beginNs;
    }

    /** When the victims were killed or frozen. Until then, they may have acknowledged writes that are now lost. */
    public long struckNs() {
        return struckNs;
    }

    /** Whether a clock jumped recently. Then the earlier of two writes may win after a split. */
    public boolean clocksDisagree() {
        return clocksDisagree;
    }

    /** When the cause ended: the nodes run again, or the links were restored. {@link Long#MAX_VALUE} until then. */
    public long endNs() {
        return endNs;
    }

    /** When the cluster was whole again; {@link Long#MAX_VALUE} until then. */
    public long wholeNs() {
        return wholeNs;
    }

    /** Whether the fault may have affected anything in this time span. */
    public boolean touches(long fromNs, long toNs) {
        return fromNs <= wholeNs && toNs >= plannedNs;
    }

    @Override
    public String toString() {
        return "fault " + number + " (" + kind.words() + (story.isEmpty() ? "" : ": " + story) + ")";
    }
}
