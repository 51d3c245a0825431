package dev.rondo.compat.chaos.fault;

import java.util.EnumSet;
import java.util.Set;

/** The kinds of faults, and which acknowledged writes each may cost if the commit mode promises nothing more. */
public enum FaultKind {
    /** A node is killed without warning and comes back while it still has its places. */
    KILL(Cost.LAST_WRITES_OF_THE_VICTIM),
    /** A node is killed, and comes back about when its away-timeout ends, or later. */
    LATE_RETURN(Cost.LAST_WRITES_OF_THE_VICTIM),
    /** A node is cut off from all others, too briefly for them to notice, and is then killed. It comes back. */
    KILL_CUT_OFF(Cost.LAST_WRITES_OF_THE_VICTIM),
    /** All nodes are killed at the same time. They come back with their disks. */
    KILL_ALL(Cost.NOTHING),
    /** All nodes are killed at the same time, and their disks lose what was not forced to them. */
    POWER_CUT(Cost.NOTHING),
    /** The disk of a node is full for seconds. */
    FULL_DISK(Cost.NOTHING),
    /** A node joins, and a node is killed while slots move. The killed node comes back. */
    KILL_WHILE_JOINING(Cost.LAST_WRITES_OF_THE_VICTIM),
    /** A node freezes for seconds, with open sockets, and then resumes. */
    HANG(Cost.LAST_WRITES_OF_THE_VICTIM),
    /** A node freezes for less than a second. That is enough for an election, but not to be declared dead. */
    PAUSE(Cost.NOTHING),
    /** A node is asked to stop, and starts again. */
    STOP(Cost.NOTHING),
    /** All nodes are stopped and started, one after another. */
    ROLLING_RESTART(Cost.NOTHING),
    /** A new node joins, with an empty folder. */
    JOIN(Cost.NOTHING),
    /** A node leaves for good. */
    LEAVE(Cost.NOTHING),
    /** The wall clock of a node jumps, and later jumps back. */
    CLOCK_JUMP(Cost.NOTHING),
    /** One node and the others do not reach each other. Clients reach all nodes. */
    ISOLATE(Cost.WRITES_OF_THE_SPLIT),
    /** Two halves of the cluster do not reach each other. */
    HALVES(Cost.WRITES_OF_THE_SPLIT),
    /** Two halves do not reach each other, but one node reaches both. */
    BRIDGE(Cost.WRITES_OF_THE_SPLIT),
    /** The nodes form a ring, in which each reaches only its two neighbours. */
    RING(Cost.WRITES_OF_THE_SPLIT),
    /** One node receives messages from the others, but they receive none from it. */
    ONE_WAY(Cost.WRITES_OF_THE_SPLIT);

    /** Which acknowledged writes a fault may cost. */
    public enum Cost {
        NOTHING,
        LAST_WRITES_OF_THE_VICTIM,
        WRITES_OF_THE_SPLIT
    }

    /** The faults that need a file system of its own for each node. */
    public static final Set<FaultKind> OF_DISKS = Set.of(POWER_CUT, FULL_DISK);

    private final Cost cost;

    FaultKind(Cost cost) {
        this.cost = cost;
    }

    /** Which acknowledged writes the fault may cost. */
    public Cost cost() {
        return cost;
    }

    /** Whether the fault is a split in which all nodes but one still reach each other. */
    public boolean cutsOffOneNode() {
        return this == ISOLATE || this == ONE_WAY;
    }

    /**
     * The faults after which a cluster with this commit mode can be whole again. Without Raft, the nodes have at most
     * an AOF that lacks the last writes.
     */
    public static Set<FaultKind> allFor(String mode, boolean hasAof) {
        Set<FaultKind> all = EnumSet.allOf(FaultKind.class);
        if (!mode.equals("raft")) {
            all.removeAll(hasAof ? Set.of(KILL_ALL, POWER_CUT) : Set.of(KILL_ALL, POWER_CUT, FULL_DISK));
        }
        return all;
    }

    /** The name as words of a sentence. */
    public String words() {
        return name().toLowerCase(java.util.Locale.ROOT).replace('_', ' ');
    }
}
