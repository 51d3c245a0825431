package dev.rondo.membership.bus;

import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.protocols.TCP;
import org.jgroups.stack.IpAddress;

/**
 * The {@code TCP} of JGroups with two additions:
 *
 * <ul>
 *   <li>It drops the packets of {@linkplain BrokenLinks links that are broken on purpose} ({@code OneWayLinksTest}).
 *   <li>It suspects a member that closes its connection without a goodbye, and tells the bus at once
 *       ({@code ClusterTest.aKilledNodeIsSuspectedBeforeItIsKnownToBeGone}). The option {@code enable_suspect_events}
 *       does not tell, and also suspects a healthy peer when this node replaces a connection.
 * </ul>
 *
 * <p>Public because JGroups creates it by reflection; not for other use.
 */
public final class BusTcp extends TCP {

    interface SuspicionListener {

        /** Called when the socket of a member has closed, or when such a member has {@code answered} after all. */
        void socketClosed(Address member, boolean answered);
    }

    private final BrokenLinks broken = new BrokenLinks();
    private volatile SuspicionListener listener = (member, answered) -> {};

    /** Called by JGroups. */
    public BusTcp() {
        setThreadFactory(new RestartingThreads());
    }

    BrokenLinks brokenLinks() {
        return broken;
    }

    void listener(SuspicionListener value) {
        listener = value;
    }

    /** Has the member at this address verified. */
    void suspect(IpAddress peer) {
        View present = view;
        if (!connected || present == null) {
            return;
        }
        for (Address member : present) {
            if (!member.equals(local_addr) && peer.equals(getPhysicalAddressFromCache(member))) {
                listener.socketClosed(member, false);
                srv.closeConnection(peer, false); // the question to the member needs a new connection
                up_prot.up(new Event(Event.SUSPECT, List.of(member)));
            }
        }
    }

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.UNSUSPECT) {
            listener.socketClosed(event.getArg(), true);
        }
        return super.down(event);
    }

    @Override
    public void send(Address receiver, byte[] data, int offset, int length) throws Exception {
        if (!broken.dropsTo(receiver)) {
            super.send(receiver, data, offset, length);
        }
    }

    @Override
    public void receive(Address sender, DataInput in, int length) throws IOException {
        byte[] packet = new byte[length]; // JGroups has checked max_length
        in.readFully(packet);
        if (!broken.dropsFrom(sender)) {
            receive(sender, packet, 0, length);
        }
    }
}
