package dev.rondo.compat.checks.fault;

import java.util.Locale;

/** The kinds of faults. Unless a kind says otherwise, its victims are the nodes to which something is done. */
public enum FaultKind {
    /** A node is killed without warning and comes back while it still has its places. */
    KILL(Effect.CRASH),
    /** A node is killed, and comes back about when its away-timeout ends, or later. */
    LATE_RETURN(Effect.CRASH),
    /** A node is cut off from all others, too briefly for them to notice, and is then killed. It comes back. */
    KILL_CUT_OFF(Effect.CRASH),
    /** All nodes are killed at the same time. They come back with their disks. */
    KILL_ALL(Effect.CRASH),
    /** Some or all nodes are killed at the same time, and their disks lose what was not forced to them. */
    POWER_CUT(Effect.CRASH),
    /** A node is killed, and comes back with an empty folder. */
    LOST_DISK(Effect.CRASH),
    /** The disk of a node is full for a while. */
    FULL_DISK(Effect.DISK),
    /** The disk of a node is slow for a while, or stands still. */
    SLOW_DISK(Effect.DISK),
    /** A node is killed while slots move to one that joins. The killed node comes back. */
    KILL_WHILE_JOINING(Effect.CRASH),
    /** A node freezes for seconds, with open sockets, and then resumes. */
    HANG(Effect.FREEZE),
    /** The same for a short time. What a freeze excuses depends only on its true length. */
    PAUSE(Effect.FREEZE),
    /** A node is asked to stop, and starts again. */
    STOP(Effect.STOP),
    /** All nodes are stopped and started, one after another. The cluster is whole in between. */
    ROLLING_RESTART(Effect.STOP),
    /** A new node joins, with an empty folder. */
    JOIN(Effect.NONE),
    /** A node leaves for good. */
    LEAVE(Effect.STOP),
    /** A backup is taken. It has no victims. */
    BACKUP(Effect.NONE),
    /** The wall clock of a node jumps ahead by the amount, or back if that is negative. At the end it is corrected. */
    CLOCK_JUMP(Effect.NONE),
    /** One node and the others do not reach each other. */
    ISOLATE(Effect.SPLIT),
    /** Two sides do not reach each other. The victims are the smaller side. */
    PARTITION(Effect.SPLIT),
    /** One node receives messages from the others, but they receive none from it. */
    ONE_WAY(Effect.SPLIT),
    /** Two sides do not reach each other, but one node reaches both. All nodes are victims. */
    BRIDGE(Effect.PARTIAL_SPLIT),
    /** The nodes form a ring, in which each reaches only its two neighbours. All nodes are victims. */
    RING(Effect.PARTIAL_SPLIT),
    /** Links are cut. The victims are the nodes at both ends. */
    CUT_LINK(Effect.PARTIAL_SPLIT),
    /** Links are cut in one direction. The victims are the nodes at both ends. */
    ONE_WAY_LINK(Effect.PARTIAL_SPLIT),
    /** Links delay each packet by up to the amount. The victims are the nodes at both ends. */
    SLOW_LINK(Effect.LAG),
    /** Links drop large packets, and heartbeats still pass. The victims are the nodes at both ends. */
    LARGE_PACKETS_LOST(Effect.LAG);

    private final Effect effect;

    FaultKind(Effect effect) {
        this.effect = effect;
    }

    public Effect effect() {
        return effect;
    }

    /** Whether a node comes or goes for good, so that slots move. */
    public boolean changesMembers() {
        return this == JOIN || this == LEAVE;
    }

    /** The name as words of a sentence. */
    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
