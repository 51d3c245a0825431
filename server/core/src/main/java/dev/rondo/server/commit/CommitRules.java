package dev.rondo.server.commit;

/**
 * The operator's rules for commits. CONFIG SET may change them at any time, so callers read them again whenever they
 * need them. Thread-safe.
 */
public interface CommitRules {
    /** What happens to a write that no replica confirms. */
    enum WithoutReplicas {
        /** The reply waits for a replica. At the timeout, it becomes an error. */
        REFUSE,
        /** The write counts as committed, as in mode {@code async}. */
        CONTINUE
    }

    /** Whether replies wait until replicas have confirmed the writes. */
    default boolean waitsForReplicas() {
        return true;
    }

    /** Whether a write is acknowledged only if a replica has confirmed it. */
    default boolean requiresConfirmation() {
        return waitsForReplicas() && withoutReplicas() == WithoutReplicas.REFUSE;
    }

    /** Maximum time that a reply waits for replicas. */
    long timeoutMs();

    WithoutReplicas withoutReplicas();

    /** Minimum number of replicas that a slot needs to accept writes. */
    int minReplicas();

    /** Whether a request may have keys of several slots. */
    default boolean allowsSeveralSlots() {
        return false;
    }
}
