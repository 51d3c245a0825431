package dev.rondo.server.client.session;

import org.jspecify.annotations.Nullable;

/** The wait of a blocked client for the reply to its command. Thread-safe. */
public interface Blocked {
    /** Error that the client receives if {@code CLIENT UNBLOCK} ends the wait with the option {@code ERROR}. */
    String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

    /** Error that ends a wait which only a primary can fulfil. */
    String DEMOTED = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";

    /** Whether the wait has ended. The reply may still be on its way. */
    boolean isOver();

    /** Whether the wait has a timeout. */
    boolean hasTimeout();

    /**
     * Ends the wait, as requested by CLIENT UNBLOCK.
     *
     * @param withError whether the client receives an error instead of the reply for a timeout
     * @return whether this call has ended the wait
     */
    boolean unblock(boolean withError);

    /**
     * Ends the wait without a reply, so that the command can go on later, or on another node. Must be called on the
     * client's event loop.
     *
     * @return a request that goes on with the wait, for the rest of its timeout; null if the wait can't be withdrawn,
     *     or has ended
     */
    default byte @Nullable [][] withdraw() {
        return null;
    }

    /** Ends the wait with {@link #DEMOTED} if a replica can't fulfil it. */
    default void demoted() {}

    /** The memory of the wait, without that of the request. */
    default long memoryBytes() {
        return 0;
    }
}
