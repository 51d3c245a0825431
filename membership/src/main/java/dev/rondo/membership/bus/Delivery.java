package dev.rondo.membership.bus;

import org.jgroups.Message;

/** How an application message travels. */
enum Delivery {
    /** In order, and again after a loss. The sender may have to wait for buffer space. */
    ORDERED,
    /** Like {@link #ORDERED}, but the sender writes to the socket itself. For messages that are batches already. */
    STREAMED,
    /** At most once, in any order. The sender never waits: it may be the thread that has to free buffer space. */
    UNORDERED,
    /**
     * Like {@link #UNORDERED}, without the two changes of threads, which cost more than a small message itself. The
     * sender writes to the socket, and the thread that reads all sockets calls the listener.
     */
    EXPRESS;

    /** No protocol of the bus uses this flag. */
    private static final Message.Flag DIRECT_FLAG = Message.Flag.NO_RELAY;

    void mark(Message message) {
        if (this == UNORDERED || this == EXPRESS) {
            message.setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY);
        }
        if (this == STREAMED || this == EXPRESS) {
            message.setFlag(DIRECT_FLAG);
        }
    }

    /** Whether the sender writes the message to the socket itself. */
    static boolean skipsQueue(Message message) {
        return message.isFlagSet(DIRECT_FLAG) && message.getDest() != null;
    }

    static boolean isExpress(Message message) {
        return skipsQueue(message) && message.isFlagSet(Message.Flag.NO_RELIABILITY);
    }
}
