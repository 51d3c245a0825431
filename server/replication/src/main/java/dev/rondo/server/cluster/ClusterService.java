package dev.rondo.server.cluster;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.Cluster;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.bus.GroupChannel;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node as a member of its cluster, in any form: its bus, its transport, and the slot table that it shows. A
 * {@link SlotAuthority} makes that table from the coordinator's. Thread-safe.
 */
public final class ClusterService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterService.class);
    private static final long RETRY_MS = 500;

    private final NodeRuntime runtime;
    private final GroupChannel.Factory groups;
    private final Member self;
    private final ClusterUpgrade upgrade;
    private final CompletableFuture<Cluster> cluster = new CompletableFuture<>();
    private final Transport transport;
    private final DirectMessages directMessages;
    private final StreamLinks streams;
    private final JoinOutcome acceptance;
    private final Watchdog watchdog;
    private final StuckNodePolicy withdrawal = new StuckNodePolicy();
    private final ClusterTasks tasks;
    private final List<MembershipListener> listeners = new CopyOnWriteArrayList<>();
    private volatile SlotTable table = SlotTable.NONE;
    private volatile List<Member> reachable;
    private volatile @Nullable SlotAuthority authority; // null only while the node is assembled
    private volatile Consumer<ClusterSettings> settings = values -> {};

    /**
     * Prepares this node. {@link #connect} connects it to the network.
     *
     * @param refusal called if the cluster refuses this node while it runs
     */
    public ClusterService(
            Sockets sockets,
            GroupChannel.Factory groups,
            Member self,
            ClusterUpgrade.Store versionStore,
            Watchdog watchdog,
            Consumer<String> refusal) {
        this.runtime = sockets.runtime();
        this.groups = groups;
        this.tasks = new ClusterTasks(runtime);
        this.watchdog = watchdog;
        this.self = self;
        this.upgrade = new ClusterUpgrade(runtime, versionStore, task -> tasks.after(0, task));
        this.transport = new Transport(sockets, Identity.of(self), this::transportAddress);
        this.directMessages = new DirectMessages(transport);
        this.streams = new StreamLinks(transport, watchdog, node -> bus().isInView(node));
        this.acceptance = new JoinOutcome(runtime, refusal);
        this.reachable = List.of(self);
    }

    // ---- the start ----

    /** Sets who decides about the slots. Must be called once, before {@link #connect}. */
    public void governBy(SlotAuthority other) {
        authority = other;
    }

    public void addListener(MembershipListener listener) {
        listeners.add(listener);
    }

    /**
     * Sets the action that runs before this node serves its first slot. From then on, clients may be redirected here.
     */
    public void whenTakenIn(Runnable action) {
        acceptance.prepareWith(action);
    }

    /** Sets the action that gets the settings of each slot table, before the table takes effect. */
    public void whenSettingsChange(Consumer<ClusterSettings> action) {
        settings = action;
    }

    /**
     * Opens the ports for other nodes, and begins to look for them.
     *
     * @param known the table from before the start; {@link SlotTable#NONE} if there is none
     * @param seam wraps the listener for the membership's events; only tests use it
     */
    public void connect(BusConfig configured, SlotTable known, UnaryOperator<ClusterListener> seam) throws IOException {
        BusConfig config = upgrade.applyTo(configured);
        transport.listen(
                new InetSocketAddress(config.bindHost(), config.busPort() + BusConfig.TRANSPORT_PORT_OFFSET),
                config.security());
        cluster.complete(Cluster.start(runtime, groups, config, self, known, seam.apply(new MembershipEvents())));
    }

    /**
     * Returns when this node has its place in a slot table, however long this takes.
     *
     * @throws IOException with one sentence for the user if this node can't join
     */
    public void awaitPlace() throws IOException, InterruptedException {
        acceptance.await(bus());
        tasks.repeat(upgrade::catchUp, RETRY_MS);
        listeners.forEach(MembershipListener::joined);
    }

    /**
     * Adds the threads of the membership to the watchdog. Call this after {@link #connect}.
     *
     * @return the listener for the watchdog's verdicts
     */
    public Consumer<Watchdog.Verdict> watchThreads() {
        watchdog.watch("membership", bus()::execute);
        tasks.watchBy(watchdog);
        return this::announce;
    }

    /** Must need no lock of a slot and no other thread of this class, because any of them may be stuck. */
    private void announce(Watchdog.Verdict verdict) {
        boolean isStuck = verdict == Watchdog.Verdict.STUCK;
        Set<NodeId> successors = isStuck ? bus().workingPeers() : Set.of();
        bus().announce(withdrawal.next(verdict, authority().yieldTo(successors)));
    }

    // ---- members and slots ----

    /** Decides who owns each slot. */
    public SlotAuthority authority() {
        return requireNonNull(authority);
    }

    /** Sets the table that clients and commands see. Only the authority calls this. */
    public void publish(SlotTable next) {
        boolean hasOtherMembers = !next.members().equals(table.members());
        table = next;
        if (hasOtherMembers) {
            listeners.forEach(MembershipListener::membersChanged);
        }
    }

    /** The newest slot table. */
    public SlotTable table() {
        return table;
    }

    public Member self() {
        return self;
    }

    /** The members in this node's view, itself included, sorted by id. */
    public List<Member> reachable() {
        return table.members().isEmpty() ? reachable : authority().reachable(reachable);
    }

    /** Every member that this node knows of, reachable or not. */
    public Collection<Member> known() {
        return new MemberLookup(this).all().values();
    }

    /** How often this node has given up its slots because it was stuck. */
    public long withdrawals() {
        return withdrawal.count();
    }

    /** Says which formats this node may send and write. Before the join, it is the version of the data folder. */
    public ClusterVersion version() {
        return upgrade.version();
    }

    /** The version that this node has after an upgrade is finished. */
    public ClusterVersion newestVersion() {
        return upgrade.supported().newest();
    }

    /** See {@link Cluster#change}. */
    public void change(String name, ClusterSettings.Value value) {
        cluster.thenAccept(bus -> bus.change(name, value));
    }

    // ---- links ----

    /** The bus, once {@link #connect} has started it. */
    public Cluster bus() {
        return runtime.join(cluster);
    }

    /** Runs an action as soon as the bus has started, without waiting for that. */
    public void withBus(Consumer<Cluster> action) {
        cluster.thenAccept(action);
    }

    /** Carries all data between nodes, from {@link #connect} on. */
    public Transport transport() {
        return transport;
    }

    /** Messages to other nodes that do not belong to a stream. */
    public DirectMessages directMessages() {
        return directMessages;
    }

    public StreamLinks streams() {
        return streams;
    }

    /** Opens authenticated connections to the commands of a node, which can be this one. */
    public ChannelOpener linkTo(Member member) {
        return transport.opener(Identity.of(member), Purpose.GATEWAY);
    }

    /** Does not use the announced address of the node, which may work only for clients. */
    private @Nullable InetSocketAddress transportAddress(NodeId node) {
        Cluster bus = cluster.getNow(null);
        InetSocketAddress address = bus == null ? null : bus.busAddress(node);
        return address == null
                ? null
                : new InetSocketAddress(address.getAddress(), address.getPort() + BusConfig.TRANSPORT_PORT_OFFSET);
    }

    /** The traffic with each other node in the view; empty before {@link #connect}. */
    public Map<NodeId, LinkStats> links() {
        Cluster bus = cluster.getNow(null);
        Map<NodeId, LinkStats> links = new HashMap<>(bus == null ? Map.of() : bus.links());
        links.replaceAll(transport::addTraffic);
        return links;
    }

    /** The calls that the bus and the transport have refused. */
    public long refusedBusCalls() {
        Cluster bus = cluster.getNow(null);
        return (bus == null ? 0 : bus.refusedCalls()) + transport.stats().refusedCalls();
    }

    /** See {@link Cluster#breakLink}. */
    public void breakLink(Member other, LinkCut cut) {
        bus().breakLink(other, cut);
        transport.breakLink(other.id(), cut);
    }

    /** See {@link Cluster#healLink}. */
    public boolean healLink(NodeId other) {
        transport.healLink(other);
        return bus().healLink(other);
    }

    /** The thread for background tasks. */
    public ClusterTasks tasks() {
        return tasks;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    // ---- the end ----

    /** Ends a {@link #awaitPlace} that still waits for this node's place, so that the node can stop. */
    public void stopJoining() {
        acceptance.stopWaiting();
    }

    @Override
    public void close() {
        stop(Cluster::close);
    }

    /** Closes all connections to other nodes without notifying them, as a crash of the process would. */
    public void crash() {
        stop(Cluster::crash);
    }

    private void stop(Consumer<Cluster> leave) {
        tasks.close();
        if (cluster.isDone()) {
            leave.accept(bus());
        }
        transport.close();
        streams.close();
    }

    /** Handles the events of the membership. See {@link ClusterListener} for the threads. */
    private final class MembershipEvents implements ClusterListener {
        @Override
        public SlotInventory slotInventory() {
            return authority().slotInventory();
        }

        @Override
        public MemoryReport memory() {
            return authority().memory();
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {
            boolean named = next.member(self.id()) != null;
            if (named) {
                settings.accept(next.settings());
                upgrade.follow(next.settings().version());
            }
            authority().tableChanged(previous, next, () -> {
                listeners.forEach(MembershipListener::beforeServing);
                if (named) {
                    acceptance.prepare();
                }
            });
            if (named) {
                acceptance.accepted();
            }
        }

        @Override
        public void viewChanged(List<Member> members) {
            tellWhoChanged(reachable, members);
            reachable = List.copyOf(members);
            Map<NodeId, Long> peers = new HashMap<>();
            for (Member each : members) {
                if (!each.id().equals(self.id())) {
                    peers.put(each.id(), each.incarnation());
                }
            }
            transport.membersChanged(peers);
            streams.endpoint().reachable(peers);
            listeners.forEach(each -> each.viewChanged(reachable));
        }

        private void tellWhoChanged(List<Member> before, List<Member> now) {
            for (Member each : now) {
                if (before.stream().noneMatch(other -> other.id().equals(each.id()))) {
                    log.info("Node {} is there; number of nodes: {}", each.address(), now.size());
                }
            }
            for (Member each : before) {
                if (now.stream().noneMatch(other -> other.id().equals(each.id()))) {
                    log.info("Node {} can't be reached; number of nodes: {}", each.address(), now.size());
                }
            }
        }

        @Override
        public void refused(String sentence) {
            acceptance.refused(sentence);
        }

        @Override
        public void suspected(Set<Identity> members) {
            listeners.forEach(each -> each.suspected(members));
        }

        @Override
        public void mayBeExcluded() {
            listeners.forEach(MembershipListener::mayBeExcluded);
        }

        @Override
        public void membershipConfirmed(long trueAtNs) {
            listeners.forEach(each -> each.membershipConfirmed(trueAtNs));
        }
    }
}
