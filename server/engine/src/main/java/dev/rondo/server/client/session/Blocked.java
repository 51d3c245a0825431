package dev.rondo.server.client.session;

/** The wait of a blocked client for the reply to its command. Thread-safe. */
public interface Blocked {
    /** Error that the client receives if {@code CLIENT UNBLOCK} ends the wait with the option {@code ERROR}. */
    String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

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

    /** The memory of the wait, without that of the request. */
    default long memoryBytes() {
        return 0;
    }
}
