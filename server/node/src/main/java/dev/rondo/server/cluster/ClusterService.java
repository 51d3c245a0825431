package dev.rondo.server.cluster;
import dev.rondo.server.cluster.shard.WriteAllowances;
import dev.rondo.server.cluster.shard.ReplicaLag;
import dev.rondo.server.cluster.stream.DiskWatch;
import dev.rondo.server.cluster.stream.LeaseRenewal;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.group.BusConfig;
import dev.rondo.membership.group.Cluster;
import dev.rondo.membership.group.ClusterListener;
import dev.rondo.membership.group.GroupChannel;
import dev.rondo.membership.group.LinkCut;
import dev.rondo.membership.group.LinkStats;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.routing.ClientRouting;
import dev.rondo.server.cluster.routing.ClusterOwnership;
import dev.rondo.server.cluster.routing.FormerSlots;
import dev.rondo.server.cluster.routing.MaintenanceNotifications;
import dev.rondo.server.cluster.routing.SlotAuthority;
import dev.rondo.server.cluster.routing.SlotClaims;
import dev.rondo.server.cluster.table.AwayMembers;
import dev.rondo.server.cluster.table.DiskCapacity;
import dev.rondo.server.cluster.table.MemoryReporter;
import dev.rondo.server.cluster.table.PlannerAuthority;
import dev.rondo.server.cluster.table.SlotDisk;
import dev.rondo.server.cluster.table.SlotInventoryCollector;
import dev.rondo.server.cluster.table.SlotTableApplier;
import dev.rondo.server.cluster.table.SlotTableFile;
import dev.rondo.server.command.Clock;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.dispatch.ServingLease;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.transport.Purpose;
import dev.rondo.server.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this node to its cluster: joins the bus, turns slot tables into roles, and connects replication with the
 * transport. Thread-safe.
 *
 * <p>The class is long because it connects all parts of this package, and other packages reach them through it.
 */
public final class ClusterService implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterService.class);
    private static final long RETRY_MS = 500;
    private static final int CLAIM_ATTEMPTS = 50;
    private static final long CLAIM_ATTEMPT_MS = 20;
    private static final long FORGET_PERIOD_MS = 1000;
    private static final long MEMORY_PERIOD_MS = 1000;
    /** How often a node looks for slots that have moved. */
    private static final long NOTICES_PERIOD_MS = 500;
    /**
     * The lease lasts for half of the heartbeat timeout. Heartbeats come four times in that timeout, so the lease
     * always ends before other nodes can take this node for dead.
     */
    private static final long LEASE_PER_HEARTBEAT_TIMEOUT_NS = 500_000;

    private final NodeRuntime runtime;
    private final GroupChannel.Factory groups;
    private final Member self;
    private final ClusterUpgrade upgrade;
    private final Replication replication;
    private final SlotTableApplier roles;
    private final SlotInventoryCollector heldSlots;
    private final DiskCapacity diskCapacity;
    private final MemoryReporter memoryReporter;
    private final CompletableFuture<Cluster> cluster = new CompletableFuture<>();
    private final Transport transport;
    private final DirectMessages directMessages;
    private final WriteAllowances allowances;
    private final JoinOutcome acceptance;
    private final Watchdog watchdog;
    private final StuckNodePolicy withdrawal = new StuckNodePolicy();
    private final DiskWatch diskWatch = new DiskWatch(state -> bus().setState(state));
    private final ClusterTasks tasks;
    private volatile SlotTable table = SlotTable.NONE;
    private SlotTable reported = SlotTable.NONE; // by reportPeers; confined to the thread of the tasks
    private volatile List<Member> reachable;
    private volatile SlotAuthority authority;
    private final Keyspace keyspace;
    private final TombstoneBudget tombstoneBudget;
    private final ClientRouting clientRouting;
    private final ClusterOwnership ownership;
    private final FormerSlots formerSlots;
    private final SlotClaims claims;
    private final AwayMembers awayMembers;
    private final ServingLease lease = new ServingLease();
    private final CompletableFuture<LeaseRenewal> leaseRenewal = new CompletableFuture<>();
    private SlotTable known = SlotTable.NONE; // from before the start
    private Runnable keepFirstTable = () -> {};
    private volatile Runnable keepLaterTable = () -> {};
    private volatile Runnable renewAllowances = () -> {};
    private volatile Runnable reportPeersSoon = () -> {};
    private volatile Runnable awaitDisk = () -> {};
    private volatile Runnable notices = () -> {};
    private volatile LongSupplier formerSlotsTimeoutNs = () -> 0;
    private volatile Broker broker = new Broker(Relay.NONE);
    private volatile Consumer<ClusterSettings> settings = values -> {};

    /**
     * Prepares this node. {@link #join} connects it to the network.
     *
     * @param tombstoneBudget the memory of deletions
     * @param refusal called if the cluster refuses this node while it runs
     * @param slotLeft called, under the slot's lock, when this node no longer serves the slot
     */
    public ClusterService(
            Sockets sockets,
            GroupChannel.Factory groups,
            Member self,
            ClusterUpgrade.Store versionStore,
            Keyspace keyspace,
            TombstoneBudget tombstoneBudget,
            LongSupplier streamLimitBytes,
            UnaryOperator<byte[][]> keysOf,
            EffectApplier applier,
            Replication.MessageSink messages,
            ReplicationSettings settings,
            Watchdog watchdog,
            Consumer<String> refusal,
            Consumer<Slot> slotLeft) {
        this.runtime = sockets.runtime();
        this.groups = groups;
        this.tasks = new ClusterTasks(runtime);
        this.diskCapacity = new DiskCapacity(runtime);
        this.watchdog = watchdog;
        this.self = self;
        this.upgrade = new ClusterUpgrade(runtime, versionStore, task -> tasks.after(0, task));
        this.transport = new Transport(sockets, Identity.of(self), this::transportAddress);
        this.directMessages = new DirectMessages(transport, this::authority, this::claims);
        this.keyspace = keyspace;
        this.tombstoneBudget = tombstoneBudget;
        this.awayMembers = new AwayMembers(tombstoneBudget);
        keyspace.keepTombstones(tombstoneBudget);
        this.acceptance = new JoinOutcome(runtime, refusal);
        this.reachable = List.of(self);
        this.replication = new Replication(
                settings,
                keyspace,
                self.id(),
                new ClusterBus(),
                self.incarnation(),
                streamLimitBytes,
                this::table,
                keysOf,
                applier,
                new SlotEvents(),
                messages);
        this.roles = new SlotTableApplier(self.id(), replication, this::table, runtime::nanoTime, slotLeft);
        this.heldSlots = new SlotInventoryCollector(replication);
        this.memoryReporter = new MemoryReporter(keyspace, replication.refusedSyncs(), diskCapacity::bytes);
        this.clientRouting = new ClientRouting(
                self,
                this::table,
                replication.states(),
                (node, atNs) -> authority().wasHeardAfter(node, atNs),
                runtime::nanoTime);
        this.authority = new PlannerAuthority(
                runtime, self.id(), replication, roles, awayMembers, clientRouting, this::table, this::publishAndKeep);
        this.formerSlots = new FormerSlots(keyspace, runtime::nanoTime, () -> formerSlotsTimeoutNs.getAsLong());
        keyspace.beforeSlotLeaves(formerSlots::leaves);
        this.claims = new SlotClaims(
                self, formerSlots, this::claimedSlots, this::reachable, directMessages::toClaims, runtime::nanoTime);
        this.ownership = new ClusterOwnership(
                runtime,
                self,
                this::table,
                replication.states(),
                clientRouting,
                formerSlots,
                slot -> broker.hasShardSubscribers(slot),
                this::isLeaving,
                this::authority,
                lease);
        this.allowances = new WriteAllowances(self, keyspace, directMessages::toAllowances, runtime::nanoTime);
        directMessages.whenToldByAllowances(allowances::received);
    }

    /**
     * Joins the cluster, or founds one. Returns when this node has its place in a slot table, however long this takes.
     *
     * @param seam wraps the listener for the membership's events; only tests use it
     * @throws IOException with one sentence for the user if this node can't join
     */
    public void join(BusConfig configured, UnaryOperator<ClusterListener> seam)
            throws IOException, InterruptedException {
        BusConfig config = upgrade.applyTo(configured);
        roles.isStarting(true);
        transport.receive(Purpose.REPLICATION, this::receiveStream);
        transport.receive(Purpose.REPLICATION_CONTROL, this::receiveControl);
        transport.listen(
                new InetSocketAddress(config.bindHost(), config.busPort() + BusConfig.TRANSPORT_PORT_OFFSET),
                config.security());
        Cluster bus = Cluster.start(runtime, groups, config, self, known, seam.apply(new MembershipEvents()));
        cluster.complete(bus);
        if (authority.needsLease()) {
            leaseRenewal.complete(new LeaseRenewal(
                    runtime,
                    lease,
                    config.heartbeatTimeoutMs() * LEASE_PER_HEARTBEAT_TIMEOUT_NS,
                    bus::doubtMembership));
        }
        acceptance.await(bus);
        keepFirstTable.run();
        tasks.repeat(upgrade::catchUp, RETRY_MS);
        tasks.repeat(authority::retry, RETRY_MS);
        tasks.repeat(clientRouting::lookWhoIsGone, RETRY_MS);
        tasks.repeat(this::reportMemory, MEMORY_PERIOD_MS);
        tasks.repeat(this::forgetDeletions, FORGET_PERIOD_MS);
        tasks.repeat(this::announceMoves, NOTICES_PERIOD_MS);
    }

    /**
     * Makes this node announce which slots move to other nodes. Must be called before {@link #join}.
     *
     * @param isHeard whether there are such clients at the moment
     * @param audience sends a message to the clients that want it: the first form to those without TLS, the second form
     *     to the others
     */
    public void announceMovesTo(BooleanSupplier isHeard, BiConsumer<byte[], byte[]> audience, Clock clock) {
        notices = new MaintenanceNotifications(
                self, keyspace, this::table, clientRouting::servedBy, clock, isHeard, audience)::look;
    }

    /**
     * Lets clients depend on this node for slots that have left it. Must be called before {@link #join}.
     *
     * @param timeoutNs see {@link FormerSlots}
     * @param subscriptions has the subscribers of this node
     */
    public void keepClientsOfFormerSlots(LongSupplier timeoutNs, Broker subscriptions) {
        formerSlotsTimeoutNs = timeoutNs;
        broker = subscriptions;
    }

    Broker broker() {
        return broker;
    }

    /**
     * Begins to exchange {@link SlotClaims} with the other nodes. Waits until they have told this node what its address
     * has claimed before, but at most a second. Must be called after {@link #join}, before clients are served.
     */
    public void exchangeClaims() throws InterruptedException {
        claims.tick();
        for (int i = 0; i < CLAIM_ATTEMPTS && !claims.isAnswered(); i++) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(CLAIM_ATTEMPT_MS));
            claims.tick();
        }
        tasks.repeat(claims::tick, RETRY_MS);
    }

    /** Whether this node hands everything over, and will not return. */
    boolean isLeaving() {
        return bus().table().state(self.id()) == MemberState.LEAVING;
    }

    private BitSet claimedSlots() {
        BitSet slots = formerSlots.withServed();
        IntStream.range(0, SlotTable.SLOTS).filter(broker::hasShardSubscribers).forEach(slots::set);
        return slots;
    }

    /** Announces what moves, and what has moved since the last time. */
    void announceMoves() {
        Guard.run(log, "Clients were not told which slots move", notices);
    }

    /** Must be called when this node serves clients. From then on, it fetches its replicas, and so can get slots. */
    public void markStarted() {
        roles.isStarting(false);
        tasks.after(0, authority::retry);
    }

    /** Replaces the planner by another authority. Must be called before {@link #join}. */
    public void governBy(SlotAuthority other) {
        authority = other;
    }

    /** Decides who owns each slot. */
    public SlotAuthority authority() {
        return authority;
    }

    /**
     * Tells the other nodes from now on how much they may write to this one.
     *
     * @param timer repeats a task on one thread, and asks for the period in milliseconds after each run
     */
    public void renewAllowances(BiConsumer<LongSupplier, Runnable> timer) {
        renewAllowances = () -> allowances.tick(table, this::reachable);
        renewAllowances.run();
        timer.accept(allowances::periodMs, renewAllowances);
    }

    /** Sends the requests that wait for a slot through all gates again. */
    public void releaseParked() {
        replication.states().releaseParked();
    }

    /** Sets the table that clients and commands see. Only an authority calls this. */
    public void publish(SlotTable next) {
        SlotTable previous = table;
        useTable(next);
        clientRouting.tableChanged(previous, next);
        clientRouting.lookWhoIsGone();
        replication.states().releaseParked();
    }

    private void publishAndKeep(SlotTable next) {
        useTable(next);
        keepLaterTable.run();
    }

    private void useTable(SlotTable next) {
        boolean hasOtherMembers = !next.members().equals(table.members());
        table = next;
        if (hasOtherMembers) {
            renewAllowances.run(); // a write that comes before the next tick must fit a new replica too
            reportPeersSoon.run(); // or a restart would not know the new member
        }
    }

    /** Messages to other nodes that do not belong to replication. */
    public DirectMessages directMessages() {
        return directMessages;
    }

    /**
     * Makes this node keep the newest slot table in its data folder. Must be called before {@link #join}. A node that
     * has loaded its slots from disk begins with the table that it has kept.
     */
    public void keepTables(Path folder, SlotDisk disk) throws StartException {
        SlotTableFile newest = SlotTableFile.load(folder);
        if (!disk.isOn()) {
            newest.forget();
        }
        known = newest.table();
        awaitDisk = disk::awaitRoom;
        heldSlots.areKept = disk::isOn;
        Runnable keep = () -> {
            SlotTable now = table;
            if (disk.isOn() && now.member(self.id()) != null) { // any other one may be that of another cluster
                newest.keep(now);
            }
        };
        keepFirstTable = () -> {
            // After a crash, a slot counts as lost if the table has it and the log does not. And without the table,
            // the node would not wait for other nodes. So both are on disk, in this order, before clients are served.
            disk.flush();
            keep.run();
            keepLaterTable = () -> tasks.after(0, keep);
            tasks.after(0, keep); // a table may have come meanwhile
            tasks.repeat(keep, RETRY_MS); // after an error, or when the log is switched on
        };
    }

    /** The thread for background tasks. */
    public ClusterTasks tasks() {
        return tasks;
    }

    /**
     * Adds the threads that this node's part in the cluster depends on to the watchdog. Call this after {@link #join}.
     *
     * @return the listener for the watchdog's verdicts
     */
    public Consumer<Watchdog.Verdict> watchThreads() {
        watchdog.watch("membership", bus()::execute);
        watchdog.watch("slot-sync", replication::execute);
        tasks.watchBy(watchdog);
        return this::announce;
    }

    /** Must need no lock of a slot and no other thread of this class, because any of them may be stuck. */
    private void announce(Watchdog.Verdict verdict) {
        boolean isStuck = verdict == Watchdog.Verdict.STUCK;
        Set<NodeId> successors = isStuck ? bus().workingPeers() : Set.of();
        bus().announce(withdrawal.next(verdict, authority.yieldTo(successors)));
    }

    /** Decides whether the disk lets this node have slots. */
    public DiskWatch diskWatch() {
        return diskWatch;
    }

    public DiskCapacity diskCapacity() {
        return diskCapacity;
    }

    /** How often this node has given up its slots because it was stuck. */
    public long withdrawals() {
        return withdrawal.count();
    }

    private void reportMemory() {
        if (memoryReporter.hasNews() || heldSlots.awaitsDisk()) {
            bus().inventoryChanged();
        }
    }

    /** Forgets old deletions, unless this node may have been away without knowing it. */
    private void forgetDeletions() {
        long nowMs = runtime.wallMs();
        if (!lease.isOver(runtime.nanoTime(), nowMs)) {
            awayMembers.forgetDeletions(keyspace, nowMs);
        }
    }

    /** Whether this node still has entries of lost slots that the winners don't have. */
    boolean isMerging() {
        return roles.isMerging();
    }

    /** Slots that this node has served since its start from a replica that may lack the last writes. */
    public long slotsTakenOutdated() {
        return roles.takenOutdated.sum();
    }

    /** The memory of deletions. */
    public TombstoneBudget tombstoneBudget() {
        return tombstoneBudget;
    }

    public Replication replication() {
        return replication;
    }

    /** Says which formats this node may send and write. Before the join, it is the version of the data folder. */
    public ClusterVersion version() {
        return upgrade.version();
    }

    /** The version that this node has after an upgrade is finished. */
    public ClusterVersion newestVersion() {
        return upgrade.supported().newest();
    }

    /** The newest slot table. */
    public SlotTable table() {
        return table;
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    public Member self() {
        return self;
    }

    /** The members in this node's view, itself included, sorted by id. */
    public List<Member> reachable() {
        return table.members().isEmpty() ? reachable : authority.reachable(reachable);
    }

    /** Every member that this node knows of, reachable or not. */
    public Collection<Member> known() {
        return new MemberLookup(this).all().values();
    }

    /**
     * The replicas that INFO and ROLE show. Clients pass their number to WAIT, which must be able to succeed for every
     * slot. If more nodes have replicas, those with the largest lag are shown.
     */
    public List<ReplicaLag> followers() {
        return reachable.stream()
                .filter(each -> !each.id().equals(self.id()))
                .map(each -> new ReplicaLag(each, replication.backlog(each.id()), replication.lagSeconds(each.id())))
                .sorted(Comparator.comparingLong(ReplicaLag::lagSeconds).reversed())
                .limit(authority.replicaCount())
                .toList();
    }

    /** The traffic with each other node in the view; empty before {@link #join}. */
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

    /** Carries all data between nodes, from {@link #join} on. */
    public Transport transport() {
        return transport;
    }

    /** Does not use the announced address of the node, which may work only for clients. */
    private @Nullable InetSocketAddress transportAddress(NodeId node) {
        Cluster bus = cluster.getNow(null);
        InetSocketAddress address = bus == null ? null : bus.busAddress(node);
        return address == null
                ? null
                : new InetSocketAddress(address.getAddress(), address.getPort() + BusConfig.TRANSPORT_PORT_OFFSET);
    }

    /** The bus, once {@link #join} has started it. */
    public Cluster bus() {
        return runtime.join(cluster);
    }

    // ---- who serves the slots ----

    /** Tells the dispatcher which slots this node may serve. */
    public Ownership ownership() {
        return ownership;
    }

    /** The node that serves the slot or is about to, as far as this one knows; null if the slot is lost. */
    public @Nullable Member servedBy(int slot) {
        return clientRouting.servedBy(slot);
    }

    /** Whether clients are redirected to another node for this slot. */
    public boolean isServedElsewhere(int slot) {
        return clientRouting.isElsewhere(slot);
    }

    /** The time of the last redirect to another node; the start of this node if there was none. */
    long redirectedAtNs() {
        return ownership.redirectedAtNs();
    }

    /** Decides where clients are redirected. */
    public ClientRouting clientRouting() {
        return clientRouting;
    }

    /** The slots that have left this node. */
    public FormerSlots formerSlots() {
        return formerSlots;
    }

    /** For which slots clients may depend on each node. */
    public SlotClaims claims() {
        return claims;
    }

    // ---- messages ----

    private void receiveStream(Identity from, byte[] message, int length) {
        awaitDisk.run();
        runWatched(() -> replication.receiveStream(from, message, length));
    }

    private void receiveControl(Identity from, byte[] message, int length) throws IOException {
        ReplicationControl control = ReplicationControl.parser().parseFrom(message, 0, length);
        runWatched(() -> replication.receiveControl(from, control));
    }

    private void runWatched(Runnable work) {
        watchdog.beginWork();
        try {
            work.run();
        } finally {
            watchdog.endWork();
        }
    }

    /** Sends a message published on a shard channel to the slot's other owners, and to all that claim it. */
    public void publishToShard(int slot, byte[] channel, byte[] message) {
        Set<NodeId> others = new HashSet<>();
        table.owners(slot).forEach(owner -> others.add(owner.id()));
        claims.addClaimants(slot, others);
        others.remove(self.id());
        replication.publishToShard(others, slot, channel, message);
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
     * Passes the bus addresses of the other members to {@code action} soon after each new table: first those that stay,
     * then those that are leaving. The action may wait for the disk. It is repeated until it returns true.
     */
    public void reportPeers(BiPredicate<List<String>, List<String>> action) {
        Runnable report = () -> reportNewPeers(action);
        reportPeersSoon = () -> tasks.after(0, report);
        tasks.repeat(report, RETRY_MS);
    }

    private void reportNewPeers(BiPredicate<List<String>, List<String>> action) {
        SlotTable now = table;
        if (!now.equals(reported) && action.test(busAddresses(now, false), busAddresses(now, true))) {
            reported = now;
        }
    }

    private List<String> busAddresses(SlotTable of, boolean leaving) {
        List<String> addresses = new ArrayList<>();
        for (Member each : of.members()) {
            if (!each.id().equals(self.id()) && leaving == (of.state(each.id()) == MemberState.LEAVING)) {
                addresses.add(each.host() + ":" + each.busPort());
            }
        }
        return addresses;
    }

    /** See {@link Cluster#change}. */
    public void change(String name, ClusterSettings.Value value) {
        cluster.thenAccept(bus -> bus.change(name, value));
    }

    /** Ends a {@link #join} that still waits for this node's place, so that the node can stop. */
    public void stopJoining() {
        acceptance.stopWaiting();
    }

    /** Waits until the replicas have applied all writes of this node, but at most {@code timeoutMs}. */
    public void drain(long timeoutMs) {
        replication.drain(timeoutMs);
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
        leaseRenewal.thenAccept(LeaseRenewal::close);
        if (cluster.isDone()) {
            leave.accept(bus());
        }
        transport.close();
        replication.close();
    }

    /** Handles the events of the membership. See {@link ClusterListener} for the threads. */
    private final class MembershipEvents implements ClusterListener {
        @Override
        public SlotInventory slotInventory() {
            return heldSlots.slotInventory();
        }

        @Override
        public MemoryReport memory() {
            return memoryReporter.report();
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {
            boolean named = next.member(self.id()) != null;
            if (named) {
                settings.accept(next.settings());
                upgrade.follow(next.settings().version());
            }
            authority.tableChanged(previous, next, () -> {
                announceMoves(); // before the slots move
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
            replication.reachable(peers);
            clientRouting.viewChanged(reachable);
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
        public void suspected(Set<Identity> members) {
            clientRouting.suspected(members);
        }

        @Override
        public void refused(String sentence) {
            acceptance.refused(sentence);
        }

        @Override
        public void standingInDoubt() {
            leaseRenewal.thenAccept(LeaseRenewal::doubt);
        }

        @Override
        public void standingClear(long trueAtNs) {
            awayMembers.selfReturned(runtime.wallMs());
            leaseRenewal.thenAccept(beating -> beating.restore(trueAtNs));
        }
    }

    /** Handles the events of replication, in part under slot locks. */
    private final class SlotEvents implements ReplicationListener {
        /** Never waits, because a slot may be locked. Events from before the start of the bus are reported after it. */
        @Override
        public void inventoryChanged() {
            cluster.thenAccept(Cluster::inventoryChanged);
        }

        @Override
        public void replicasLost() {
            cluster.thenAccept(Cluster::reportSoon);
        }

        @Override
        public void handedOver(Slot slot) {
            roles.handedOver(slot);
        }

        @Override
        public void kept(Slot slot) {
            roles.kept(slot);
        }

        @Override
        public void served(Identity by, int slot) {
            clientRouting.taken(by, slot);
        }

        @Override
        public Map<Identity, Long> missedForMs() {
            return awayMembers.missedForMs(runtime.wallMs());
        }

        @Override
        public void missed(Identity node, long forMs) {
            awayMembers.toldOf(node, forMs, runtime.wallMs());
        }
    }

    /** The transport in the form that replication needs. */
    private final class ClusterBus implements ReplicationTransport {
        @Override
        public boolean send(NodeId to, byte[] message, int length) {
            return bus().isInView(to) && transport.send(to, Purpose.REPLICATION, message, length);
        }

        @Override
        public void sendControl(NodeId to, ReplicationControl message) {
            if (bus().isInView(to)) {
                byte[] bytes = message.toByteArray();
                transport.send(to, Purpose.REPLICATION_CONTROL, bytes, bytes.length);
            }
        }
    }
}
