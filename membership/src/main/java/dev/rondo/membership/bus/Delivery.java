package dev.rondo.membership.bus;

import dev.rondo.membership.bus.protocol.BusFlags;
import org.jgroups.Message;

/** How a message travels through JGroups. */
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

    void mark(Message message) {
        if (this == UNORDERED || this == EXPRESS) {
            message.setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY);
        }
        if (this == EXPRESS) {
            message.setFlag(BusFlags.DIRECT);
        }
    }

    static boolean isExpress(Message message) {
        return message.isFlagSet(BusFlags.DIRECT)
                && message.isFlagSet(Message.Flag.NO_RELIABILITY)
                && message.getDest() != null;
    }
}
