package dev.rondo.server.cluster.raft.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class GroupPlacementTest {
    private static final int MAX_STEPS = 20;

    private static MemberId node(int number) {
        return new MemberId(0x9E3779B97F4A7C15L * number, 1);
    }

    private static List<MemberId> nodes(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(GroupPlacementTest::node)
                .toList();
    }

    private static List<MemberId> wanted(int group, List<MemberId> present) {
        return GroupPlacement.wanted(group, GroupPlan.ofMembers(present), present);
    }

    private static <T> List<T> plus(List<T> some, T one) {
        List<T> sum = new ArrayList<>(some);
        sum.add(one);
        return sum;
    }

    private static <T> List<T> minus(List<T> some, T one) {
        return some.stream().filter(each -> !each.equals(one)).toList();
    }

    /** A group. Its leader makes the changes, as {@code GroupHost} does. */
    private static final class Group {
        private final int number;
        private Members members;
        private MemberId leader;

        Group(int number, Members members, MemberId leader) {
            this.number = number;
            this.members = members;
            this.leader = leader;
        }

        /** Makes the next change, or lets another member lead. Returns false if nothing is left to do. */
        boolean step(GroupPlan plan, List<MemberId> present) {
            GroupPlacement.Change change = GroupPlacement.next(number, plan, members, present);
            MemberId best = GroupPlacement.leader(number, plan, members, present);
            if (change == null || change.equals(new GroupPlacement.Change.Remove(leader))) {
                boolean isNew = !best.equals(leader);
                leader = best;
                assertTrue(isNew || change == null, "the leader must leave, and nobody takes over");
                return isNew;
            }
            apply(change);
            return true;
        }

        private void apply(GroupPlacement.Change change) {
            List<MemberId> voters = members.voters();
            List<MemberId> learners = members.learners();
            if (change instanceof GroupPlacement.Change.Add add) {
                assertTrue(!members.all().contains(add.member()));
                members = new Members(voters, plus(learners, add.member()));
            } else if (change instanceof GroupPlacement.Change.Promote promote) {
                assertTrue(learners.contains(promote.learner()));
                members = new Members(plus(voters, promote.learner()), minus(learners, promote.learner()));
            } else if (change instanceof GroupPlacement.Change.Remove remove) {
                assertTrue(members.all().contains(remove.member()));
                members = new Members(minus(voters, remove.member()), minus(learners, remove.member()));
            }
        }

        /** Makes all changes. The number of voters must never fall below what the group had or needs. */
        void settle(List<MemberId> present) {
            int least = Math.min(GroupPlacement.REPLICAS, members.voters().size());
            int steps = 0;
            GroupPlan plan = GroupPlan.ofMembers(present);
            while (step(plan, present)) {
                assertTrue(members.voters().size() >= least, members::toString);
                steps++;
                assertTrue(steps <= MAX_STEPS, "the changes don't end");
            }
        }
    }

    /** Some members of the pool, at least one. */
    private static List<MemberId> some(Random random, List<MemberId> pool, int max) {
        List<MemberId> mixed = new ArrayList<>(pool);
        Collections.shuffle(mixed, random);
        return List.copyOf(mixed.subList(0, 1 + random.nextInt(Math.min(max, pool.size()))));
    }

    @Property(tries = 1000)
    void everyGroupGetsTheWantedMembers(@ForAll long seed) {
        Random random = new Random(seed);
        List<MemberId> pool = nodes(7);
        List<MemberId> voters = some(random, pool, 5);
        List<MemberId> learners = random.nextBoolean()
                ? List.of()
                : some(random, pool, 3).stream()
                        .filter(each -> !voters.contains(each))
                        .toList();
        List<MemberId> present = some(random, pool, 7);
        MemberId leader = voters.get(random.nextInt(voters.size()));
        if (!present.contains(leader)) {
            present = plus(present, leader); // it makes the changes
        }
        int number = random.nextInt(SlotGroups.GROUPS);
        Group group = new Group(number, new Members(voters, learners), leader);
        group.settle(present);
        List<MemberId> wanted = wanted(number, present);
        assertEquals(Math.min(GroupPlacement.REPLICAS, present.size()), wanted.size());
        assertTrue(group.members.voters().containsAll(wanted));
        assertTrue(wanted.contains(group.leader));
        if (wanted.size() == GroupPlacement.REPLICAS) {
            assertEquals(Set.copyOf(wanted), Set.copyOf(group.members.all()));
        } else {
            assertTrue(group.members.voters().containsAll(voters), "who is away may return");
        }
    }

    @Test
    void aDeadNodeIsReplacedIfThereIsAnother() {
        Members members = new Members(nodes(3), List.of());
        for (int number = 0; number < SlotGroups.GROUPS; number++) {
            Group group = new Group(number, members, node(1));
            group.settle(nodes(2));
            assertEquals(members, group.members, "there is no other node");
            assertNotEquals(node(3), group.leader);
            List<MemberId> others = List.of(node(1), node(2), node(4));
            group.settle(others);
            assertEquals(Set.copyOf(others), Set.copyOf(group.members.voters()));
        }
    }

    @Test
    void aNodeThatHasLostItsDiskReplacesItself() {
        MemberId again = new MemberId(node(3).node(), 2);
        Group group = new Group(5, new Members(nodes(3), List.of()), node(1));
        group.settle(List.of(node(1), node(2), again));
        assertEquals(Set.of(node(1), node(2), again), Set.copyOf(group.members.voters()));
    }

    @Test
    void aNodeThatReturnsChangesNothing() {
        for (int number = 0; number < SlotGroups.GROUPS; number++) {
            Group group = new Group(number, new Members(nodes(3), List.of()), node(1));
            group.settle(nodes(3));
            MemberId leader = group.leader;
            group.settle(nodes(2));
            group.settle(nodes(3));
            assertEquals(nodes(3), group.members.voters());
            assertEquals(leader, group.leader);
            assertNull(GroupPlacement.next(number, GroupPlan.ofMembers(nodes(3)), group.members, nodes(3)));
        }
    }

    @Test
    void fewCopiesMoveToANewNode() {
        for (int size = 4; size < 12; size++) {
            int moved = 0;
            for (int group = 0; group < SlotGroups.GROUPS; group++) {
                List<MemberId> next = new ArrayList<>(wanted(group, nodes(size + 1)));
                next.removeAll(wanted(group, nodes(size)));
                moved += next.size();
            }
            int fairShare = SlotGroups.GROUPS * GroupPlacement.REPLICAS / (size + 1);
            assertTrue(moved <= 2 * fairShare, moved + " copies instead of " + fairShare);
        }
    }

    @Test
    void allNodesHaveAndLeadAboutAsManyGroups() {
        for (int size = 1; size <= 40; size++) {
            List<MemberId> nodes = nodes(size);
            int[] copies = new int[size];
            int[] led = new int[size];
            GroupPlan plan = GroupPlan.ofMembers(nodes);
            for (int group = 0; group < SlotGroups.GROUPS; group++) {
                List<MemberId> wanted = wanted(group, nodes);
                wanted.forEach(each -> copies[nodes.indexOf(each)]++);
                led[nodes.indexOf(GroupPlacement.leader(group, plan, new Members(wanted, List.of()), nodes))]++;
            }
            assertIsEven(copies);
            assertIsEven(led);
        }
    }

    private static void assertIsEven(int[] counts) {
        IntSummaryStatistics all = Arrays.stream(counts).summaryStatistics();
        assertTrue(all.getMax() - all.getMin() <= 1, () -> Arrays.toString(counts));
    }

    @Test
    void theOrderOfTheNodesDoesNotMatter() {
        List<MemberId> reversed = new ArrayList<>(nodes(6));
        Collections.reverse(reversed);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            assertEquals(wanted(group, nodes(6)), wanted(group, reversed));
        }
    }
}
