package dev.rondo.server.consensus.placement;

import dev.rondo.server.consensus.placement.GroupLayout.Host;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which nodes vote in each group. A pure function that changes the last plan as little as possible:
 *
 * <ol>
 *   <li>Each group gets its number of voters, on nodes that stay.
 *   <li>An empty node takes the places of a node that is away.
 *   <li>Unless a node is away, the groups are spread over zones and nodes ({@link GroupBalancer}).
 * </ol>
 *
 * <p>No step takes a node above its watermark, with two exceptions. A cache gets a missing replica regardless, because
 * it makes room. An empty node may go up to its limit if it can replace all missing voters, since writes may have taken
 * its predecessor as far.
 */
public final class GroupPlanner {
    private static final int FEW_VOTERS = 3;
    private static final int MANY_VOTERS = 5;

    private final GroupLayout layout;
    private final int wantedVoters;

    private GroupPlanner(GroupPlan last, List<GroupStatus> groups, Collection<PlannedNode> nodes, int wantedVoters) {
        this.layout = new GroupLayout(last.groups(), groups, nodes);
        this.wantedVoters = wantedVoters;
    }

    /** The number of voters for a value of {@code replicas}. It is odd: four survive no more failures than three. */
    public static int votersFor(int replicas) {
        return replicas < FEW_VOTERS ? FEW_VOTERS : MANY_VOTERS;
    }

    /**
     * Returns the next plan, which is usually the last one. Groups without a status keep their plan.
     *
     * @param nodes must include all that the last plan and the statuses name
     */
    public static GroupPlan plan(GroupPlan last, List<GroupStatus> groups, Collection<PlannedNode> nodes, int voters) {
        GroupPlanner planner = new GroupPlanner(last, groups, nodes, voters);
        planner.repair();
        if (groups.stream().allMatch(GroupStatus::isKnown)) {
            planner.replaceAwayByEmptyNodes();
            if (planner.away().findAny().isEmpty()) {
                GroupBalancer.balance(planner.layout);
                LeaderBalancer.balance(planner.layout);
            }
        }
        return last.followedBy(planner.layout.numbers());
    }

    /** The number of groups that would lack a voter only because no node has room for it. See {@link #plan}. */
    public static int groupsWithoutRoom(
            GroupPlan last, List<GroupStatus> groups, Collection<PlannedNode> nodes, int voters) {
        GroupPlanner planner = new GroupPlanner(last, groups, nodes, voters);
        planner.repair();
        return (int) planner.knownGroups()
                .filter(group -> planner.hasVacancy(group)
                        && planner.candidates(group).findAny().isPresent())
                .count();
    }

    private IntStream knownGroups() {
        return IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> layout.status(group).isKnown());
    }

    private void repair() {
        dropImpossiblePlans();
        knownGroups().forEach(group -> {
            fill(group);
            trim(group);
        });
        layout.takers().forEach(this::refill);
        dropImpossiblePlans(); // above its watermark, a node takes only the groups that lack a voter
    }

    private void dropImpossiblePlans() {
        knownGroups()
                .filter(this::needsNewPlan)
                .forEach(group -> layout.assign(group, layout.status(group).voters()));
    }

    /** Gives a node that votes nowhere yet all groups that still lack a voter, or none of them. */
    private void refill(Host host) {
        List<Integer> groups = knownGroups()
                .filter(group -> hasVacancy(group) && lacksVoter(group) && !layout.has(group, host))
                .boxed()
                .toList();
        long bytes =
                groups.stream().mapToLong(group -> layout.status(group).bytes()).sum();
        if (knownGroups().noneMatch(group -> layout.votesIn(group, host)) && host.canHold(bytes)) {
            for (int group : groups) {
                layout.add(group, host);
                trim(group);
            }
        }
    }

    /** Whether too few voters run now, whatever the plan says. */
    private boolean lacksVoter(int group) {
        long running = layout.status(group).voters().stream()
                .map(number -> layout.host(number).node.state())
                .filter(state -> state == PlannedNode.State.UP || state == PlannedNode.State.LEAVING)
                .count();
        return running < wantedVoters;
    }

    /** Whether a group has no plan, or waits for a new voter that can't come any more. */
    private boolean needsNewPlan(int group) {
        for (Host host : layout.voters(group)) {
            boolean isLearning = host.node.keepsPlaces() && layout.status(group).has(host.number());
            boolean hasRoom = canMakeRoom(group, host) || lacksVoter(group) && host.canHold(0);
            boolean canCome = (isLearning || host.node.takesPlaces()) && hasRoom;
            if (!layout.votesIn(group, host) && !canCome) {
                return true;
            }
        }
        return layout.voters(group).isEmpty();
    }

    private boolean canMakeRoom(int group, Host host) {
        return host.profile().isCache() || layout.fits(group, host);
    }

    private boolean hasVacancy(int group) {
        return layout.voters(group).stream()
                        .filter(host -> host.node.keepsPlaces())
                        .count()
                < wantedVoters;
    }

    private Stream<Host> candidates(int group) {
        return layout.takers().stream().filter(host -> !layout.has(group, host));
    }

    /** Orders nodes by how well they suit a group, the best one first. */
    private Comparator<Host> preference(int group) {
        return Comparator.<Host, Boolean>comparing(host -> host.node.state() == PlannedNode.State.LEAVING)
                .thenComparing(host -> !host.node.keepsPlaces())
                .thenComparingInt(host -> layout.neighbours(group, host, host))
                .thenComparing(host -> host.node.state())
                .thenComparing(host -> !layout.status(group).has(host.number()))
                .thenComparing(host -> !layout.fits(group, host))
                .thenComparingDouble(
                        host -> (host.groups + 0.5) / host.profile().weight());
    }

    private void fill(int group) {
        while (hasVacancy(group)) {
            Optional<Host> best =
                    candidates(group).filter(host -> canMakeRoom(group, host)).min(preference(group));
            if (best.isEmpty()) {
                return;
            }
            layout.add(group, best.get());
        }
    }

    /** Removes surplus voters, and leaving ones if the cluster is too small to replace them. The last voter stays. */
    private void trim(int group) {
        boolean hasAllNodes = layout.hosts().allMatch(host -> !host.node.keepsPlaces() || layout.has(group, host));
        for (int size = layout.voters(group).size(); size > 1; size--) {
            Host worst = Collections.max(layout.voters(group), preference(group));
            boolean isLeaving = worst.node.state() == PlannedNode.State.LEAVING;
            if (size <= wantedVoters && !(isLeaving && hasAllNodes)) {
                return;
            }
            layout.remove(group, worst);
        }
    }

    private Stream<Host> away() {
        return layout.hosts().filter(host -> host.node.state() == PlannedNode.State.AWAY && host.groups > 0);
    }

    /** A node that has lost its folder returns with another id, and perhaps with another address. */
    private void replaceAwayByEmptyNodes() {
        for (Host empty : layout.takers()) {
            Optional<Host> old = away().filter(host -> succeeds(empty, host)).findFirst();
            boolean holdsAll = old.isPresent() && empty.canHold(old.get().plannedBytes);
            for (int group = 0; old.isPresent() && group < SlotGroups.GROUPS; group++) {
                if (layout.has(group, old.get())
                        && !layout.has(group, empty)
                        && (layout.fits(group, empty) || holdsAll && lacksVoter(group))) {
                    layout.move(group, old.get(), empty);
                }
            }
        }
    }

    /**
     * A restart of all nodes can interrupt a replacement, and the plan is lost with it. The two nodes then show it:
     * together they have only as many groups as one node.
     */
    private boolean succeeds(Host next, Host old) {
        if (next.groups == 0) {
            return isAlike(old.profile(), next.profile());
        }
        return old.profile().equals(NodeProfile.UNKNOWN)
                && layout.takers().stream()
                        .filter(other -> other != next
                                && other.profile().weight() == next.profile().weight())
                        .anyMatch(other -> next.groups + old.groups <= other.groups + 1);
    }

    private static boolean isAlike(NodeProfile old, NodeProfile empty) {
        return old.equals(NodeProfile.UNKNOWN) || old.zone().equals(empty.zone()) && old.weight() == empty.weight();
    }
}
