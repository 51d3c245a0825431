package dev.rondo.membership.bus;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.data.DataLinks;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.TP;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the JGroups channel for {@link Cluster}: reports the view, and exchanges bytes with nodes by their
 * {@link Identity}. Any thread. Callbacks run on threads of the bus and must return soon. Only
 * {@link Listener#application} may block, which holds up the sender of the message.
 */
final class Bus implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Bus.class);

    /** Maximum number of remembered addresses of nodes outside the view. */
    private static final int MAX_OUTSIDERS = 256;

    /** Receives the events of the bus. */
    interface Listener {

        /** Called when the view changes. The first member leads. */
        void view(ViewOfBus view);

        /** Called when a message of any kind but APPLICATION and CONDITION arrives. */
        void mail(Identity from, MailKind kind, byte[] buffer, int offset, int length) throws IOException;

        /** Called when the sockets of a member have closed, or when such a member has {@code answered} after all. */
        void socketsClosed(Identity member, boolean answered);

        /** Called when an application message arrives. */
        void application(Identity from, byte[] buffer, int offset, int length);
    }

    /**
     * The nodes that can be reached.
     *
     * @param id grows with every view
     * @param members in the order in which they joined, but stuck ones last; the first one leads
     * @param withdrawn nodes that are alive, but do not count as members while they are stuck
     * @param awaited number of nodes that are known to be starting and have not joined yet
     */
    record ViewOfBus(long id, List<Identity> members, Set<NodeId> withdrawn, int awaited) {}

    /** The view of JGroups, which also has the nodes that have withdrawn. */
    private record ChannelView(long id, Map<Identity, Address> addresses, int awaited) {}

    private static final class Link {
        final long createTimeMs;
        final LongAdder sentMessages = new LongAdder();
        final LongAdder sentBytes = new LongAdder();
        final LongAdder receivedMessages = new LongAdder();
        final LongAdder receivedBytes = new LongAdder();

        Link(long createTimeMs) {
            this.createTimeMs = createTimeMs;
        }
    }

    private final Identity self;
    private final String clusterName; // the channel forgets it when it cannot connect
    private final JChannel channel;
    private final SeedDiscovery discovery;
    private final SealedDetection detection;
    private final BrokenLinks brokenLinks;
    private final DataLinks dataLinks;
    private final Courier courier;
    private final Listener listener;
    private final NodeConditions conditions; // guarded by itself
    private ChannelView channelView = new ChannelView(0, Map.of(), 0); // guarded by conditions
    private final Map<Identity, Link> links = new ConcurrentHashMap<>();
    private volatile Map<Identity, Address> addresses = Map.of();
    /** The reverse of {@link #addresses}. Looking a sender up is cheaper than decoding its address. */
    private volatile Map<Address, Identity> identities = Map.of();
    /** The last incarnation of each node that was in the view or has sent a message. */
    private final Map<NodeId, Identity> lastLives = new ConcurrentHashMap<>();
    /** Nodes outside the view that were in it before, or have sent a message. */
    private final Map<Identity, Address> outsiders = new ConcurrentHashMap<>();
    /**
     * The incarnation of each node that gets messages: the one in the slot table, otherwise the last one in the view.
     */
    private volatile Map<NodeId, Identity> incarnations = Map.of();

    private List<Identity> members = List.of();
    private Set<Identity> accepted = Set.of();

    /**
     * Opens the bus and joins the other nodes, or founds a cluster if none answers.
     *
     * @throws IOException if this fails; its message is one plain sentence
     */
    Bus(BusConfig config, Identity self, Listener listener) throws IOException {
        this.self = self;
        this.clusterName = config.clusterName();
        this.listener = listener;
        this.conditions = new NodeConditions(self);
        try {
            channel = BusStack.open(config);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("the cluster bus cannot be set up: " + e.getMessage(), e);
        }
        SealedTransport transport = (SealedTransport) channel.getProtocolStack().getTransport();
        brokenLinks = transport.brokenLinks();
        dataLinks = new DataLinks(self, node -> transport.dataConnectionTo(addresses.get(node)), this::receiveData);
        transport.passDataConnectionsTo(dataLinks);
        courier = new Courier(channel::send, "rondo-bus-" + config.busPort());
        channel.setName(self.id().hex());
        channel.addAddressGenerator(() -> BusAddress.create(self));
        channel.setReceiver(new Inlet());
        discovery = channel.getProtocolStack().findProtocol(SeedDiscovery.class);
        detection = channel.getProtocolStack().findProtocol(SealedDetection.class);
        detection.listener(new ClosedSockets());
        try {
            channel.connect(clusterName);
        } catch (SeedDiscovery.StrangersException e) {
            close();
            throw new IOException(e.getMessage(), e);
        } catch (Exception e) {
            close();
            throw new IOException("the cluster bus cannot start: " + rootMessage(e), e);
        }
    }

    private static String rootMessage(Throwable e) {
        Throwable root = e;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    private final class Inlet implements Receiver {

        @Override
        public void viewAccepted(View view) {
            Map<Identity, Address> inView = new LinkedHashMap<>();
            for (Address address : view.getMembers()) {
                Identity identity = BusAddress.identity(address);
                if (identity != null) {
                    inView.put(identity, address);
                }
            }
            int awaited = discovery.awaited(view);
            synchronized (conditions) {
                channelView = new ChannelView(view.getViewId().getId(), inView, awaited);
                conditions.viewChanged(List.copyOf(inView.keySet()));
                installView();
            }
        }

        @Override
        public void receive(Message message) {
            Identity member = message.getSrc() == null ? null : identities.get(message.getSrc());
            Identity from = member == null ? BusAddress.identity(message.getSrc()) : member;
            if (from == null || !message.hasArray() || message.getLength() == 0) {
                LOG.warn("ignored a bus message of an unknown form from {}", message.getSrc());
                return;
            }
            // A node that joins anew has another address.
            if (!countReceived(from, message.getLength()) && !message.getSrc().equals(outsiders.get(from))) {
                rememberOutsider(from, message.getSrc());
            }
            byte[] buffer = message.getArray();
            int offset = message.getOffset();
            MailKind kind = MailKind.of(buffer[offset]);
            if (kind == MailKind.APPLICATION) {
                listener.application(from, buffer, offset + 1, message.getLength() - 1);
                if (message instanceof BorrowingMessage borrowing) {
                    borrowing.consumed();
                }
                return;
            }
            try {
                if (kind == null) {
                    throw new IOException("unknown kind " + buffer[offset]);
                }
                if (kind == MailKind.CONDITION) {
                    heard(from, Mail.readCondition(buffer, offset + 1, message.getLength() - 1));
                } else {
                    listener.mail(from, kind, buffer, offset + 1, message.getLength() - 1);
                }
            } catch (IOException e) {
                LOG.warn("ignored a damaged {} message from node {}: {}", kind, from.id(), e.getMessage());
            }
        }
    }

    /** Called under the lock of {@link #conditions}. From here on, a withdrawn node is like any other outsider. */
    private void installView() {
        List<Identity> inView = conditions.members();
        Map<Identity, Address> newAddresses = new HashMap<>(channelView.addresses);
        newAddresses.keySet().retainAll(inView);
        Map<Address, Identity> newIdentities = new HashMap<>();
        for (Identity identity : inView) {
            newIdentities.put(newAddresses.get(identity), identity);
            lastLives.put(identity.id(), identity);
            links.computeIfAbsent(identity, key -> new Link(System.currentTimeMillis()));
        }
        addresses.forEach(this::rememberOutsider);
        addresses = newAddresses;
        identities = newIdentities;
        dataLinks.viewChanged(newAddresses.keySet());
        outsiders.keySet().removeAll(newAddresses.keySet());
        chooseLives(inView, null);
        links.keySet().retainAll(newAddresses.keySet());
        listener.view(
                new ViewOfBus(channelView.id, inView, conditions.others(NodeCondition.WITHDRAWN), channelView.awaited));
    }

    private void heard(Identity from, Mail.Condition notice) {
        synchronized (conditions) {
            if (conditions.heard(from, notice)) {
                installView();
            }
        }
    }

    /** See {@link Cluster#announce}. */
    void announce(NodeCondition condition) {
        synchronized (conditions) {
            Mail.Condition last = conditions.of(self);
            if (condition != last.condition()) {
                heard(self, new Mail.Condition(last.number() + 1, condition));
            } else if (last.number() == 0) {
                return; // this node has never stalled
            }
            byte[] notice = Mail.condition(conditions.of(self));
            channelView.addresses.forEach((node, address) -> {
                if (!node.equals(self)) {
                    courier.post(address, MailKind.CONDITION, notice);
                }
            });
        }
    }

    Set<NodeId> workingPeers() {
        synchronized (conditions) {
            return conditions.others(NodeCondition.WORKING);
        }
    }

    private void receiveData(Identity from, byte[] buffer, int offset, int length) {
        countReceived(from, length);
        listener.application(from, buffer, offset, length);
    }

    /** Returns false if the sender is not in the view. */
    private boolean countReceived(Identity from, int length) {
        Link link = links.get(from);
        if (link != null) {
            link.receivedMessages.increment();
            link.receivedBytes.add(length);
        }
        return link != null;
    }

    private final class ClosedSockets implements SealedDetection.Listener {

        @Override
        public void closed(Address member) {
            tell(member, false);
        }

        @Override
        public void answered(Address member) {
            tell(member, true);
        }

        private void tell(Address member, boolean answered) {
            Identity identity = BusAddress.identity(member);
            if (identity != null) {
                listener.socketsClosed(identity, answered);
            }
        }
    }

    private void rememberOutsider(Identity identity, Address address) {
        if (outsiders.size() >= MAX_OUTSIDERS) {
            outsiders.clear();
        }
        outsiders.put(identity, address);
        lastLives.put(identity.id(), identity);
    }

    /** Sets the incarnations that the slot table contains. */
    void accept(Set<Identity> identities) {
        chooseLives(null, identities);
    }

    private synchronized void chooseLives(@Nullable List<Identity> inView, @Nullable Set<Identity> inTable) {
        members = inView == null ? members : inView;
        accepted = inTable == null ? accepted : inTable;
        Map<NodeId, Identity> chosen = new HashMap<>();
        for (Identity identity : members) {
            Identity other = chosen.get(identity.id());
            if (other == null || !accepted.contains(other)) {
                chosen.put(identity.id(), identity);
            }
        }
        incarnations = chosen;
    }

    /** The incarnation of a node that gets messages; null if the node is not in the view. */
    @Nullable Identity life(NodeId node) {
        return incarnations.get(node);
    }

    /** See {@link Cluster#busAddress}. */
    @Nullable InetSocketAddress socketAddress(NodeId node) {
        Identity identity = incarnations.get(node);
        Address address = identity == null ? null : addresses.get(identity);
        TP transport = channel.getProtocolStack().getTransport();
        return address != null && transport.getPhysicalAddressFromCache(address) instanceof IpAddress ip
                ? new InetSocketAddress(ip.getIpAddress(), ip.getPort())
                : null;
    }

    /** Sends one of the cluster's own messages without waiting. Only some kinds go to nodes outside the view. */
    void post(Identity to, MailKind kind, byte[] body) {
        Address address = addresses.get(to);
        if (address == null && kind.isForOutsiders()) {
            address = outsiders.get(to);
        }
        if (address != null) {
            count(to, body.length);
            courier.post(address, kind, body);
        }
    }

    /** Sends an application message over the data connection to a member; see {@link DataLinks#send}. */
    boolean sendData(NodeId to, byte[] buffer, int offset, int length) {
        Identity identity = incarnations.get(to);
        if (identity == null || !dataLinks.send(identity, buffer, offset, length)) {
            return false;
        }
        count(identity, length);
        return true;
    }

    /** Sends an application message back on the member's data connection if possible, and otherwise unordered. */
    boolean answer(NodeId to, byte[] buffer, int offset, int length) {
        Identity identity = incarnations.get(to);
        if (identity == null || !dataLinks.answer(identity, buffer, offset, length)) {
            return send(to, Delivery.UNORDERED, ByteBuffer.wrap(buffer, offset, length));
        }
        count(identity, length);
        return true;
    }

    /** Sends an application message; returns false if the node is not in the view or the bus is closed. */
    boolean send(NodeId to, Delivery delivery, ByteBuffer... parts) {
        Identity identity = incarnations.get(to);
        Address address = identity == null ? null : addresses.get(identity);
        return identity != null && address != null && send(identity, address, delivery, parts);
    }

    /** As {@link #send}, but also to a node outside the view, if its address is known from before. */
    boolean sendAnywhere(NodeId to, Delivery delivery, ByteBuffer... parts) {
        if (send(to, delivery, parts)) {
            return true;
        }
        Identity identity = lastLives.get(to);
        Address address = identity == null ? null : outsiders.get(identity);
        return identity != null && address != null && send(identity, address, delivery, parts);
    }

    private boolean send(Identity identity, Address address, Delivery delivery, ByteBuffer[] parts) {
        int length = 0;
        for (ByteBuffer part : parts) {
            length += part.remaining();
        }
        byte[] bytes = new byte[1 + length];
        bytes[0] = MailKind.APPLICATION.code();
        int at = 1;
        for (ByteBuffer part : parts) {
            part.get(part.position(), bytes, at, part.remaining());
            at += part.remaining();
        }
        Message message = new BytesMessage(address, bytes);
        delivery.mark(message);
        try {
            channel.send(message);
        } catch (Exception e) {
            LOG.debug("could not send {} bytes to node {}", length, identity.id(), e);
            return false;
        }
        count(identity, length);
        return true;
    }

    private void count(Identity to, int length) {
        Link link = links.get(to);
        if (link != null) {
            link.sentMessages.increment();
            link.sentBytes.add(length);
        }
    }

    /** Number of nodes in the view, including this one. */
    int size() {
        return addresses.size();
    }

    long refusedCalls() {
        return discovery.refusedCalls();
    }

    long brokenDataConnections() {
        return dataLinks.brokenConnections();
    }

    Map<NodeId, LinkStats> links() {
        Map<NodeId, LinkStats> stats = new HashMap<>();
        links.forEach((identity, link) -> {
            if (!identity.id().equals(self.id())) {
                stats.put(
                        identity.id(),
                        new LinkStats(
                                link.createTimeMs,
                                link.sentMessages.sum(),
                                link.sentBytes.sum(),
                                link.receivedMessages.sum(),
                                link.receivedBytes.sum()));
            }
        });
        return stats;
    }

    /** Describes the state of the protocols. */
    String state() {
        return BusState.of(channel);
    }

    /**
     * Leaves the other nodes and joins them again under a new address. This discards all connection state of the bus.
     * Takes seconds; must not run on the membership thread.
     *
     * @throws IOException if this fails
     */
    void rejoin() throws IOException {
        try {
            detection.beginLeaving();
            channel.disconnect();
            channel.connect(clusterName);
        } catch (Exception e) {
            throw new IOException("the cluster bus cannot be joined anew: " + rootMessage(e), e);
        }
    }

    /** The bus address of a member, for tests; null if the member is not in the view. */
    @Nullable Address address(Identity member) {
        return addresses.get(member);
    }

    /** Stops the bus from merging separate views, for tests. */
    void stopMerging() {
        channel.getProtocolStack().removeProtocol(MERGE3.class);
    }

    /** Number of destinations that have a queue and a thread in the transport. */
    int destinations() {
        TP transport = channel.getProtocolStack().getTransport();
        return transport.getBundler() instanceof MemberBundler bundler ? bundler.destinations() : 0;
    }

    /** The links that are broken on purpose. */
    BrokenLinks brokenLinks() {
        return brokenLinks;
    }

    /** Closes all sockets at once without notifying the other nodes, as a crash of the process would. */
    void crash() {
        courier.close();
        dataLinks.viewChanged(Set.of());
        channel.setReceiver(null);
        ProtocolStack stack = channel.getProtocolStack();
        stack.getTransport().stop();
        detection.stop();
        stack.stopStack(clusterName); // frees threads; no message gets out any more
        stack.destroy();
        dataLinks.close();
    }

    @Override
    public void close() {
        courier.close();
        channel.close();
        dataLinks.close();
    }
}
