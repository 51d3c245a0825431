package dev.rondo.membership.bus.protocol;

import org.jgroups.Message;

/**
 * The bus's own flags of messages. JGroups has no flags for applications, so these borrow the flags of protocols that
 * are not in the stack. They all stand here, so that no flag gets two meanings.
 */
public final class BusFlags {
    /** The sender writes the message to the socket itself. */
    public static final Message.Flag DIRECT = Message.Flag.NO_RELAY;

    /** The receiver is not in the sender's view; see {@link HeartbeatDetection}. */
    static final Message.Flag TO_OUTSIDER = Message.Flag.RSVP_NB;

    private BusFlags() {}
}
