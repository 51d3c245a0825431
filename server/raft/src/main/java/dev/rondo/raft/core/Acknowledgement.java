package dev.rondo.raft.core;

/**
 * When the reply to a write may leave. This changes nothing about commits: an entry is committed when a majority has
 * synced it, and followers apply only committed entries.
 */
public enum Acknowledgement {
    /** Before any other member has the write. A change of leader can lose it. */
    AT_ONCE,
    /** When a majority has received the write. It survives one failure at a time. */
    IN_MEMORY,
    /** When the write is committed. */
    SYNCED;

    /** Whether followers report entries before they have synced them. */
    public boolean isBeforeSync() {
        return this != SYNCED;
    }
}
