package dev.rondo.server.consensus;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.GroupPlan;
import dev.rondo.server.consensus.placement.GroupPlanner;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.PlannedNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Says what the groups of the whole cluster lack, by the last heartbeats. Thread-safe. */
final class GroupHealth {
    private static final long SILENT_NS = PeerTable.SILENT_NS;

    private final GroupScheme scheme;
    private final PeerTable peerTable;
    private final PlanGossip plans;

    GroupHealth(GroupScheme scheme, PeerTable peerTable, PlanGossip plans) {
        this.scheme = scheme;
        this.peerTable = peerTable;
        this.plans = plans;
    }

    /** The number of groups that have no leader, too few voters, or a voter that is not in sync. */
    int incompleteGroups(List<GroupStatus> statuses) {
        long nodes = plans.nodes(plans.plan(), statuses).stream()
                .filter(PlannedNode::keepsPlaces)
                .count();
        long wanted = Math.min(plans.wantedVoters(), nodes);
        return (int) statuses.stream()
                .filter(each -> !each.isKnown()
                        || each.inSync().size() < Math.max(wanted, each.voters().size()))
                .count();
    }

    /** The number of groups that have a leader, and other members than the plan wants. */
    int movingGroups(List<GroupStatus> statuses) {
        GroupPlan plan = plans.plan();
        return (int) IntStream.range(0, statuses.size())
                .filter(group ->
                        statuses.get(group).isKnown() && !statuses.get(group).matches(plan.voters(group)))
                .count();
    }

    /** What the groups wait for, as a sentence; null if they are complete and in their places. */
    @Nullable String pendingWork() {
        List<List<NodeId>> groups = peerTable.groups(SILENT_NS);
        long withoutLeader = groups.stream().filter(List::isEmpty).count();
        if (withoutLeader > 0) {
            return sentence(withoutLeader, "have no leader", "The group has no primary.");
        }
        long loading = IntStream.range(0, groups.size())
                .filter(group -> peerTable.ready(group, SILENT_NS).size()
                        < groups.get(group).size())
                .count();
        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        long incomplete = Math.max(loading, incompleteGroups(statuses));
        if (incomplete > 0) {
            return sentence(incomplete, "lack members", "A replica is absent or catches up.");
        }
        int moving = movingGroups(statuses);
        return moving == 0 ? null : sentence(moving, "move to other nodes", "A node joins or leaves the group.");
    }

    /** Says how many leaders in a table will change; null if none will. Too slow for INFO: it runs the planner. */
    @Nullable String pendingHandovers(SlotTable shown) {
        long groups = plans.groupsToHandOver(shown);
        return groups == 0 ? null : groups + " of " + scheme.groups() + " Raft groups get another leader.";
    }

    private String sentence(long groups, String predicate, String ofOneGroup) {
        return scheme.sentence(ofOneGroup, groups + " of " + scheme.groups() + " Raft groups " + predicate + ".");
    }

    /** The voters that no node hears. */
    List<Long> absentVoters() {
        List<Long> alive = peerTable.alive(SILENT_NS);
        return peerTable.statuses(SILENT_NS).stream()
                .flatMap(each -> each.voters().stream())
                .filter(node -> !alive.contains(node))
                .distinct()
                .sorted()
                .toList();
    }

    /** The groups that a node leads. A voter is in sync if it has applied their entries, and serves clients. */
    List<ReplicaSet> replicaSets(NodeId leader) {
        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        List<ReplicaSet> sets = new ArrayList<>();
        for (int group = 0; group < statuses.size(); group++) {
            GroupStatus status = statuses.get(group);
            if (status.isKnown() && status.voters().get(0) == PeerTable.number(leader)) {
                Set<NodeId> inSync = peerTable.ready(group, SILENT_NS).stream()
                        .filter(member -> status.inSync().contains(member.node()))
                        .map(peerTable::node)
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet());
                BitSet slots = new BitSet();
                slots.set(group * peerTable.slotsPerGroup(), (group + 1) * peerTable.slotsPerGroup());
                sets.add(new ReplicaSet(slots, inSync, status.voters().size()));
            }
        }
        return sets;
    }

    /** Whether any group may still count on a node. */
    boolean needs(long node) {
        return peerTable.statuses(SILENT_NS).stream().anyMatch(each -> !each.isKnown() || each.has(node));
    }

    /** The number of groups of slot ranges that would lack a voter for want of memory, if some nodes were gone. */
    int groupsWithoutRoom(Set<NodeId> lost) {

        List<GroupStatus> statuses = peerTable.statuses(SILENT_NS);
        GroupPlan plan = plans.plan();
        List<Long> numbers = lost.stream().map(PeerTable::number).toList();
        List<PlannedNode> nodes = plans.nodes(plan, statuses).stream()
                .map(each -> numbers.contains(each.number()) ? each.with(PlannedNode.State.OVERDUE) : each)
                .toList();
        return GroupPlanner.groupsWithoutRoom(plan, statuses, nodes, plans.wantedVoters());
    }
}
