package dev.rondo.membership;

/**
 * The part that a node plays in its cluster. A member that is stopping, unfit or leaving announces the weight 0, so
 * that no slot is handed over to it.
 */
public enum MemberState {
    /** The node runs, and takes its share of the slots. */
    UP,
    /** The node hands over the slots that it serves, and will be away soon. It keeps its places. */
    STOPPING,
    /** The node runs, but can't keep data safe. It holds only the slots that no other node can take. */
    UNFIT,
    /** The node hands over everything, and will be gone soon. */
    LEAVING,
    /** The node has stopped, has crashed, or can't be reached. It keeps its places until {@code away-timeout}. */
    AWAY,
    /** The cluster does not count on the node. */
    GONE;

    /** Whether the node's places are reserved for its return. */
    public boolean isExpectedBack() {
        return this == STOPPING || this == AWAY;
    }
}
