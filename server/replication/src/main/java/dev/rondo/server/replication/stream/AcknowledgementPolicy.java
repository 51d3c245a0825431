package dev.rondo.server.replication.stream;

/**
 * Decides which messages of a stream ask for an acknowledgement. An acknowledgement costs about as much as
 * a small message. So a stream asks only once in an interval, unless somebody waits or much has been sent. If
 * no message follows, an empty one asks at the end of the interval. Confined to the stream's sender.
 */
final class AcknowledgementPolicy {
    static final long INTERVAL_NS = 100_000_000;

    /** A message asks after this many full ones, so that full syncs need not pause for an answer. */
    private static final int FULL_MESSAGES = 2;
    /** With a long backlog, a message asks only after the backlog divided by this number. */
    private static final int PARTS_OF_BACKLOG = 2;
    /** It asks earlier if the stream's limit is low, because bytes without an answer count towards that limit. */
    private static final int PARTS_OF_LIMIT = 4;

    private final long usualBytes;
    private final long maxBytes;
    private long asked; // the offset after the last message that has asked
    private long askedAtNs;

    /**
     * Begins so that the first message asks.
     *
     * @param messageBytes the number of the stream's bytes in a full message
     * @param limitBytes the stream pauses or breaks if more bytes are not acknowledged
     */
    AcknowledgementPolicy(int messageBytes, long limitBytes, long nowNs) {
        this.usualBytes = FULL_MESSAGES * (long) messageBytes;
        this.maxBytes = limitBytes / PARTS_OF_LIMIT;
        this.askedAtNs = nowNs - INTERVAL_NS;
    }

    /**
     * Decides whether the next message asks, and remembers a yes. After a yes, the message must be sent even if empty.
     *
     * @param end the stream's offset after the message
     * @param needed a client or a full sync needs the acknowledgement up to this offset
     * @param backlog the bytes that the peer has not acknowledged, whether they were sent or not
     */
    boolean asks(long end, long needed, long backlog, long nowNs) {
        long bytes = Math.min(maxBytes, Math.max(usualBytes, backlog / PARTS_OF_BACKLOG));
        if (end == asked || needed <= asked && end - asked < bytes && nowNs - askedAtNs < INTERVAL_NS) {
            return false;
        }
        asked = end;
        askedAtNs = nowNs;
        return true;
    }

    /** Whether a message has asked for the acknowledgement of this offset. */
    boolean hasAskedFor(long offset) {
        return offset <= asked;
    }

    /** The time until an empty message at the offset {@code end} asks; {@link Long#MAX_VALUE} for never. */
    long dueInNs(long end, long nowNs) {
        return end == asked ? Long.MAX_VALUE : INTERVAL_NS - (nowNs - askedAtNs);
    }
}
