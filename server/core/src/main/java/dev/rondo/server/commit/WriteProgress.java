package dev.rondo.server.commit;

import org.jspecify.annotations.Nullable;

/** Tells how far the writes before some moment have got, for WAIT, WAITAOF and backups. Thread-safe. */
public interface WriteProgress {
    /** The number of replicas that have received the writes. */
    int replicasThatReceived();

    /** The number of replicas that have them on disk. */
    int replicasThatSynced();

    /** Whether this node has them on disk. */
    boolean isSyncedLocally();

    /** Whether they can no longer be rolled back. */
    boolean isCommitted();

    /** The log of a replicated server. */
    interface Source {
        /** The progress of all writes up to now; null if this node is not the primary. */
        @Nullable WriteProgress writesSoFar();

        /** Adds an action that runs when writes have got further. It must not block. */
        void whenProgressed(Runnable action);
    }
}
