package dev.rondo.server.consensus.placement;

import static dev.rondo.server.consensus.placement.PlannedNode.State.AWAY;
import static dev.rondo.server.consensus.placement.PlannedNode.State.LEAVING;
import static dev.rondo.server.consensus.placement.PlannedNode.State.OVERDUE;
import static dev.rondo.server.consensus.placement.PlannedNode.State.UP;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaPlannerTest {
    private GroupPlan plan = GroupPlan.NONE;

    /** Plans for nodes with the numbers from 0 on. The first {@code voters} of them vote now. */
    private String plan(int voters, PlannedNode.State... states) {
        List<Long> present = LongStream.range(0, voters).boxed().toList();
        List<PlannedNode> nodes = IntStream.range(0, states.length)
                .mapToObj(i -> new PlannedNode(i, states[i], NodeProfile.UNKNOWN))
                .toList();
        plan = ReplicaPlanner.plan(plan, new GroupStatus(present, List.of(), present, 0), nodes);
        return plan.voters(0).stream().map(String::valueOf).collect(Collectors.joining());
    }

    @Test
    void everyNodeThatIsUpVotes() {
        assertEquals("0123456", plan(1, UP, UP, UP, UP, UP, UP, UP));
    }

    @Test
    void aGroupOfThreeKeepsAnAbsentVoter() {
        assertEquals("012", plan(3, UP, UP, AWAY));
        assertEquals("012", plan(3, UP, UP, OVERDUE));
    }

    @Test
    void aNewNodeReplacesAnAbsentVoterUnlessThatReturns() {
        assertEquals("013", plan(3, UP, UP, AWAY, UP));
        assertEquals("013", plan(4, UP, UP, AWAY, UP));
        assertEquals("0123", plan(4, UP, UP, UP, UP));
    }

    @Test
    void aReplacedVoterThatReturnsTakesThePlaceOfAnotherAbsentOne() {
        assertEquals("01245", plan(5, UP, UP, UP, AWAY, AWAY, UP));
        assertEquals("01235", plan(6, UP, UP, UP, UP, AWAY, UP));
    }

    @Test
    void aReplacementThatDiesGivesThePlaceBack() {
        assertEquals("013", plan(3, UP, UP, AWAY, UP));
        assertEquals("012", plan(3, UP, UP, AWAY, AWAY));
    }

    @Test
    void aGroupOfFourDropsAnOverdueVoter() {
        assertEquals("0123", plan(4, UP, UP, AWAY, UP));
        assertEquals("013", plan(4, UP, UP, OVERDUE, UP));
    }

    @Test
    void nodesLeaveDownToTheLastOne() {
        assertEquals("0", plan(2, UP, LEAVING));
        assertEquals("0", plan(1, LEAVING));
    }

    @Test
    void thePresentLeaderIsThePlannedOneUnlessItLeaves() {
        plan(3, LEAVING, UP, UP);
        assertEquals(List.of(2L, 1L), plan.ledBy(2).voters(0));
        assertEquals(List.of(1L, 2L), plan.ledBy(0).voters(0));
    }

    @Test
    void onlyOddSizesFromThreeHaveNoWarning() {
        assertEquals(
                List.of(3, 5),
                IntStream.rangeClosed(1, 6)
                        .filter(size -> ReplicaPlanner.sizeWarning(size) == null)
                        .boxed()
                        .toList());
    }
}
