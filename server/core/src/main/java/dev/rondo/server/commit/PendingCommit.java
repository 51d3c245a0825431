package dev.rondo.server.commit;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One thing that a reply waits for: the replicas of a stream, a write to the AOF, or the quorum of a Raft group. Used
 * by one thread at a time.
 */
public interface PendingCommit {
    /** Instead of a slot's index, for a request that concerns several slots and can concern any. */
    int ALL_SLOTS = -1;

    /**
     * Asks for the confirmation without delay. Called once for each condition, without the lock of a slot.
     *
     * @param previous what this call has returned for the commit before, so that both can share one question
     * @return the commit to wait for from now on
     */
    default PendingCommit request(@Nullable PendingCommit previous) {
        return this;
    }

    /**
     * Whether further waiting would change nothing.
     *
     * @param reevaluates whether to look at changed circumstances too, such as the loss of a replica. That can take
     *     the lock of a slot
     */
    boolean isDecided(boolean reevaluates);

    boolean isConfirmed();

    /** Whether the commit is decided within a time of its own, so that {@code commit-timeout} does not apply. */
    default boolean hasOwnTimeout() {
        return false;
    }

    /**
     * The error for a reply that leaves although this commit is not confirmed; null if the rules allow the normal one.
     *
     * @param request all commits of the request, this one included
     * @param withTls whether the client uses TLS, and so must be sent to the port for it
     */
    @Nullable String error(List<PendingCommit> request, boolean withTls);

    /** Whether the request has only read, so that its client is sent to another node without a confirmation. */
    default boolean mayRedirect() {
        return false;
    }

    /** The slot that a redirection would name, or {@link #ALL_SLOTS}. */
    default int slot() {
        return ALL_SLOTS;
    }

    /** What is left to wait for if the client accepts stale data of this node; null if nothing. */
    default @Nullable PendingCommit forLocalRead() {
        return this;
    }
}
