package dev.rondo.raft.node;

import dev.rondo.raft.core.Snapshot;

/** A checkpoint that a machine writes. It counts only after {@link RaftNode#endCheckpoint}. */
public final class Checkpoint {
    private final int group;
    private final Snapshot snapshot;
    private final Object source;

    /**
     * @param source see {@link Applier#source}
     */
    Checkpoint(int group, Snapshot snapshot, Object source) {
        this.group = group;
        this.snapshot = snapshot;
        this.source = source;
    }

    public int group() {
        return group;
    }

    /** The description. The machine must store it with the content. */
    public Snapshot snapshot() {
        return snapshot;
    }

    Object source() {
        return source;
    }
}
