package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.GroupChannel.Peer;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the {@link GroupChannel} for {@link Cluster}: reports the view, and exchanges messages with nodes by their
 * {@link Identity}. Any thread. Callbacks run on threads of the bus and must return soon.
 */
final class Bus implements AutoCloseable {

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
            Map<Identity, ClusterVersion> supported) {

        /** Before the node has joined. */
        static final ViewOfBus NONE = new ViewOfBus(0, List.of(), Set.of(), 0, Map.of());
    }

    /** The view of JGroups, which also has the nodes that have withdrawn. */
    private record ChannelView(long id, Map<Identity, Peer> addresses, int awaited) {}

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

    private final NodeRuntime runtime;
    private final Identity self;
    private final GroupChannel channel;
    private final Listener listener;
    private final NodeConditions conditions; // guarded by itself
    private ChannelView channelView = new ChannelView(0, Map.of(), 0); // guarded by conditions
    private final Map<Identity, Link> links = new ConcurrentHashMap<>();
    private volatile Map<Identity, Peer> addresses = Map.of();

    /** Nodes outside the view that were in it before, or have sent a message. */
    private final Map<Identity, Peer> outsiders = new ConcurrentHashMap<>();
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
    Bus(NodeRuntime runtime, GroupChannel.Factory channels, BusConfig config, Identity self, Listener listener)
            throws IOException {
        this.runtime = runtime;
        this.self = self;
        this.listener = listener;
        this.conditions = new NodeConditions(self);
        this.channel = channels.open(config, self, new Inlet());
        channel.connect();
    }

    /** The channel below, for all that needs no identities. */
    GroupChannel channel() {
        return channel;
    }

    private final class Inlet implements GroupChannel.Receiver {
        @Override
        public void viewChanged(long id, List<Peer> peers, int awaited) {
            Map<Identity, Peer> inView = new LinkedHashMap<>();
            peers.forEach(peer -> inView.put(peer.identity(), peer));
            synchronized (conditions) {
                channelView = new ChannelView(id, inView, awaited);
                conditions.viewChanged(List.copyOf(inView.keySet()));
                installView();
            }
        }

        @Override
        public void received(Peer peer, ControlMessage message) throws IOException {
            Identity from = peer.identity();
            // A node that joins anew has another address.
            if (!countReceived(from, message.getSerializedSize()) && !peer.equals(outsiders.get(from))) {
                rememberOutsider(from, peer);
            }
            if (message.hasConditionNotice()) {
                heard(from, ControlCodec.readCondition(message.getConditionNotice()));
            } else {
                listener.received(from, message);
            }
        }

        @Override
        public void socketsClosed(Identity member, boolean answered) {
            listener.socketsClosed(member, answered);
        }
    }

    /** Called under the lock of {@link #conditions}. From here on, a withdrawn node is like any other outsider. */
    private void installView() {
        List<Identity> inView = conditions.members();
        Map<Identity, Peer> newAddresses = new HashMap<>(channelView.addresses);
        newAddresses.keySet().retainAll(inView);

        for (Identity identity : inView) {

            links.computeIfAbsent(identity, key -> new Link(runtime.wallMs()));
        }
        addresses.forEach(this::rememberOutsider);
        addresses = newAddresses;

        outsiders.keySet().removeAll(newAddresses.keySet());
        chooseLives(inView, null);
        links.keySet().retainAll(newAddresses.keySet());
        Map<Identity, ClusterVersion> supported = new HashMap<>();
        newAddresses.forEach((identity, address) -> supported.put(identity, address.supportedVersion()));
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
                    send(address, notice);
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

    private void rememberOutsider(Identity identity, Peer address) {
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
    @Nullable Identity identityOf(NodeId node) {
        return incarnations.get(node);
    }

    /** See {@link Cluster#supportedVersion}. */
    @Nullable ClusterVersion supportedVersion(NodeId node) {
        Identity identity = incarnations.get(node);
        Peer address = identity == null ? null : address(identity);
        return address == null ? null : address.supportedVersion();
    }

    /** See {@link Cluster#busAddress}. */
    @Nullable InetSocketAddress socketAddress(NodeId node) {
        Identity identity = incarnations.get(node);
        Peer address = identity == null ? null : address(identity);
        return address == null ? null : channel.socketAddress(address);
    }

    /** The address of a member; null if it is not in the view. */
    @Nullable Peer address(Identity member) {
        return addresses.get(member);
    }

    /** Sends a message without waiting. Only some kinds go to nodes outside the view. */
    void post(Identity to, ControlMessage message) {
        Peer address = addresses.get(to);
        if (address == null && ControlCodec.isForOutsiders(message)) {
            address = outsiders.get(to);
        }
        if (address != null) {
            count(to, message.getSerializedSize());
            send(address, message);
        }
    }

    private void send(Peer to, ControlMessage message) {
        channel.post(to, message, !ControlCodec.isForOutsiders(message));
    }

    private void count(Identity to, int length) {
        Link link = links.get(to);
        if (link != null) {
            link.sentMessages.increment();
            link.sentBytes.add(length);
        }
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

    @Override
    public void close() {
        channel.close();
    }
}
