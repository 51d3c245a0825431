package dev.rondo.membership.bus;

import dev.rondo.membership.bus.Handshake.Refusal;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Collection;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.blocks.cs.NioServer;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Failure detection by sockets, over links that can be broken on purpose. Over a broken link, no new connection can be
 * made in either direction, because a connection needs both. Existing connections stay, as in a network that loses
 * packets. Missing heartbeats reveal such a peer. Public because JGroups creates it by reflection; not for other use.
 */
public final class SealedDetection extends FD_SOCK2 {

    private static final Logger LOG = LoggerFactory.getLogger(SealedDetection.class);

    /** Receives what the members report about closed sockets. */
    interface Listener {

        /**
         * Called when the sockets of a member are closed. The bus then checks whether the member is gone. The call is
         * repeated until it knows.
         */
        void closed(Address member);

        /** Called when a member with closed sockets has answered. */
        void answered(Address member);
    }

    private volatile @Nullable Listener listener;
    private volatile boolean isLeaving;
    private @Nullable BusKey key;

    /** Called by JGroups. */
    public SealedDetection() {
        setId(ClassConfigurator.getProtocolId(FD_SOCK2.class));
    }

    void listener(Listener told) {
        listener = told;
    }

    /**
     * Suspects nobody until the next start. The other nodes close their sockets to a node that leaves. It would suspect
     * them, and could exclude them just after it has joined again.
     */
    void beginLeaving() {
        isLeaving = true;
    }

    @Override
    public void start() throws Exception {
        members.clear(); // JGroups keeps those from before the node has left
        isLeaving = false;
        super.start();
    }

    /** Sets the key that the nodes of the cluster share. */
    void key(BusKey shared) {
        key = shared.ofPort("failure detection"); // otherwise greetings of the bus would be valid here
    }

    /**
     * Creates a server with the same kind of connections as the bus. So access to the port is not enough to ask
     * questions or to pass for a member.
     */
    @Override
    protected NioServer createServer(int[] ports) {
        if (key == null) {
            throw new IllegalStateException("failure detection has no key");
        }
        try {
            return new SealedServer(
                    key,
                    new NoStrangers(key.mark()),
                    getThreadFactory(),
                    getSocketFactory(),
                    timer,
                    bind_addr,
                    ports[0]);
        } catch (Exception e) {
            throw new IllegalStateException("cannot listen on port " + ports[0] + ": " + e.getMessage(), e);
        }
    }

    /** Ignores nodes of other clusters. The port of the bus handles them. */
    private record NoStrangers(ClusterMark mark) implements SealedServer.Strangers {

        @Override
        public Refusal presence() {
            return new Refusal(mark, false, new UUID(0, 0));
        }

        @Override
        public void called(IpAddress caller, ClusterMark theirs) {}

        @Override
        public void refused(IpAddress called, Refusal refusal) {}
    }

    /**
     * Believes only members of the view. A node that has just left reports the sockets that the others have closed to
     * it. This node can even get such a report from its own old address.
     */
    @Override
    protected @Nullable Object handle(FdHeader report, Address sender) {
        return members.contains(sender) ? super.handle(report, sender) : null;
    }

    @Override
    protected void suspect(@Nullable Collection<Address> suspects) {
        if (isLeaving) {
            return;
        }
        super.suspect(suspects);
        Listener told = listener;
        if (told != null && suspects != null) {
            // A late report about an old address must not count against a node that has joined again.
            suspects.stream().filter(members::contains).forEach(told::closed);
        }
    }

    @Override
    protected void unsuspect(@Nullable Address member) {
        super.unsuspect(member);
        Listener told = listener;
        if (told != null && member != null) {
            told.answered(member);
        }
    }

    @Override
    protected boolean connectTo(IpAddress address, Address node) {
        return !isBroken(address) && super.connectTo(address, node);
    }

    @Override
    public void receive(Address sender, byte[] data, int offset, int length) {
        if (isBroken(sender)) {
            return;
        }
        try {
            Message message = MessageForms.empty(new ByteArrayDataInputStream(data, offset, length));
            if (message.getHeader(getId()) == null) {
                throw new ProtocolException("a message without the header of failure detection");
            }
        } catch (IOException e) {
            LOG.debug("dropped a message of {} that failure detection does not send", sender, e);
            return;
        }
        super.receive(sender, data, offset, length);
    }

    private boolean isBroken(Address detectionAddress) {
        if (!(detectionAddress instanceof IpAddress address)
                || !(getTransport() instanceof SealedTransport transport)) {
            return false;
        }
        IpAddress bus = new IpAddress(address.getIpAddress(), address.getPort() - offset);
        return transport.brokenLinks().dropsFrom(bus) || transport.brokenLinks().dropsTo(bus);
    }
}
