package dev.rondo.membership.bus;

/**
 * What a node says about its own threads. Heartbeats can't tell this, because they go on while other threads hang. The
 * ordinals are the numbers in {@code control.proto}.
 */
public enum NodeCondition {
    /** All threads make progress. */
    WORKING,
    /** A thread has made no progress for a while. Other nodes should not count on this one to replace them. */
    STALLED,
    /** A thread has made no progress for too long. The node coordinates only if all other members are stuck too. */
    STUCK,
    /** The node is stuck, and the other nodes go on without it, as if it had left their view. */
    WITHDRAWN;

    boolean isStuck() {
        return this == STUCK || this == WITHDRAWN;
    }
}
