package dev.rondo.server.cluster.shard;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.Cluster;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.DirectMessages;
import dev.rondo.server.cluster.DirectMessages.Topic;
import dev.rondo.server.cluster.MembershipListener;
import dev.rondo.server.cluster.proto.AllowanceProtos.Report;
import dev.rondo.server.cluster.proto.ClaimProtos.Claim;
import dev.rondo.server.cluster.routing.ClientRouting;
import dev.rondo.server.cluster.routing.ClusterOwnership;
import dev.rondo.server.cluster.routing.DueSlots;
import dev.rondo.server.cluster.routing.FormerSlots;
import dev.rondo.server.cluster.routing.MaintenanceNotifications;
import dev.rondo.server.cluster.routing.SlotClaims;
import dev.rondo.server.cluster.table.AwayMembers;
import dev.rondo.server.cluster.table.SlotTableApplier;
import dev.rondo.server.command.Clock;
import dev.rondo.server.dispatch.ServingLease;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.replication.Replication;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.stream.PublishedMessages;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots of a sharded cluster on this node, in every commit mode: their states, their streams, and where their
 * clients are sent. Thread-safe.
 */
public final class ShardService implements Relay {
    private static final Logger log = LoggerFactory.getLogger(ShardService.class);
    private static final long RETRY_MS = 500;
    private static final int CLAIM_ATTEMPTS = 50;
    private static final long CLAIM_ATTEMPT_MS = 20;
    private static final long FORGET_PERIOD_MS = 1000;

    /** How often a node looks for slots that have moved. */
    private static final long NOTICES_PERIOD_MS = 500;

    /**
     * What the streams need of the rest of the node.
     *
     * @param limitBytes maximum number of bytes that may wait for one peer
     * @param keysOf returns the stored keys of an effect
     */
    public record StreamParts(
            ReplicationSettings settings,
            LongSupplier limitBytes,
            UnaryOperator<byte[][]> keysOf,
            EffectApplier applier,
            PublishedMessages.Sink messages) {}

    private final ClusterService cluster;
    private final NodeRuntime runtime;
    private final Member self;
    private final Keyspace keyspace;
    private final Broker broker;
    private final TombstoneBudget tombstoneBudget;
    private final AwayMembers awayMembers;
    private final Replication replication;
    private final SlotTableApplier roles;
    private final ClientRouting clientRouting;
    private final FormerSlots formerSlots;
    private final SlotClaims claims;
    private final ClusterOwnership ownership;
    private final WriteAllowances allowances;
    private volatile @Nullable DueSlots due; // null only while the node is assembled
    private volatile Runnable renewAllowances = () -> {};
    private volatile Runnable notices = () -> {};

    /**
     * @param tombstoneBudget the memory of deletions
     * @param broker has the subscribers of this node
     * @param formerSlotsTimeoutNs see {@link FormerSlots}
     * @param slotLeft called, under the slot's lock, when this node no longer serves the slot
     */
    public ShardService(
            ClusterService cluster,
            Keyspace keyspace,
            TombstoneBudget tombstoneBudget,
            StreamParts streams,
            Broker broker,
            LongSupplier formerSlotsTimeoutNs,
            Consumer<Slot> slotLeft) {
        this.cluster = cluster;
        this.runtime = cluster.runtime();
        this.self = cluster.self();
        this.keyspace = keyspace;
        this.broker = broker;
        this.tombstoneBudget = tombstoneBudget;
        this.awayMembers = new AwayMembers(tombstoneBudget);
        keyspace.keepTombstones(tombstoneBudget);
        this.replication = new Replication(
                streams.settings,
                keyspace,
                self.id(),
                cluster.streams(),
                self.incarnation(),
                streams.limitBytes,
                cluster::table,
                streams.keysOf,
                streams.applier,
                new SlotEvents(),
                streams.messages);
        cluster.streams().connect(replication);
        this.roles = new SlotTableApplier(self.id(), replication, cluster::table, runtime::nanoTime, slotLeft);
        this.clientRouting = new ClientRouting(
                self,
                cluster::table,
                replication.states(),
                (node, atNs) -> cluster.authority().wasHeardAfter(node, atNs),
                runtime::nanoTime);
        this.formerSlots = new FormerSlots(keyspace, runtime::nanoTime, formerSlotsTimeoutNs);
        keyspace.beforeSlotLeaves(formerSlots::leaves);
        this.ownership = new ClusterOwnership(
                runtime,
                self,
                cluster::table,
                replication.states(),
                clientRouting,
                formerSlots,
                broker::hasShardSubscribers,
                this::isLeaving,
                () -> requireNonNull(due),
                new ServingLease(runtime::wallMs));
        DirectMessages messages = cluster.directMessages();
        this.claims = new SlotClaims(
                self,
                formerSlots,
                this::claimedSlots,
                cluster::reachable,
                (to, claim) -> messages.send(to, Topic.SLOT_CLAIMS, claim),
                runtime::nanoTime);
        messages.receive(Topic.SLOT_CLAIMS, Claim.parser(), claims::received);
        this.allowances = new WriteAllowances(
                self, keyspace, (to, report) -> messages.send(to, Topic.WRITE_ALLOWANCES, report), runtime::nanoTime);
        messages.receive(Topic.WRITE_ALLOWANCES, Report.parser(), allowances::received);
        cluster.addListener(new MembershipEvents());
    }

    // ---- the start ----

    /** Sets for which slots requests wait. Must be called once, before the node joins. */
    public void waitFor(DueSlots slots) {
        due = slots;
    }

    /**
     * Makes this node announce which slots move to other nodes. Must be called before the node joins.
     *
     * @param isHeard whether there are such clients at the moment
     * @param audience sends a message to the clients that want it: the first form to those without TLS, the second form
     *     to the others
     */
    public void announceMovesTo(BooleanSupplier isHeard, BiConsumer<byte[], byte[]> audience, Clock clock) {
        notices = new MaintenanceNotifications(
                self, keyspace, cluster::table, clientRouting::servedBy, clock, isHeard, audience)::look;
    }

    /**
     * Begins to exchange {@link SlotClaims} with the other nodes. Waits until they have told this node what its address
     * has claimed before, but at most a second. Must be called after the node has joined, before clients are served.
     */
    public void exchangeClaims() throws InterruptedException {
        claims.tick();
        for (int i = 0; i < CLAIM_ATTEMPTS && !claims.isAnswered(); i++) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(CLAIM_ATTEMPT_MS));
            claims.tick();
        }
        cluster.tasks().repeat(claims::tick, RETRY_MS);
    }

    /**
     * Tells the other nodes from now on how much they may write to this one.
     *
     * @param timer repeats a task on one thread, and asks for the period in milliseconds after each run
     */
    public void renewAllowances(BiConsumer<LongSupplier, Runnable> timer) {
        renewAllowances = () -> allowances.tick(cluster.table(), cluster::reachable);
        renewAllowances.run();
        timer.accept(allowances::periodMs, renewAllowances);
    }

    // ---- who serves the slots ----

    /** Tells the dispatcher which slots this node may serve. */
    public ClusterOwnership ownership() {
        return ownership;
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

    private BitSet claimedSlots() {
        BitSet slots = formerSlots.withServed();
        IntStream.range(0, SlotTable.SLOTS).filter(broker::hasShardSubscribers).forEach(slots::set);
        return slots;
    }

    /** Whether this node hands everything over, and will not return. */
    boolean isLeaving() {
        return cluster.bus().table().state(self.id()) == MemberState.LEAVING;
    }

    /** Announces what moves, and what has moved since the last time. */
    void announceMoves() {
        Guard.run(log, "Clients were not told which slots move", notices);
    }

    /** Sends the requests that wait for a slot through all gates again. */
    public void releaseParked() {
        replication.states().releaseParked();
    }

    // ---- replicas ----

    public ClusterService cluster() {
        return cluster;
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    Broker broker() {
        return broker;
    }

    public Replication replication() {
        return replication;
    }

    /** Gives the slots their roles when streams replicate them. */
    public SlotTableApplier roles() {
        return roles;
    }

    public AwayMembers awayMembers() {
        return awayMembers;
    }

    /** The memory of deletions. */
    public TombstoneBudget tombstoneBudget() {
        return tombstoneBudget;
    }

    /** Slots that this node has served since its start from a replica that may lack the last writes. */
    public long slotsTakenOutdated() {
        return roles.takenOutdated.sum();
    }

    /**
     * The replicas that INFO and ROLE show. Clients pass their number to WAIT, which must be able to succeed for every
     * slot. If more nodes have replicas, those with the largest lag are shown.
     */
    public List<ReplicaLag> followers() {
        return cluster.reachable().stream()
                .filter(each -> !each.id().equals(self.id()))
                .map(each -> new ReplicaLag(each, replication.backlog(each.id()), replication.lagSeconds(each.id())))
                .sorted(Comparator.comparingLong(ReplicaLag::lagSeconds).reversed())
                .limit(cluster.authority().replicaCount())
                .toList();
    }

    /** Forgets old deletions, unless this node may have been away without knowing it. */
    private void forgetDeletions() {
        long nowMs = runtime.wallMs();
        if (!ownership.lease().isOver(runtime.nanoTime(), nowMs)) {
            awayMembers.forgetDeletions(keyspace, nowMs);
        }
    }

    // ---- published messages ----

    @Override
    public void publish(byte[] channel, byte[] message) {
        replication.messages().publish(channel, message);
    }

    /** Sends a message to the slot's other owners, and to all that claim it. */
    @Override
    public void publishShard(int slot, byte[] channel, byte[] message) {
        Set<NodeId> others = new HashSet<>();
        cluster.table().owners(slot).forEach(owner -> others.add(owner.id()));
        claims.addClaimants(slot, others);
        others.remove(self.id());
        replication.messages().publishToShard(others, slot, channel, message);
    }

    private final class MembershipEvents implements MembershipListener {
        @Override
        public void joined() {
            cluster.tasks().repeat(clientRouting::lookWhoIsGone, RETRY_MS);
            cluster.tasks().repeat(ShardService.this::forgetDeletions, FORGET_PERIOD_MS);
            cluster.tasks().repeat(ShardService.this::announceMoves, NOTICES_PERIOD_MS);
        }

        @Override
        public void membersChanged() {
            renewAllowances.run(); // a write that comes before the next tick must fit a new replica too
        }

        @Override
        public void beforeServing() {
            announceMoves(); // before the slots move
        }

        @Override
        public void viewChanged(List<Member> reachable) {
            clientRouting.viewChanged(reachable);
        }

        @Override
        public void suspected(Set<Identity> members) {
            clientRouting.suspected(members);
        }
    }

    /** Handles the events of replication, in part under slot locks. */
    private final class SlotEvents implements ReplicationListener {
        /** Never waits, because a slot may be locked. Events from before the start of the bus are reported after it. */
        @Override
        public void inventoryChanged() {
            cluster.withBus(Cluster::inventoryChanged);
        }

        @Override
        public void replicasLost() {
            cluster.withBus(Cluster::reportSoon);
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
}
