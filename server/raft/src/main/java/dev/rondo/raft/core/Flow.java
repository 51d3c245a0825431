package dev.rondo.raft.core;

/** Whether a leader's entries reach a member, or a majority. Disks play no part in it. The best case comes first. */
public enum Flow {
    /** Entries arrive, however slowly, or none are on the way. */
    MOVING,
    /** Nothing has arrived for {@link RaftOptions#stalledTicks}. A new connection may still help. */
    STALLED,
    /** Nothing has arrived for {@link RaftOptions#blockedTicks}, or for longer if the message is large. */
    BLOCKED
}
