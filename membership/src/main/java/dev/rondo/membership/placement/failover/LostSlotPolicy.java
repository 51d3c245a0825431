package dev.rondo.membership.placement.failover;

/** What to do with a slot when no reachable member has its data. */
public enum LostSlotPolicy {
    /** The slot stays without an owner until a member that has its data returns. */
    WAIT,
    /** The slot is given up and starts again, empty. */
    RESET
}
