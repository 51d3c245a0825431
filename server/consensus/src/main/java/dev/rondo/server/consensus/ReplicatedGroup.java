package dev.rondo.server.consensus;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.ReplicaPlanner;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.consensus.proto.RaftProtos.ReplicaStatus;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.replicated.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the Raft group of a replicated server as a primary with replicas. Thread-safe, except for {@link #look}. */
final class ReplicatedGroup implements Group {
    private static final Logger log = LoggerFactory.getLogger(ReplicatedGroup.class);
    private static final int GROUP = 0;
    private static final long SILENT_NS = PeerTable.SILENT_NS;

    /** A group passes through unfit sizes while nodes join. The log warns only of one that lasts. */
    private static final long SETTLED_NS = TimeUnit.SECONDS.toNanos(10);

    /** How long a switch waits for the repair of a successor, while clients are still served. */
    static final long MAX_REPAIR_NS = TimeUnit.SECONDS.toNanos(15);

    /** The same after the drain, for the last writes. */
    private static final long MAX_LAST_REPAIR_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Has no {@link Member}, because a change of its zone or weight is no news. */
    private record Leadership(@Nullable Identity primary, long term) {
        static Leadership of(@Nullable Member primary, long term) {
            return new Leadership(primary == null ? null : Identity.of(primary), term);
        }
    }

    private final NodeRuntime runtime;
    private final Member self;
    private final PeerTable peers;
    private final ServedGroups served;
    private final MetMembers met;
    private final BooleanSupplier isRepairing;
    private final PrimarySwitch primarySwitch;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private final OffsetHistory offsets = new OffsetHistory();
    private volatile Consumer<Predicate<NodeId>> passOn = isPreferred -> {};
    private volatile BooleanSupplier hasLeader = () -> false;
    private volatile int sentinelPort;

    /** The last report of a primary. It outlasts that primary. */
    private volatile GroupStatus status = GroupStatus.UNKNOWN;

    private volatile Leadership announced = new Leadership(null, 0);
    private long resizedAtNs;
    private boolean hasWarned;

    /** @param isRepairing whether a replica is fetching keys from this node */
    ReplicatedGroup(RaftParts parts, BooleanSupplier isRepairing) {
        this.runtime = parts.runtime;
        this.primarySwitch = new PrimarySwitch(runtime, () -> awaitHealthyReplica(MAX_REPAIR_NS), this::transfer);
        this.isRepairing = isRepairing;
        this.self = parts.service.self();
        this.peers = parts.peers;
        this.served = parts.served;
        this.met = parts.members;
    }

    /** Called when this node has opened its log. */
    void opened(GroupHost host) {
        passOn = isPreferred -> host.passOnAll(peers, isPreferred);
        hasLeader = () -> host.stats().hasLeader(GROUP);
        host.switchBy(this::resign);
    }

    @Override
    public Member self() {
        return self;
    }

    @Override
    public boolean isPrimary() {
        return served.of(GROUP) != null;
    }

    @Override
    public @Nullable Member primary() {
        if (isPrimary()) {
            return self;
        }
        List<NodeId> nodes = peers.groups(SILENT_NS).get(GROUP);
        return nodes.isEmpty() || nodes.get(0).equals(self.id()) ? null : met.find(nodes.get(0));
    }

    @Override
    public long term() {
        LeaderTerm own = served.of(GROUP);
        return own == null ? peers.term(GROUP) : own.term();
    }

    @Override
    public List<GroupMember> members() {
        GroupStatus known = status;
        List<Long> alive = peers.alive(SILENT_NS);
        List<Long> loaded =
                peers.ready(GROUP, SILENT_NS).stream().map(MemberId::node).toList();
        List<GroupMember> members = new ArrayList<>();
        met.all().forEach(member -> {
            NodeId id = member.id();
            long node = PeerTable.number(id);
            boolean isUp = id.equals(self.id()) || alive.contains(node);
            if (isUp || known.has(node)) {
                PeerTable.Report last = peers.reportOf(node);
                ReplicaStatus own = last == null
                        ? ReplicaStatus.getDefaultInstance()
                        : last.details().getReplica();
                boolean isVoter = known.voters().contains(node);
                boolean isInSync = known.inSync().contains(node) && loaded.contains(node);
                long lagSeconds = offsets.lagSeconds(own.getOffset(), runtime.nanoTime());
                members.add(new GroupMember(
                        member, own.getSentinelPort(), isVoter, isUp, isInSync, own.getOffset(), lagSeconds));
            }
        });
        return members;
    }

    @Override
    public boolean hears(NodeId node) {
        return node.equals(self.id()) || peers.heartbeatOf(node, SILENT_NS) != null;
    }

    @Override
    public int quorum() {
        return status.voters().size() / 2 + 1;
    }

    @Override
    public boolean hasQuorum() {
        return peers.alive(SILENT_NS).stream().filter(status.voters()::contains).count() >= quorum();
    }

    @Override
    public boolean hasElected() {
        return hasLeader.getAsBoolean();
    }

    private long inSyncReplicas() {
        Member primary = primary();
        return members().stream()
                .filter(each -> primary != null
                        && each.isInSync()
                        && !each.member().id().equals(primary.id()))
                .count();
    }

    // ---- news ----

    @Override
    public void announceSentinelPort(int port) {
        sentinelPort = port;
    }

    /** This node's part of its next heartbeat. */
    ReplicaStatus report(long offset) {
        if (isPrimary()) {
            offsets.sample(offset, runtime.nanoTime());
        } else {
            offsets.clear();
        }
        return ReplicaStatus.newBuilder()
                .setSentinelPort(sentinelPort)
                .setOffset(offset)
                .build();
    }

    @Override
    public void whenChanged(Runnable listener) {
        listeners.add(listener);
    }

    /** Whether {@link #look} would call the listeners. */
    boolean hasChanged() {
        return !Leadership.of(primary(), term()).equals(announced);
    }

    /** Notes the members, and announces a new primary. Called regularly, by one thread. */
    void look() {
        GroupStatus reported = peers.statuses(SILENT_NS).get(GROUP);
        if (reported.isKnown()) {
            watchSize(reported.voters().size());
            status = reported;
        }
        Member primary = primary();
        Leadership now = Leadership.of(primary, term());
        if (!now.equals(announced)) {
            announced = now;
            if (primary == null) {
                log.info("The group has no primary");
            } else {
                log.info(
                        "The primary is {}, in term {}",
                        primary.equals(self) ? "this node" : primary.address(),
                        now.term);
            }
            listeners.forEach(each -> Guard.run(log, "A part of the node has missed the new primary", each));
        }
    }

    private void watchSize(int voters) {
        String warning = ReplicaPlanner.sizeWarning(voters);
        if (voters != status.voters().size()) {
            resizedAtNs = runtime.nanoTime();
            hasWarned = false;
        } else if (warning != null && !hasWarned && runtime.nanoTime() - resizedAtNs > SETTLED_NS) {
            hasWarned = true;
            log.warn(warning);
        }
    }

    // ---- switches ----

    @Override
    public void drainBy(Drain drain) {
        primarySwitch.drainBy(drain);
    }

    @Override
    public boolean isSwitching() {
        return primarySwitch.isUnderWay();
    }

    @Override
    public boolean canSwitch() {
        return switchRefusal() == null;
    }

    private @Nullable String switchRefusal() {
        if (!isPrimary()) {
            return "This node is not the primary.";
        }
        if (isSwitching()) {
            return "A switch is under way.";
        }
        return inSyncReplicas() == 0 ? "No replica is in sync." : null;
    }

    @Override
    public CompletableFuture<Member> switchPrimary() {
        String refusal = switchRefusal();
        return refusal == null
                ? primarySwitch.begin(false)
                : CompletableFuture.failedFuture(new IllegalStateException(refusal));
    }

    /** Begins a switch because this node leaves, or its disk fails. */
    private void resign() {
        primarySwitch.beginWhenRested();
    }

    /** Switches before a stop, and waits for that. The node stops after a failure too. */
    void handOver() {
        if (isPrimary() && quorum() > 1 || primarySwitch.isUnderWay()) {
            runtime.join(primarySwitch.begin(true).exceptionally(failure -> self));
        }
    }

    /** Waits while all replicas need keys that only this node has. A switch would quarantine these keys. */
    private void awaitHealthyReplica(long timeoutNs) {
        long endNs = runtime.nanoTime() + timeoutNs;
        while (isPrimary() && isRepairing.getAsBoolean() && inSyncReplicas() == 0 && runtime.nanoTime() - endNs < 0) {
            runtime.pause(RETRY_NS);
        }
    }

    private Member transfer(Predicate<NodeId> isPreferred) {
        awaitHealthyReplica(MAX_LAST_REPAIR_NS);
        passOn.accept(isPreferred);
        Member primary = primary();
        if (primary == null || primary.equals(self)) {
            throw new IllegalStateException("No replica has taken over in time.");
        }
        return primary;
    }

    // ---- stats ----

    void describe(InfoText text) {
        Member primary = primary();
        int voters = status.voters().size();
        text.field("raft_role", isPrimary() ? "primary" : "replica")
                .field("raft_primary", primary == null ? "" : primary.address())
                .field("raft_term", term())
                .field("raft_voters", voters)
                .field("raft_replicas_in_sync", inSyncReplicas())
                .field("raft_warning", requireNonNullElse(ReplicaPlanner.sizeWarning(voters), ""));
        if (isPrimary()) {
            describeReplicas(text);
        }
    }

    /** Unlike INFO replication, these lines name a replica by its main port, and stay while it is down. */
    private void describeReplicas(InfoText text) {
        List<GroupMember> replicas = new ArrayList<>();
        long ownOffset = 0;
        for (GroupMember each : members()) {
            if (each.member().id().equals(self.id())) {
                ownOffset = each.offset();
            } else {
                replicas.add(each);
            }
        }
        for (int i = 0; i < replicas.size(); i++) {
            GroupMember replica = replicas.get(i);
            String state = !replica.isUp() ? "down" : replica.isInSync() ? "in_sync" : "behind";
            long missing = Math.max(0, ownOffset - replica.offset()); // its heartbeat can be newer than this node's
            text.field(
                    "raft_replica" + i,
                    "address=" + replica.member().address() + ",state=" + state + ",missing=" + missing + ",lag="
                            + replica.lagSeconds());
        }
    }

    void addTo(Metrics metrics) {
        metrics.gauge(
                        "rondo_group_primary",
                        "1 if this node is the primary of a replicated server",
                        isPrimary() ? 1 : 0)
                .gauge(
                        "rondo_group_voters",
                        "Voting nodes of a replicated server",
                        status.voters().size())
                .gauge("rondo_group_replicas_in_sync", "Replicas that could become its primary now", inSyncReplicas());
        if (isPrimary()) {
            metrics.gauges(
                    "rondo_replication_lag_seconds",
                    "Age of the oldest change that a replica has not applied",
                    this::addLags);
        }
    }

    private void addLags(Metrics.Values values) {
        for (GroupMember each : members()) {
            if (each.isUp() && !each.member().id().equals(self.id())) {
                values.add(each.lagSeconds(), "node", each.member().address());
            }
        }
    }
}
