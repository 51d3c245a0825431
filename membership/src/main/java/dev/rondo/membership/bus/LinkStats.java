package dev.rondo.membership.bus;

/**
 * The traffic between this node and one other member since both are in the same view.
 *
 * @param createTimeMs when the link was created, in milliseconds since 1970
 * @param sentMessages messages passed to the bus for that member
 * @param sentBytes their bytes
 * @param receivedMessages messages received from it
 * @param receivedBytes their bytes
 */
public record LinkStats(
        long createTimeMs, long sentMessages, long sentBytes, long receivedMessages, long receivedBytes) {
    /** The traffic with a member that is not in the view. */
    public static final LinkStats NONE = new LinkStats(0, 0, 0, 0, 0);
}
