package dev.rondo.compat.checks.fault;

/** What a fault does to its victims, in the terms of the page of guarantees. */
public enum Effect {
    /** All nodes stay up and connected. */
    NONE,
    /** The victims hand over what they have, and end. */
    STOP,
    /** The victims end without warning. */
    CRASH,
    /** The victims stand still, and then go on. */
    FREEZE,
    /** The victims can't write their files, or only slowly. */
    DISK,
    /** The victims are cut off from all other nodes. The nodes of each side reach each other. */
    SPLIT,
    /** Some links are cut, so that there are no clear sides. */
    PARTIAL_SPLIT,
    /** Data arrives late or not at all, while heartbeats pass. */
    LAG;

    /** Whether the fault concerns the links between nodes. */
    public boolean isOfLinks() {
        return this == SPLIT || this == PARTIAL_SPLIT || this == LAG;
    }
}
