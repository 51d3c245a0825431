package dev.rondo.raft.core;

/** What a follower does with the entries that reach it. */
public enum Intake {
    /** It has acknowledged all of them. */
    READY,
    /** Some wait for its disk or its state machine. So its link works. */
    BUSY,
    /** It drops them until further notice. Whatever arrives there brings no entry closer to its commit. */
    PAUSED
}
