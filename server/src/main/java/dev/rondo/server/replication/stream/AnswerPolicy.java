package dev.rondo.server.replication.stream;

/**
 * Decides which messages of a stream ask for an acknowledgement. An acknowledgement wakes four threads, which costs
 * more than a small message. So a busy stream asks only every few messages, unless somebody waits. It always asks for
 * the first and the last message between two pauses. Confined to the stream's sender.
 */
final class AnswerPolicy {
    /** Maximum number of messages in a row that don't ask. */
    private static final int MAX_UNANSWERED = 7;

    private final int maxBytes;
    private boolean isPaused = true;
    private int unanswered;
    private long asked; // the offset after the last message that has asked

    /** {@code maxBytes} is the number of bytes after which a message asks in any case. */
    AnswerPolicy(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Whether the next message asks.
     *
     * @param end the stream's offset after the message
     * @param needed a client or a copy needs the acknowledgement up to this offset
     */
    boolean asksWith(long end, long needed) {
        boolean asks = isPaused || needed > asked || unanswered == MAX_UNANSWERED || end - asked >= maxBytes;
        isPaused = false;
        unanswered = asks ? 0 : unanswered + 1;
        asked = asks ? end : asked;
        return asks;
    }

    /** Called when nothing can be sent after the offset {@code end}. Returns whether an empty message must ask. */
    boolean asksAtPause(long end) {
        boolean asks = unanswered > 0;
        isPaused = true;
        unanswered = 0;
        asked = end;
        return asks;
    }
}
