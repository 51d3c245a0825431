package dev.rondo.membership.group;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jgroups.Address;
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
 * Adapts the JGroups channel for {@link Cluster}: reports the view, and exchanges messages with nodes by their
 * {@link Identity}. Any thread. Callbacks run on threads of the bus and must return soon.
 */
final class Bus implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Bus.class);

    /** Maximum number of remembered addresses of nodes outside the view. */
    private static final int MAX_OUTSIDERS = 256;

    /** Receives the events of the bus. */
    interface Listener {

        /** Called when the view changes. The first member leads. */
        void view(ViewOfBus view);

        /** Called when a message arrives. Throws if it is damaged. */
        void received(Identity from, ControlMessage message) throws IOException;

        /** Called when the sockets of a member have closed, or when such a member has {@code answered} after all. */
        void socketsClosed(Identity member, boolean answered);
    }

    /**
     * The nodes that can be reached.
     *
     * @param id grows with every view
     * @param members in the order in which they joined, but stuck ones last; the first one leads
     * @param withdrawn nodes that are alive, but do not count as members while they are stuck
     * @param awaited number of nodes that are known to be starting and have not joined yet
     * @param supported the newest version that each member supports
     */
    record ViewOfBus(
            long id,
            List<Identity> members,
            Set<NodeId> withdrawn,
            int awaited,
            Map<Identity, ClusterVersion> supported) {}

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
    private final BusSocketFactory sockets;
    private final BrokenLinks brokenLinks;
    private final ControlSender controlSender;
    private final RateLimitedWarning damaged = new RateLimitedWarning(LOG, "ignored damaged bus messages");
    private final Listener listener;
    private final NodeConditions conditions; // guarded by itself
    private ChannelView channelView = new ChannelView(0, Map.of(), 0); // guarded by conditions
    private final Map<Identity, Link> links = new ConcurrentHashMap<>();
    private volatile Map<Identity, Address> addresses = Map.of();
    /** The reverse of {@link #addresses}. Looking a sender up is cheaper than decoding its address. */
    private volatile Map<Address, Identity> identities = Map.of();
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
        this.clusterName = config.security().clusterName();
        this.listener = listener;
        this.conditions = new NodeConditions(self);
        try {
            channel = BusStack.open(config);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("the cluster bus cannot be set up: " + e.getMessage(), e);
        }
        BusTcp transport = (BusTcp) channel.getProtocolStack().getTransport();
        brokenLinks = transport.brokenLinks();
        controlSender = new ControlSender(channel::send, "rondo-bus-" + config.busPort());
        channel.setName(self.id().hex());
        channel.addAddressGenerator(
                () -> BusAddress.create(self, config.security().versions().newest()));
        channel.setReceiver(new Inlet());
        discovery = channel.getProtocolStack().findProtocol(SeedDiscovery.class);
        sockets = new BusSocketFactory(config, discovery, transport::suspect);
        transport.setSocketFactory(sockets);
        transport.listener(this::socketClosed);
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
                damaged.happened("one of an unknown form from " + message.getSrc());
                return;
            }
            // A node that joins anew has another address.
            if (!countReceived(from, message.getLength()) && !message.getSrc().equals(outsiders.get(from))) {
                rememberOutsider(from, message.getSrc());
            }
            try {
                ControlMessage control =
                        ControlMessage.parser().parseFrom(message.getArray(), message.getOffset(), message.getLength());
                if (control.hasConditionNotice()) {
                    heard(from, ControlCodec.readCondition(control.getConditionNotice()));
                } else {
                    listener.received(from, control);
                }
            } catch (IOException e) {
                damaged.happened("one from node " + from.id() + ", " + e.getMessage());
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
            links.computeIfAbsent(identity, key -> new Link(System.currentTimeMillis()));
        }
        addresses.forEach(this::rememberOutsider);
        addresses = newAddresses;
        identities = newIdentities;
        outsiders.keySet().removeAll(newAddresses.keySet());
        chooseLives(inView, null);
        links.keySet().retainAll(newAddresses.keySet());
        Map<Identity, ClusterVersion> supported = new HashMap<>();
        newAddresses.forEach((identity, address) -> supported.put(identity, BusAddress.supportedVersion(address)));
        listener.view(new ViewOfBus(
                channelView.id, inView, conditions.others(NodeCondition.WITHDRAWN), channelView.awaited, supported));
    }

    private void heard(Identity from, ControlCodec.Condition notice) {
        synchronized (conditions) {
            if (conditions.heard(from, notice)) {
                installView();
            }
        }
    }

    /** See {@link Cluster#announce}. */
    void announce(NodeCondition condition) {
        synchronized (conditions) {
            ControlCodec.Condition last = conditions.of(self);
            if (condition != last.condition()) {
                heard(self, new ControlCodec.Condition(last.number() + 1, condition));
            } else if (last.number() == 0) {
                return; // this node has never stalled
            }
            ControlMessage notice = ControlCodec.condition(conditions.of(self));
            channelView.addresses.forEach((node, address) -> {
                if (!node.equals(self)) {
                    controlSender.post(address, notice);
                }
            });
        }
    }

    Set<NodeId> workingPeers() {
        synchronized (conditions) {
            return conditions.others(NodeCondition.WORKING);
        }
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

    private void socketClosed(Address member, boolean answered) {
        Identity identity = BusAddress.identity(member);
        if (identity != null) {
            listener.socketsClosed(identity, answered);
        }
    }

    private void rememberOutsider(Identity identity, Address address) {
        if (outsiders.size() >= MAX_OUTSIDERS) {
            outsiders.clear();
        }
        outsiders.put(identity, address);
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

    /** See {@link Cluster#supportedVersion}. */
    @Nullable ClusterVersion supportedVersion(NodeId node) {
        Identity identity = incarnations.get(node);
        Address address = identity == null ? null : addresses.get(identity);
        return address == null ? null : BusAddress.supportedVersion(address);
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

    /** Sends a message without waiting. Only some kinds go to nodes outside the view. */
    void post(Identity to, ControlMessage message) {
        Address address = addresses.get(to);
        if (address == null && ControlCodec.isForOutsiders(message)) {
            address = outsiders.get(to);
        }
        if (address != null) {
            count(to, message.getSerializedSize());
            controlSender.post(address, message);
        }
    }

    private void count(Identity to, int length) {
        Link link = links.get(to);
        if (link != null) {
            link.sentMessages.increment();
            link.sentBytes.add(length);
        }
    }

    long refusedCalls() {
        return discovery.refusedCalls() + sockets.violations();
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
        return BusDiagnostics.of(channel);
    }

    /**
     * Leaves the other nodes and joins them again under a new address. This discards all connection state of the bus.
     * Takes seconds; must not run on the membership thread.
     *
     * @throws IOException if this fails
     */
    void rejoin() throws IOException {
        try {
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

    /** Number of open connections. Each has a queue and two threads. */
    int connections() {
        return sockets.openSockets();
    }

    /** The links that are broken on purpose. */
    BrokenLinks brokenLinks() {
        return brokenLinks;
    }

    /** Closes all sockets at once without notifying the other nodes, as a crash of the process would. */
    void crash() {
        controlSender.close();
        sockets.crash();
        channel.setReceiver(null);
        ProtocolStack stack = channel.getProtocolStack();
        stack.getTransport().stop();
        stack.stopStack(clusterName); // frees threads; no message gets out any more
        stack.destroy();
    }

    @Override
    public void close() {
        controlSender.close();
        channel.close();
    }
}
