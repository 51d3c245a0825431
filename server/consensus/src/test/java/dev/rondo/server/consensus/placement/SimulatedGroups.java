package dev.rondo.server.consensus.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.server.consensus.placement.PlannedNode.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Groups that follow the planner step by step, each at its own pace. Each step checks that the group keeps its quorum,
 * and that no copy takes a node above its watermark, or above its limit if a voter is missing.
 */
final class SimulatedGroups {
    static final long CAPACITY = 100_000;
    private static final int MAX_ROUNDS = 200;

    final Map<Long, PlannedNode> nodes = new TreeMap<>();
    final long[] bytes = new long[SlotGroups.GROUPS];
    int wantedVoters = 3;
    GroupPlan plan = GroupPlan.NONE;
    /** How often a group was copied to a node. */
    private int copies;

    private boolean areAllSizesKnown;

    private final Map<Long, Long> incarnations = new HashMap<>();
    private final List<Group> groups = new ArrayList<>();

    private final class Group {
        final int number = groups.size();
        final List<MemberId> voters = new ArrayList<>(); // the leader first
        final List<MemberId> learners = new ArrayList<>();

        boolean hasQuorum() {
            return 2 * voters.stream().filter(running()::contains).count() > voters.size();
        }

        GroupStatus status() {
            return new GroupStatus(numbers(voters), numbers(learners), List.of(), bytes[number]);
        }

        boolean step(List<MemberId> running) {
            if (!hasQuorum()) {
                return false;
            }
            voters.sort(Comparator.comparing(each -> !running.contains(each))); // an election
            Optional<GroupPlacement.Change> change = new GroupPlacement(
                            number, plan, running, admitting(running), running)
                    .next(voters.get(0), new Members(voters, learners), running);
            change.ifPresent(each -> make(each.action(), each.member()));
            return change.isPresent();
        }

        /** Receivers refuse only while the planner can't know all sizes. So the planner is checked too. */
        List<MemberId> admitting(List<MemberId> running) {
            return areAllSizesKnown
                    ? running
                    : running.stream()
                            .filter(each -> bytesOn(each.node()) + bytes[number]
                                    <= nodes.get(each.node()).profile().capacityBytes())
                            .toList();
        }

        void make(GroupPlacement.Action action, MemberId member) {
            switch (action) {
                case ADD -> {
                    learners.add(member);
                    copies++;
                    NodeProfile profile = nodes.get(member.node()).profile();
                    boolean lacksVoter =
                            voters.stream().filter(running()::contains).count() < wantedVoters;
                    long mostBytes = lacksVoter ? profile.fullBytes() : profile.capacityBytes();
                    assertTrue(profile.isCache() || bytesOn(member.node()) <= mostBytes, "watermark");
                }
                case PROMOTE -> assertTrue(learners.remove(member) && voters.add(member));
                case REMOVE -> assertTrue(learners.remove(member) || voters.remove(member));
                case HAND_OVER -> Collections.swap(voters, 0, voters.indexOf(member));
            }
            assertTrue(hasQuorum(), "quorum");
        }
    }

    /** Founds a cluster with a node for each letter, which is its zone. Nodes are numbered from 1. */
    SimulatedGroups(String zones) {
        zones.chars().forEach(zone -> add(Character.toString(zone)));
        for (List<Long> first : HashedPlan.of(nodes.keySet()).groups()) {
            Group group = new Group();
            first.forEach(node -> group.voters.add(new MemberId(node, 0)));
            groups.add(group);
        }
        settle();
    }

    private static List<Long> numbers(List<MemberId> members) {
        return members.stream().map(MemberId::node).toList();
    }

    private List<MemberId> running() {
        return nodes.values().stream()
                .filter(node -> node.state() == State.UP || node.state() == State.LEAVING)
                .map(node -> new MemberId(node.number(), incarnations.getOrDefault(node.number(), 0L)))
                .toList();
    }

    long add(String zone) {
        long number = nodes.size() + 1L;
        set(number, new NodeProfile(zone, 1, CAPACITY, false));
        return number;
    }

    void set(long node, NodeProfile profile) {
        nodes.put(node, new PlannedNode(node, State.UP, profile));
    }

    void set(long node, State state) {
        nodes.put(node, nodes.get(node).with(state));
    }

    void loseLog(long node) {
        incarnations.merge(node, 1L, Long::sum);
    }

    List<GroupStatus> statuses() {
        return groups.stream()
                .map(each -> each.hasQuorum() ? each.status() : GroupStatus.UNKNOWN)
                .toList();
    }

    long bytesOn(long node) {
        MemberId member = new MemberId(node, incarnations.getOrDefault(node, 0L));
        return groups.stream()
                .filter(each -> each.voters.contains(member) || each.learners.contains(member))
                .mapToLong(each -> bytes[each.number])
                .sum();
    }

    /** Plans once, and lets some groups make a step. Returns whether anything has changed. */
    boolean round(BooleanSupplier steps) {
        GroupPlan last = plan;
        areAllSizesKnown = groups.stream().allMatch(Group::hasQuorum);
        plan = GroupPlanner.plan(last, statuses(), nodes.values(), wantedVoters);
        boolean hasChanged = plan.epoch() > last.epoch();
        List<MemberId> running = running();
        for (Group group : groups) {
            hasChanged |= steps.getAsBoolean() && group.step(running);
        }
        return hasChanged;
    }

    /** Makes all changes, and returns the number of copies that this has taken. */
    int settle() {
        copies = 0;
        for (int round = 0; round(() -> true); round++) {
            assertTrue(round < MAX_ROUNDS, "the changes don't end");
        }
        return copies;
    }
}
