package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupPlan;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.NodeProfile;
import dev.rondo.server.consensus.placement.PlannedNode;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.consensus.proto.RaftProtos.PlacementStatus;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the newest {@link GroupPlan}. The living node with the lowest number runs the planner. Heartbeats carry its
 * input and its plans, and the highest epoch wins. A plan is only a goal, so it needs neither consensus nor a file.
 *
 * <p>{@link #tick} is for one thread at a time, all other methods for any.
 */
final class PlanGossip {
    /** After its start, a node makes no plan before it knows all leaders, but waits for at most this time. */
    private static final long MAX_SURVEY_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SILENT_NS = PeerTable.SILENT_NS;
    private static final Logger log = LoggerFactory.getLogger(PlanGossip.class);

    private final long self;
    private final String clientAddress;
    private final GroupScheme scheme;
    private final PeerTable peerTable;
    private final NodeMemory memory;
    private final GroupAdmission admission;
    private final Supplier<PlacementSettings> settings;
    private final LongSupplier nanoTime;
    private final long startedNs;

    /** The dead nodes that an operator has removed through this node, while groups may still have them. */
    private final Set<Long> removed = ConcurrentHashMap.newKeySet();

    private volatile GroupPlan newest = GroupPlan.NONE; // changed under the monitor of this
    private volatile long admitted;
    private volatile long awaitingGroups;
    private long tickedAtNs;

    PlanGossip(
            Member self,
            GroupScheme scheme,
            PeerTable peerTable,
            Keyspace keyspace,
            Supplier<PlacementSettings> settings,
            LongSupplier nanoTime) {
        this.self = PeerTable.number(self.id());
        this.clientAddress = self.address();
        this.scheme = scheme;
        this.peerTable = peerTable;
        this.memory = keyspace.memory();
        this.admission = new GroupAdmission(this.self, keyspace);
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.startedNs = nanoTime.getAsLong();
        this.tickedAtNs = startedNs;
    }

    /** The plan that the leaders follow. */
    GroupPlan plan() {
        return scheme.goal(newest, self);
    }

    /** The number of voters that a group has if there are enough nodes. */
    int wantedVoters() {
        return scheme.wantedVoters(newest, settings.get().replicas());
    }

    /** How long nodes tell each other when they last heard a node. One that starts later must learn that it is gone. */
    long rememberNs() {
        return 2 * awayNs();
    }

    private long awayNs() {
        return Math.max(SILENT_NS, settings.get().awayTimeout().toNanos());
    }

    /** Whether a node has room for a group. */
    boolean admits(long node, int group) {
        return (statusOf(node).getAdmitted() >>> group & 1) != 0;
    }

    /** Why this node has no room for the keys of a replicated server, as a sentence; null if it has. */
    @Nullable String admissionRefusal() {
        return admission.refusal();
    }

    /** Whether a voter of the group lags and is not gone, so that it will ask for the entries that it has missed. */
    boolean awaitsVoter(int group) {
        return (awaitingGroups >>> group & 1) != 0;
    }

    /** Whether a node without a cluster misses one of the nodes that it was told to join. */
    boolean awaitsSeeds(NodeId node) {
        return statusOf(PeerTable.number(node)).getAwaitsSeeds();
    }

    /** Whether a node without a cluster has the data of a single server. */
    boolean bringsData(NodeId node) {
        return statusOf(PeerTable.number(node)).getBringsData();
    }

    private PlacementStatus statusOf(long node) {
        PeerTable.Report last = peerTable.reportOf(node);
        return last == null
                ? PlacementStatus.getDefaultInstance()
                : last.details().getPlacement();
    }

    /** Takes a dead node out of its groups. */
    void remove(long node) {
        removed.add(node);
    }

    // ---- heartbeats ----

    /** This node's part of its next heartbeat. */
    PlacementStatus.Builder status() {
        PlacementSettings now = settings.get();
        GroupPlan plan = newest;

        PlacementStatus.Builder status = PlacementStatus.newBuilder()
                .setZone(now.zone())
                .setWeight(now.weight())
                .setCapacityBytes(memory.policy().replicaCapacityBytes())
                .setCache(memory.policy().isCache())
                .setClientAddress(clientAddress)
                .setAdmitted(admitted)
                .addAllRemoved(removed)
                .setPlanEpoch(plan.epoch());
        if (fresh().anyMatch(each -> each.getPlanEpoch() < plan.epoch())) {
            plan.groups()
                    .forEach(voters ->
                            status.addPlan(PlacementStatus.Voters.newBuilder().addAllNodes(voters)));
        }
        return status;
    }

    /** Takes the plan in a heartbeat, if it has a newer one. */
    void heard(PlacementStatus status) {
        if (status.getPlanCount() > 0) {
            adopt(new GroupPlan(
                    status.getPlanEpoch(),
                    status.getPlanList().stream()
                            .map(PlacementStatus.Voters::getNodesList)
                            .toList()));
        }
    }

    private synchronized void adopt(GroupPlan plan) {
        newest = plan.epoch() > newest.epoch() ? plan : newest;
    }

    private Stream<PlacementStatus> fresh() {
        return peerTable.details(SILENT_NS).values().stream().map(NodeDetails::getPlacement);
    }

    // ---- planning ----

    /** Must be called several times a second. */
    void tick() {
        long nowNs = nanoTime.getAsLong();
        if (nowNs - tickedAtNs < PERIOD_NS && !plan().equals(GroupPlan.NONE)) {
            return;
        }
        tickedAtNs = nowNs;
        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        List<Long> alive = peerTable.alive(SILENT_NS);
        boolean areAllKnown = statuses.stream().allMatch(GroupStatus::isKnown);
        removed.removeIf(
                node -> alive.contains(node) || areAllKnown && statuses.stream().noneMatch(each -> each.has(node)));
        boolean isPlanner = !alive.isEmpty() && alive.get(0) == self;
        if (isPlanner && (areAllKnown || nowNs - startedNs > MAX_SURVEY_NS)) {
            replan(statuses);
        }
        admitted = scheme.admit(admission, plan(), statuses);
        awaitingGroups = awaitingGroups(statuses);
    }

    private void replan(List<GroupStatus> statuses) {
        GroupPlan last = newest;
        if (fresh().anyMatch(each -> each.getPlanEpoch() > last.epoch())) {
            return; // that plan comes with the next heartbeat
        }
        GroupPlan next = scheme.nextPlan(last, statuses, nodes(last, statuses), wantedVoters());
        if (next.epoch() != last.epoch()) {
            adopt(next);
            long moving = IntStream.range(0, statuses.size())
                    .filter(group -> !statuses.get(group).matches(next.voters(group)))
                    .count();
            log.info("The Raft groups have a new plan, in which {} of them get other members", moving);
        }
    }

    /** The number of groups whose leader in a table is not that of the next plan. That plan may not be made yet. */
    long groupsToHandOver(SlotTable shown) {
        GroupPlan last = newest;
        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        GroupPlan next = scheme.nextPlan(last, statuses, nodes(last, statuses), wantedVoters());
        return IntStream.range(0, statuses.size())
                .filter(group -> !staysLeader(shown.primary(group * peerTable.slotsPerGroup()), group, next))
                .count();
    }

    private boolean staysLeader(@Nullable Member leader, int group, GroupPlan next) {
        if (leader == null) {
            return false;
        }
        long number = PeerTable.number(leader.id());
        return scheme.goal(next, number).voters(group).stream().limit(1).allMatch(first -> first == number);
    }

    private long awaitingGroups(List<GroupStatus> statuses) {
        long groups = 0;
        for (int group = 0; group < statuses.size(); group++) {
            GroupStatus status = statuses.get(group);
            for (long voter : status.voters()) {
                boolean isAwaited = !status.inSync().contains(voter) && peerTable.silenceNs(voter) <= awayNs();
                groups |= isAwaited ? 1L << group : 0;
            }
        }
        return groups;
    }

    /** The living nodes, and all that a plan or a group names. */
    List<PlannedNode> nodes(GroupPlan plan, List<GroupStatus> statuses) {
        Set<Long> numbers = new HashSet<>(peerTable.alive(SILENT_NS));
        plan.groups().forEach(numbers::addAll);
        statuses.forEach(each -> numbers.addAll(each.voters()));
        return numbers.stream().map(this::node).toList();
    }

    private PlannedNode node(long number) {
        PeerTable.Report last = peerTable.reportOf(number);
        return new PlannedNode(
                number,
                state(number, last),
                last == null ? NodeProfile.UNKNOWN : profile(last.details().getPlacement()));
    }

    private static NodeProfile profile(PlacementStatus status) {
        return new NodeProfile(status.getZone(), status.getWeight(), status.getCapacityBytes(), status.getCache());
    }

    private PlannedNode.State state(long number, PeerTable.@Nullable Report last) {
        if (peerTable.isRetired(number)) {
            return PlannedNode.State.LEAVING;
        }
        if (peerTable.silenceNs(number) > awayNs() || last != null && hasSuccessor(number, last)) {
            return PlannedNode.State.OVERDUE;
        }
        return last != null && last.ageNs() <= SILENT_NS ? PlannedNode.State.UP : PlannedNode.State.AWAY;
    }

    /** Whether another node has spoken from the same address since. */
    private boolean hasSuccessor(long number, PeerTable.Report last) {
        String address = last.details().getPlacement().getClientAddress();
        return peerTable.detailsAfter(number).stream()
                .anyMatch(each -> each.getPlacement().getClientAddress().equals(address));
    }
}
