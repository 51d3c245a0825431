package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.node.Environment;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.Network;
import dev.rondo.raft.node.NodeOptions;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.RaftThread;
import dev.rondo.raft.wal.WriteAheadLog;
import dev.rondo.server.cluster.raft.checkpoint.Checkpointer;
import dev.rondo.server.cluster.raft.group.GroupPlacement;
import dev.rondo.server.cluster.raft.group.GroupPlan;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.cluster.raft.peer.Heartbeat;
import dev.rondo.server.cluster.raft.peer.PeerTable;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.metrics.Watchdog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Raft groups of this node, changes their members and spreads their leaders. {@link #tick} and {@link
 * #heartbeat} are for one thread at a time, all other methods for any.
 */
final class GroupHost implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GroupHost.class);
    /** A member that was away for longer is replaced if there is another node. */
    static final long REPLACE_NS = TimeUnit.MINUTES.toNanos(5);

    /**
     * How long nodes tell each other when they last heard a node. A node that starts later must learn that the others
     * have replaced it.
     */
    static final long REMEMBER_NS = 2 * REPLACE_NS;
    /** After its start, a node changes no group before it knows all leaders, but waits for at most this time. */
    private static final long MAX_SURVEY_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);
    /** A leader stays for at least this time, so that leaderships do not move back and forth. */
    private static final long MIN_LEADERSHIP_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);
    /** How many times in a row a leader's list of members must lack this node. */
    private static final int LOOKS_BEFORE_LEAVING = 5;

    private static final long CLOSE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int WRITE_TIMEOUT_S = 10;

    /**
     * The circumstances in which the members and the leader of a group were right. While the term lasts, only this node
     * changes the members.
     */
    private record Settled(LeaderTerm term, List<MemberId> known, GroupPlan plan) {}

    private final String cluster;
    private final WriteAheadLog store;
    private final MemberIdFile identities;
    private final RaftNode node;
    private final RaftThread thread;
    private final ExecutorService writer;
    private volatile boolean isStuck;
    private final Checkpointer checkpointer;
    private final ServedGroups served;
    private final SlotStateMachine slots;
    private final AtomicReferenceArray<@Nullable Members> members = new AtomicReferenceArray<>(SlotGroups.GROUPS);
    /** The members that must not leave, by group. */
    private final AtomicReferenceArray<@Nullable List<MemberId>> needed = new AtomicReferenceArray<>(SlotGroups.GROUPS);

    private final @Nullable LeaderTerm[] terms = new LeaderTerm[SlotGroups.GROUPS]; // at the last tick
    private final GroupStats stats = new GroupStats();
    /** By group; changed by the raft thread. */
    private final AtomicReferenceArray<@Nullable Settled> settled = new AtomicReferenceArray<>(SlotGroups.GROUPS);

    private @Nullable GroupPlan plan; // for the thread of tick()

    private final LongSupplier nanoTime;
    private final long startedNs;
    private volatile boolean isLeaving;
    private final int[] notCounted = new int[SlotGroups.GROUPS];
    private long lookedAtNs;
    private final long[] servedSinceNs = new long[SlotGroups.GROUPS];

    private GroupHost(
            String cluster,
            WriteAheadLog store,
            MemberIdFile identities,
            NodeOptions options,
            Network network,
            SlotStateMachine slots,
            Checkpointer checkpointer,
            ServedGroups served,
            LongSupplier nanoTime) {
        this.identities = identities;
        this.nanoTime = nanoTime;
        this.startedNs = nanoTime.getAsLong();
        this.lookedAtNs = startedNs;
        this.cluster = cluster;
        this.store = store;
        this.checkpointer = checkpointer;
        this.served = served;
        this.slots = slots;
        this.writer = Executors.newSingleThreadExecutor(task -> {
            Thread created = new Thread(task, "raft-log");
            created.setDaemon(true);
            return created;
        });
        this.node = new RaftNode(
                identities::in,
                options,
                new Environment(store, writer, network, System::nanoTime, new SplittableRandom()),
                slots);
        this.thread = new RaftThread(node);
    }

    /** Opens the log below a folder. The groups in it wait for {@link #start}. */
    static GroupHost open(
            Path folder,
            String cluster,
            long number,
            NodeOptions options,
            Network network,
            SlotStateMachine slots,
            Checkpointer checkpointer,
            ServedGroups served,
            LongSupplier nanoTime)
            throws IOException {
        WriteAheadLog store = WriteAheadLog.open(folder.resolve("log"), cluster, number);
        try {
            MemberIdFile identities = new MemberIdFile(folder.resolve("departures"), store.self(), store.isEmpty());
            return new GroupHost(cluster, store, identities, options, network, slots, checkpointer, served, nanoTime);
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
        thread.start();
    }

    /**
     * Starts the groups of a new cluster that this node should be a first member of, unless it has them already or has
     * left them.
     */
    void found(List<MemberId> founders) {
        GroupPlan firstPlan = GroupPlan.ofMembers(founders);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            List<MemberId> first = GroupPlacement.wanted(group, firstPlan, founders);
            if (first.contains(identities.in(group))) {
                node.found(group, new Members(first, List.of()));
            }
        }
    }

    void watchBy(Watchdog watchdog) {
        watchdog.watch("raft", node::later);
        watchdog.watch("raft-log", writer);
    }

    /** Other leaders hand no group to this node while it is stuck. */
    void markStuck(boolean yes) {
        isStuck = yes;
    }

    void receive(List<GroupMessage> messages) {
        node.receive(messages);
    }

    /** The number of other nodes that have every committed change: the least of all groups that this node serves. */
    int replicasOfWrites() {
        int least = Integer.MAX_VALUE;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            Members known = members.get(group);
            if (served.of(group) != null && known != null) {
                least = Math.min(least, known.voters().size() / 2);
            }
        }
        return least == Integer.MAX_VALUE ? 0 : least;
    }

    /** Writes a line for each group of this node. */
    void describe(InfoText text) {
        text.field(
                "raft_groups_led",
                IntStream.range(0, SlotGroups.GROUPS)
                        .filter(group -> served.of(group) != null)
                        .count());
        text.field("raft_leaderships_ended", served.endedTerms());
        text.field("raft_refused_log_full", served.refusals());
        text.field("raft_checkpoints_failed", checkpointer.failures());
        stats.describe(text);
    }

    /** Adds the metrics of the groups that this node is a member of. */
    void addTo(Metrics metrics) {
        stats.addTo(metrics);
        metrics.counter(
                "rondo_raft_checkpoints_failed_total", "Checkpoints that ended with an error", checkpointer.failures());
        metrics.times(
                "rondo_raft_fsync_duration_seconds",
                "Time until the disk has confirmed writes of the Raft log",
                times -> times.add(store.fsyncs(), store.fsyncNs() / 1e9));
    }

    /** The number of other nodes that have a group's committed changes, or will get them. */
    int replicas(int group) {
        Members known = members.get(group);
        return known == null ? GroupPlacement.REPLICAS - 1 : known.voters().size() - 1;
    }

    // ---- regular work ----

    /**
     * @param founders the first members of the groups, if this node has founded the cluster
     * @param heard the groups of other leaders
     * @param seen when the nodes were last heard
     */
    Heartbeat heartbeat(List<MemberId> founders, List<Heartbeat.Led> heard, List<Heartbeat.Seen> seen) {
        List<Heartbeat.Led> led = new ArrayList<>(heard);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            LeaderTerm term = served.of(group);
            List<MemberId> known = needed.get(group);
            if (term != null) {
                List<Long> others = known == null ? List.of() : otherNodes(known);
                led.add(new Heartbeat.Led(group, term.term(), store.self().node(), 0, others));
            }
        }
        return new Heartbeat(
                cluster,
                store.self(),
                founders,
                isLeaving || isStuck ? 0 : slots.loaded(),
                identities.departures(),
                led,
                seen);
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

    void tick(PeerTable peerTable) {
        slots.tick();

        long nowNs = nanoTime.getAsLong();
        GroupPlan wanted = plan(peerTable);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            LeaderTerm term = served.of(group);
            if (term != terms[group]) {
                terms[group] = term;
                servedSinceNs[group] = nowNs;
            }
            if (term != null) {
                List<MemberId> known = peerTable.candidates(group, REPLACE_NS);
                if (!isSettled(group, term, wanted, known)) {
                    boolean maySettle = nowNs - servedSinceNs[group] > MIN_LEADERSHIP_NS;
                    arrange(group, term, wanted, known, maySettle ? peerTable.steady(group, FRESH_NS) : List.of());
                }
            }
        }
        if (nowNs - lookedAtNs > LOOK_NS) {
            lookedAtNs = nowNs;
            look(peerTable);
        }
        checkpointer.tick(node);
    }

    /** Reads the stats of all groups. Leaves a group if its leader does not count on this node any more. */
    private void look(PeerTable peerTable) {
        List<List<NodeId>> groups = peerTable.groups(FRESH_NS);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            int number = group;
            if (stats.isLeader(group) && served.of(group) == null) {
                decline(group, peerTable.ready(group, FRESH_NS));
            }
            List<NodeId> others = groups.get(group);
            boolean isMember = others.isEmpty()
                    || others.stream()
                            .anyMatch(id -> PeerTable.number(id) == store.self().node());
            notCounted[group] = isMember ? 0 : notCounted[group] + 1;
            boolean hasToLeave = notCounted[group] > LOOKS_BEFORE_LEAVING;

            node.execute(group, raft -> {
                stats.read(number, raft);
                if (hasToLeave && !raft.isLed() && !raft.members().all().isEmpty()) {
                    writer.execute(() -> leave(number, raft.self())); // the raft thread does not wait for the disk
                }
                return true;
            });
        }
    }

    /**
     * Passes on a group that this node leads and does not serve, because its state is behind.
     *
     * @param ready the members whose states are almost current
     */
    private void decline(int group, List<MemberId> ready) {
        if (ready.contains(identities.in(group))) {
            return;
        }
        node.<@Nullable MemberId>execute(group, raft -> ready.stream()
                        .filter(each -> raft.members().voters().contains(each) && raft.hasCaughtUp(each))
                        .findFirst()
                        .orElse(null))
                .thenAccept(successor -> {
                    if (successor != null) {
                        node.transfer(group, successor);
                    }
                });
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

    /** The plan for the nodes that count; null if this node does not know them yet. */
    private @Nullable GroupPlan plan(PeerTable peerTable) {
        if (nanoTime.getAsLong() - startedNs < MAX_SURVEY_NS && !peerTable.areAllLed(FRESH_NS)) {
            return null;
        }
        Set<Long> nodes = peerTable.counted(REPLACE_NS);
        if (nodes.isEmpty()) {
            return null; // this node has stood still for minutes
        }
        if (plan == null || !plan.isFor(nodes)) {
            plan = GroupPlan.of(nodes);
        }
        return plan;
    }

    /** Whether {@link #arrange} would do nothing. That is the usual case, and it needs no work of the raft thread. */
    private boolean isSettled(int group, LeaderTerm term, @Nullable GroupPlan wanted, List<MemberId> known) {
        Settled last = settled.get(group);
        return last != null && last.term == term && last.plan == wanted && last.known.equals(known);
    }

    /**
     * Brings the members of a group a step closer to the wanted ones. If they are right, the wanted leader takes over.
     *
     * @param wanted null if nothing may change yet
     * @param known the nodes that are there, or were until recently
     * @param candidates the nodes that may take over now
     */
    private void arrange(
            int group, LeaderTerm term, @Nullable GroupPlan wanted, List<MemberId> known, List<MemberId> candidates) {
        node.<@Nullable MemberId>execute(group, raft -> {
                    List<MemberId> staying = raft.neededMembers();
                    members.set(group, raft.members());
                    needed.set(group, staying);
                    settled.set(group, null);
                    if (wanted == null || raft.role() != RaftGroup.Role.LEADER) {
                        return null;
                    }
                    List<MemberId> present = withAbsent(known, raft.members());
                    GroupPlacement.Change change = GroupPlacement.next(group, wanted, raft.members(), present);
                    if (change == null
                            || change instanceof GroupPlacement.Change.Remove remove
                                    && isSelf(group, remove.member())) {
                        MemberId leader = GroupPlacement.leader(group, wanted, raft.members(), present);
                        boolean isRemoving = !raft.members().all().containsAll(staying);
                        if (isSelf(group, leader) && !isRemoving) {
                            settled.set(group, new Settled(term, known, wanted));
                        }
                        return raft.hasCaughtUp(leader) ? leader : null;
                    }
                    make(change, raft);
                    return null;
                })
                .thenAccept(leader -> {
                    if (leader != null && !isSelf(group, leader) && candidates.contains(leader)) {
                        node.transfer(group, leader);
                    }
                });
    }

    /** Adds the members that this node has not heard lately. Whether they stay is up to the plan. */
    private static List<MemberId> withAbsent(List<MemberId> known, Members present) {
        Stream<MemberId> absent =
                present.all().stream().filter(member -> known.stream().noneMatch(each -> each.node() == member.node()));
        return Stream.concat(known.stream(), absent).toList();
    }

    private boolean isSelf(int group, MemberId member) {
        return member.equals(identities.in(group));
    }

    private static void make(GroupPlacement.Change change, RaftGroup raft) {
        if (change instanceof GroupPlacement.Change.Add add) {
            raft.addLearner(add.member());
        } else if (change instanceof GroupPlacement.Change.Promote promote) {
            raft.promote(promote.learner());
        } else if (change instanceof GroupPlacement.Change.Remove remove) {
            raft.remove(remove.member());
        }
    }

    // ---- the end ----

    /**
     * Hands the leaderships to other voters, if there are any. Returns when they have taken over, or after some time.
     */
    void handOver(PeerTable peerTable) {
        isLeaving = true;
        long deadlineNs = nanoTime.getAsLong() + CLOSE_NS;
        List<Integer> led = IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> served.of(group) != null)
                .boxed()
                .toList();
        do {
            led.stream().filter(group -> served.of(group) != null).forEach(group -> passOn(group, peerTable));
            LockSupport.parkNanos(RETRY_NS);
        } while (nanoTime.getAsLong() - deadlineNs < 0 && !areElsewhere(led, peerTable));
    }

    /** Asks another voter to lead a group. Does nothing if one is already asked. */
    private void passOn(int group, PeerTable peerTable) {
        List<MemberId> successors = peerTable.ready(group, FRESH_NS).stream()
                .filter(each -> !isSelf(group, each) && isVoter(group, each))
                .toList();
        node.<@Nullable MemberId>execute(group, raft -> successors.stream()
                        .filter(raft::hasCaughtUp)
                        .skip(group % Math.max(1, successors.size()))
                        .findFirst()
                        .orElse(raft.readySuccessor()))
                .thenAccept(successor -> {
                    if (successor != null) {
                        node.transfer(group, successor);
                    }
                });
    }

    private boolean isVoter(int group, MemberId member) {
        Members known = members.get(group);
        return known != null && known.voters().contains(member);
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
        thread.close();
        writer.shutdown();
        try {
            if (writer.awaitTermination(WRITE_TIMEOUT_S, TimeUnit.SECONDS)) {
                store.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.warn("The Raft log can't be closed", e);
        }
    }
}
