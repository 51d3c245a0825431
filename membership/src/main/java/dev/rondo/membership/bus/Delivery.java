package dev.rondo.membership.bus;

import org.jgroups.Message;

/** How an application message travels. */
enum Delivery {
    /** In order, and again after a loss. The sender may have to wait for buffer space. */
    ORDERED,
    /** At most once, in any order. The sender never waits: it may be the thread that has to free buffer space. */
    UNORDERED,
    /**
     * Like {@link #UNORDERED}, without the two changes of threads, which cost more than a small message itself. The
     * sender writes to the socket, and the thread that reads all sockets calls the listener.
     */
    EXPRESS;

    /** No protocol of the bus uses this flag. */
    private static final Message.Flag EXPRESS_FLAG = Message.Flag.NO_RELAY;

    void mark(Message message) {
        if (this != ORDERED) {
            message.setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY);
        }
        if (this == EXPRESS) {
            message.setFlag(EXPRESS_FLAG);
        }
    }

    static boolean isExpress(Message message) {
        return message.isFlagSet(EXPRESS_FLAG)
                && message.isFlagSet(Message.Flag.NO_RELIABILITY)
                && message.getDest() != null;
    }
}
