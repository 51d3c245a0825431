package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.Network;
import dev.rondo.raft.node.RaftLoop;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.consensus.data.GroupData;
import dev.rondo.server.consensus.peer.Heartbeat;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupPlacement;
import dev.rondo.server.consensus.placement.GroupPlan;
import dev.rondo.server.consensus.placement.HashedPlan;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.file.Folders;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Raft groups of this node, changes their members and spreads their leaders. {@link #tick}, {@link
 * #measureDisk} and {@link #heartbeat} are for one thread at a time, all other methods for any.
 */
final class GroupHost implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GroupHost.class);
    private static final long FRESH_NS = PeerTable.FRESH_NS;
    /** A leader stays for at least this time, so that leaderships do not move back and forth. */
    private static final long MIN_LEADERSHIP_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);
    /** How many times in a row a leader's list of members must lack this node. */
    private static final int LOOKS_BEFORE_LEAVING = 5;

    private static final long CLOSE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int WRITE_TIMEOUT_S = 10;

    /**
     * The members of a group at the last look of its leader.
     *
     * @param needed the members that must not leave
     * @param caughtUp those that could lead at once; see {@link RaftGroup#hasCaughtUp}
     *
     */
    private record LastMembers(LeaderTerm term, Members members, List<MemberId> needed, List<MemberId> caughtUp) {}

    private final String cluster;
    private final WriteAheadLog store;
    private final DiskBudget disk;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private final MemberIdFile identities;
    private final RaftNode node;
    private final RaftLoop raftLoop;
    private final ExecutorService writer;
    private volatile boolean isStuck;
    private final int groupCount;
    private final ServedGroups served;
    private final GroupData data;

    /** Moves the leadership of a group that this node serves to a successor. */
    private volatile BiConsumer<Integer, MemberId> servedTransfer;

    /** By group; changed by the raft thread. */
    private final AtomicReferenceArray<@Nullable LastMembers> lastMembers =
            new AtomicReferenceArray<>(SlotGroups.GROUPS);
    /** The sizes of the groups that this node leads, at the last look. */
    private final long[] bytes = new long[SlotGroups.GROUPS];

    private final @Nullable LeaderTerm[] terms = new LeaderTerm[SlotGroups.GROUPS]; // at the last tick
    private final GroupStats stats = new GroupStats();
    private final HandoverLimit handovers;
    private final NodeRuntime runtime;
    private volatile boolean isLeaving;
    private final int[] notCounted = new int[SlotGroups.GROUPS];
    private long lookedAtNs;
    private long measuredFsyncs;
    /** The first group of a tick. It rotates. Otherwise the same failing handovers could always use up the limit. */
    private int firstGroup;

    private final long[] servedSinceNs = new long[SlotGroups.GROUPS];

    private GroupHost(
            NodeRuntime runtime,
            String cluster,
            WriteAheadLog store,
            DiskBudget disk,
            MemberIdFile identities,
            Network network,
            ScheduledExecutorService loop,
            GroupData data,
            Duration electionTimeout,
            ServedGroups served) {
        this.identities = identities;
        this.runtime = runtime;
        this.handovers = new HandoverLimit(runtime::nanoTime);
        this.lookedAtNs = runtime.nanoTime();
        this.cluster = cluster;
        this.store = store;
        this.disk = disk;
        this.groupCount = data.options().groups();
        this.served = served;
        this.data = data;
        this.writer = runtime.newExecutor("raft-log", 1);
        this.node = new RaftNode(
                identities::in,
                data.options().withElectionTimeout(electionTimeout),
                new Environment(store, writer, network, runtime::nanoTime, runtime.newRandom()),
                data.stateMachine());
        this.raftLoop = new RaftLoop(runtime, node, loop);
        this.servedTransfer = node::transfer;
    }

    /**
     * Opens the log below a folder. The groups in it wait for {@link #start}.
     *
     * @param loop becomes the raft thread
     */
    static GroupHost open(
            NodeRuntime runtime,
            RaftFolder folder,
            String cluster,
            long number,
            Network network,
            ScheduledExecutorService loop,
            GroupData data,
            Duration electionTimeout,
            ServedGroups served)
            throws IOException {
        DiskBudget disk =
                new DiskBudget(folder, () -> Folders.freeBytes(folder.path()), runtime::nanoTime, runtime::pause);
        WriteAheadLog store = WriteAheadLog.open(runtime, folder.wal(), cluster, number, disk);
        try {
            MemberIdFile identities = new MemberIdFile(folder.departures(), store.self(), store.isEmpty());
            return new GroupHost(
                    runtime, cluster, store, disk, identities, network, loop, data, electionTimeout, served);
        } catch (IOException | RuntimeException | Error e) {
            try {
                store.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /** Continues the groups: they load their states, and take part in elections. Must be called once. */
    void start() {
        raftLoop.start();
    }

    /**
     * Starts the groups of a new cluster that this node should be a first member of, unless it has them already or has
     * left them.
     */
    void found(List<MemberId> founders, GroupScheme scheme) {
        GroupPlan firstPlan =
                scheme.firstPlan(founders.stream().map(MemberId::node).toList());
        for (int group = 0; group < groupCount; group++) {
            List<Long> nodes = firstPlan.voters(group);
            List<MemberId> first = founders.stream()
                    .filter(each -> nodes.contains(each.node()))
                    .sorted(Comparator.comparingLong(MemberId::node))
                    .toList();
            if (first.contains(identities.in(group))) {
                node.found(group, new Members(first, List.of()));
            }
        }
    }

    void watchBy(Watchdog watchdog) {
        watchdog.watch("raft", node::later);
        watchdog.watch("raft-log", disk.watched(writer));
    }

    /** Other leaders hand no group to this node while it is stuck. */
    void markStuck(boolean yes) {
        isStuck = yes;
    }

    void receive(List<GroupMessage> messages) {
        node.receive(messages);
    }

    /** See {@link RaftGroup#sendingTo}. */
    void sendingTo(NodeId peer) {
        node.sendingTo(PeerTable.number(peer));
    }

    /** See {@link RaftGroup#disconnectedFrom}. */
    void disconnectedFrom(NodeId peer) {
        node.disconnectedFrom(PeerTable.number(peer));
    }

    /** The number of other nodes that have every committed change: the least of all groups that this node serves. */
    int replicasOfWrites() {
        int least = Integer.MAX_VALUE;
        for (int group = 0; group < groupCount; group++) {
            LastMembers known = lastMembers.get(group);
            if (served.of(group) != null && known != null) {
                least = Math.min(least, known.members.voters().size() / 2);
            }
        }
        return least == Integer.MAX_VALUE ? 0 : least;
    }

    /** Writes a line for each group of this node. */
    void describe(InfoText text) {
        text.field(
                "raft_groups_led",
                IntStream.range(0, groupCount)
                        .filter(group -> served.of(group) != null)
                        .count());
        text.field("raft_leaderships_ended", served.endedTerms());
        text.field("raft_leaderships_blocked", node.blockedLeaderships());
        text.field("raft_refused_log_full", served.refusals());
        text.field("raft_refused_disk_full", served.diskRefusals());
        text.field("raft_checkpoints_written", data.checkpoints().written());
        text.field("raft_checkpoints_failed", data.checkpoints().failures());
        data.describe(text);
        stats.describe(text);
    }

    /** Adds the metrics of the groups that this node is a member of. */
    void addTo(Metrics metrics) {
        stats.addTo(metrics);
        data.addTo(metrics);
        metrics.counter("rondo_raft_refused_disk_full_total", "Requests refused for full disks", served.diskRefusals());
        metrics.counter(
                "rondo_raft_checkpoints_written_total",
                "Checkpoints of this node",
                data.checkpoints().written());
        metrics.counter(
                "rondo_raft_leaderships_blocked_total",
                "Times that a majority got the heartbeats of this leader, but not its entries",
                node.blockedLeaderships());
        metrics.counter(
                "rondo_raft_checkpoints_failed_total",
                "Checkpoints that ended with an error",
                data.checkpoints().failures());
        metrics.times(
                "rondo_raft_fsync_duration_seconds",
                "Time until the disk has confirmed writes of the Raft log",
                times -> times.add(store.fsyncs(), store.fsyncNs() / 1e9));
    }

    /** The number of other nodes that have a group's committed changes, or will get them. */
    private int replicas(int group) {
        LastMembers known = lastMembers.get(group);
        return known == null ? HashedPlan.VOTERS - 1 : known.members.voters().size() - 1;
    }

    // ---- regular work ----

    /**
     * @param founders the first members of the groups, if this node has founded the cluster
     * @param heard the groups of other leaders
     * @param seen when the nodes were last heard
     */
    Heartbeat heartbeat(List<MemberId> founders, List<Heartbeat.Led> heard, List<Heartbeat.Seen> seen) {
        List<Heartbeat.Led> led = new ArrayList<>(heard);
        for (int group = 0; group < groupCount; group++) {
            LeaderTerm term = served.of(group);
            if (term != null) {
                LastMembers last = lastMembers.get(group);
                List<Long> others = last == null ? List.of() : otherNodes(last.needed);
                Heartbeat.Condition condition =
                        last == null || last.term != term ? Heartbeat.Condition.PROVISIONAL : condition(group, last);
                led.add(new Heartbeat.Led(group, term.term(), store.self().node(), 0, others, condition));
            }
        }
        return new Heartbeat(
                cluster,
                store.self(),
                founders,
                isLeaving || isStuck || isDiskFailing() ? 0 : data.loaded(),
                identities.departures(),
                led,
                seen,
                NodeDetails.getDefaultInstance());
    }

    private List<Long> otherNodes(List<MemberId> some) {
        List<Long> others = new ArrayList<>(some.size());
        for (MemberId member : some) {
            if (member.node() != store.self().node()) {
                others.add(member.node());
            }
        }
        return others;
    }

    private Heartbeat.Condition condition(int group, LastMembers last) {
        List<MemberId> lagging = new ArrayList<>(last.needed);
        lagging.removeAll(last.caughtUp);
        return new Heartbeat.Condition(otherNodes(last.members.learners()), otherNodes(lagging), bytes[group], false);
    }

    void tick(PeerTable peerTable, PlanGossip plans) {
        data.tick(node, plans::awaitsVoter);
        handovers.tick(group -> isLedElsewhere(group, peerTable));

        long nowNs = runtime.nanoTime();
        boolean isLookDue = nowNs - lookedAtNs > LOOK_NS;
        GroupPlan plan = plans.plan();
        firstGroup = (firstGroup + 1) % groupCount;
        for (int i = 0; i < groupCount; i++) {
            int group = (firstGroup + i) % groupCount;
            LeaderTerm term = served.of(group);
            if (term != terms[group]) {
                terms[group] = term;
                servedSinceNs[group] = nowNs;
            }
            if (term != null && (isLookDue || !isSettled(group, term, plan.voters(group)))) {
                bytes[group] = data.bytes(group);
                arrange(term, placement(group, peerTable, plans));
            }
        }
        if (isLookDue) {
            lookedAtNs = nowNs;
            look(peerTable);
        }
    }

    /** @param memory that of the keys, which decides how much disk they need */
    DiskReport diskReport(NodeMemory memory) {
        long maxBytes = memory.rules().maxBytes();
        return disk.report(maxBytes > 0 ? maxBytes : memory.usage().dataBytes());
    }

    /** Measures the disk in the background if that is due or the log has grown, and makes room if it must. */
    void measureDisk(LongSupplier dataBytes, boolean isDue) {
        if (!isDue && store.fsyncs() == measuredFsyncs || isMeasuring.getAndSet(true)) {
            return;
        }
        measuredFsyncs = store.fsyncs();
        writer.execute(() -> {
            isMeasuring.set(false);
            if (disk.measure(dataBytes.getAsLong())) {
                store.groupsInOldSegments().forEach(group -> data.checkpoints().begin(node, group));
            }
        });
    }

    void limit(DiskLimits limits) {
        node.pauseFollowing(group -> (limits.paused() >>> group & 1) != 0);
        data.paused(limits.paused());
        served.capacityBytes(disk.capacityBytes());
        if (served.markWithoutDisk(limits.refusing(), runtime.nanoTime())) {
            node.later(data.stateMachine()::progressed); // holds writes back, or lets them go on
        }
    }

    /** Whether the disk is full or refuses checkpoints. Then this node passes its leaderships on, and gets none. */
    boolean isDiskFailing() {
        return disk.isFull() || data.checkpoints().isDiskFailing();
    }

    /** The groups of this node, about a second ago. */
    GroupStats stats() {
        return stats;
    }

    /** Reads the stats of all groups. Leaves a group if its leader does not count on this node any more. */
    private void look(PeerTable peerTable) {
        List<List<NodeId>> groups = peerTable.groups(FRESH_NS);
        for (int group = 0; group < groupCount; group++) {
            int number = group;
            if (stats.isLeader(group) && (served.of(group) == null || isDiskFailing())) {
                decline(group, peerTable.loaded(group, FRESH_NS));
            }
            List<NodeId> others = groups.get(group);
            boolean isMember = others.isEmpty()
                    || others.stream()
                            .anyMatch(id -> PeerTable.number(id) == store.self().node());
            notCounted[group] = isMember ? 0 : notCounted[group] + 1;
            boolean hasToLeave = notCounted[group] > LOOKS_BEFORE_LEAVING;

            node.execute(group, raft -> {
                stats.read(number, raft, node.hasFaultyLinks(number));
                if (hasToLeave && !raft.isLed() && !raft.members().all().isEmpty()) {
                    writer.execute(() -> leave(number, raft.self())); // the raft thread does not wait for the disk
                }
                return true;
            });
        }
    }

    /**
     * Passes on a group that this node leads, if its state is behind or its disk fails.
     *
     * @param loaded the members whose states are almost current. They may still be starting. A node finishes its
     *     start only when every group is served
     */
    private void decline(int group, List<MemberId> loaded) {
        if (loaded.contains(identities.in(group))) {
            return;
        }
        node.<@Nullable MemberId>execute(group, raft -> raft.caughtUpVoter(loaded))
                .thenAccept(successor -> {
                    if (successor != null) {
                        transfer(group, successor);
                    }
                });
    }

    /** Leaves the transfers of a served group to an action, which must not block. It ends in {@link #passOnAll}. */
    void switchBy(Runnable action) {
        servedTransfer = (group, successor) -> action.run();
    }

    private void transfer(int group, MemberId successor) {
        if (served.of(group) != null) {
            servedTransfer.accept(group, successor);
        } else {
            node.transfer(group, successor);
        }
    }

    /** Leaves a group as this member. With a slow disk, it can be asked twice, and must not leave as the next one. */
    private void leave(int group, MemberId member) {
        if (!isSelf(group, member)) {
            return;
        }
        try {
            identities.leave(group);
        } catch (IOException e) {
            log.warn("This node can't leave group {} yet", group, e);
            return;
        }
        node.forget(group).thenRun(() -> stats.forget(group));
    }

    /** Whether {@link #arrange} can wait for the next look. That is the usual case, and spares the raft thread. */
    private boolean isSettled(int group, LeaderTerm term, List<Long> planned) {
        LastMembers last = lastMembers.get(group);
        return last != null
                && last.term == term
                && last.members.learners().isEmpty()
                && last.caughtUp.size() == last.needed.size()
                && last.needed.size() == planned.size()
                && planned.get(0) == store.self().node()
                && planned.containsAll(otherNodes(last.needed));
    }

    private GroupPlacement placement(int group, PeerTable peerTable, PlanGossip plans) {
        List<MemberId> heard = peerTable.candidates(group, FRESH_NS);
        boolean mayHandOver = runtime.nanoTime() - servedSinceNs[group] > MIN_LEADERSHIP_NS;
        return new GroupPlacement(
                group,
                plans.plan(),
                heard,
                heard.stream().filter(each -> plans.admits(each.node(), group)).toList(),
                mayHandOver ? peerTable.steady(group, FRESH_NS) : List.of());
    }

    /** Notes the members of a group, and brings it a step closer to its plan. */
    private void arrange(LeaderTerm term, GroupPlacement placement) {
        int group = placement.group();
        node.execute(group, raft -> {
            if (raft.role() != RaftGroup.Role.LEADER) {
                return false;
            }
            List<MemberId> needed = raft.neededMembers();
            List<MemberId> caughtUp = needed.stream().filter(raft::hasCaughtUp).toList();
            placement.next(raft.self(), raft.members(), caughtUp).ifPresent(change -> make(group, change, raft));

            lastMembers.set(group, new LastMembers(term, raft.members(), raft.neededMembers(), caughtUp));
            return true;
        });
    }

    private boolean isSelf(int group, MemberId member) {
        return member.equals(identities.in(group));
    }

    private void make(int group, GroupPlacement.Change change, RaftGroup raft) {
        switch (change.action()) {
            case ADD -> raft.addLearner(change.member());
            case PROMOTE -> raft.promote(change.member());
            case REMOVE -> raft.remove(change.member());
            case HAND_OVER -> {
                if (handovers.tryBegin(group)) {
                    transfer(group, change.member());
                }
            }
        }
    }

    private boolean isLedElsewhere(int group, PeerTable peerTable) {
        NodeId leader = peerTable.leader(group);
        return leader != null && PeerTable.number(leader) != store.self().node();
    }

    // ---- the end ----

    /** Tells the other nodes to hand no group to this one any more. */
    void markLeaving() {
        isLeaving = true;
    }

    /**
     * Hands the leaderships to other voters, if there are any. Returns when they have taken over, or after some time.
     *
     * @param isPreferred names the only successors until the time is nearly over; called on the raft thread too
     */
    void passOnAll(PeerTable peerTable, Predicate<NodeId> isPreferred) {
        long deadlineNs = runtime.nanoTime() + CLOSE_NS;
        List<Integer> led = IntStream.range(0, groupCount)
                .filter(group -> served.of(group) != null)
                .boxed()
                .toList();
        do {
            boolean isUrgent = deadlineNs - runtime.nanoTime() < CLOSE_NS / 3;
            led.stream()
                    .filter(group -> served.of(group) != null)
                    .forEach(group -> passOn(group, peerTable, isUrgent ? _ -> true : isPreferred));
            runtime.pause(RETRY_NS);
        } while (runtime.nanoTime() - deadlineNs < 0 && !areElsewhere(led, peerTable));
    }

    /** Asks another voter to lead a group, a preferred one if possible. Does nothing if one is already asked. */
    private void passOn(int group, PeerTable peerTable, Predicate<NodeId> isPreferred) {
        List<MemberId> ready = otherVoters(group, peerTable.ready(group, FRESH_NS));
        List<MemberId> able = ready.isEmpty() ? otherVoters(group, peerTable.loaded(group, FRESH_NS)) : ready;
        Predicate<MemberId> isOnPreferredNode = each -> {
            NodeId id = peerTable.node(each);
            return id != null && isPreferred.test(id);
        };
        Predicate<MemberId> isWelcome = able.stream().anyMatch(isOnPreferredNode) ? isOnPreferredNode : each -> true;
        List<MemberId> successors = able.stream().filter(isWelcome).toList();
        node.<@Nullable MemberId>execute(
                        group,
                        raft -> successors.stream()
                                .filter(raft::hasCaughtUp)
                                .skip(group % Math.max(1, successors.size()))
                                .findFirst()
                                .orElse(raft.readySuccessor()))
                .thenAccept(successor -> {
                    if (successor != null && isWelcome.test(successor)) {
                        node.transfer(group, successor);
                    }
                });
    }

    private List<MemberId> otherVoters(int group, List<MemberId> some) {
        return some.stream()
                .filter(each -> !isSelf(group, each) && isVoter(group, each))
                .toList();
    }

    private boolean isVoter(int group, MemberId member) {
        LastMembers known = lastMembers.get(group);
        return known != null && known.members.voters().contains(member);
    }

    private boolean areElsewhere(List<Integer> groups, PeerTable peerTable) {
        List<List<NodeId>> now = peerTable.groups(FRESH_NS);
        return groups.stream()
                .allMatch(group -> replicas(group) == 0
                        || !now.get(group).isEmpty()
                                && PeerTable.number(now.get(group).get(0))
                                        != store.self().node());
    }

    /** Stops all groups. */
    @Override
    public void close() {
        disk.stopWaiting();
        raftLoop.close();
        writer.shutdown();
        try {
            if (runtime.await(writer::awaitTermination, TimeUnit.SECONDS.toNanos(WRITE_TIMEOUT_S))) {
                store.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.warn("The Raft log can't be closed", e);
        }
    }
}
