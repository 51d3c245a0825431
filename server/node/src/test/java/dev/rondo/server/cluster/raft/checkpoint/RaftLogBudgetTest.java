package dev.rondo.server.cluster.raft.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.node.NodeOptions;
import org.junit.jupiter.api.Test;

class RaftLogBudgetTest {
    private static final long MB = 1 << 20;
    private final RaftLogBudget budget = new RaftLogBudget(64 * MB);

    @Test
    void aGroupExceedsItsShareOnlyWhileOthersLeaveRoom() {
        assertEquals(8 * MB, budget.maxGroupBytes(64 * MB, false, 0));
        assertEquals(MB, budget.maxGroupBytes(65 * MB, false, 0));
    }

    @Test
    void copiesDelayCheckpointsUntilTheBudgetIsExceededByHalf() {
        assertEquals(64 * MB, budget.maxGroupBytes(64 * MB, true, 0));
        assertEquals(8 * MB, budget.maxGroupBytes(96 * MB, true, 0));
        assertEquals(MB, budget.maxGroupBytes(97 * MB, true, 0));
    }

    @Test
    void aNearlyFullHeapKeepsNoLogForAVoterThatIsAway() {
        assertTrue(budget.mayAwaitVoters(17 * MB));
        assertFalse(budget.mayAwaitVoters(16 * MB));
    }

    @Test
    void largeCheckpointsAreRarerWhileHalfOfTheBudgetIsFree() {
        assertEquals(8 * MB, budget.maxGroupBytes(32 * MB, false, 10 * MB));
        assertEquals(20 * MB, budget.maxGroupBytes(32 * MB, false, 40 * MB));
        assertEquals(8 * MB, budget.maxGroupBytes(33 * MB, false, 40 * MB));
    }

    @Test
    void theBudgetOfALargeHeapFollowsMaxmemory() {
        RaftLogBudget large = new RaftLogBudget(1024 * MB);
        assertEquals(large, large.forMaxmemory(0));
        assertEquals(large, large.forMaxmemory(Long.MAX_VALUE));
        assertEquals(100 * MB, large.forMaxmemory(512 * MB).totalBytes());
        assertEquals(budget, large.forMaxmemory(1));
    }

    @Test
    void onlyLargeLogsStopGrowingAtTwiceTheBudget() {
        assertFalse(budget.isFarExceeded(128 * MB, 128 * MB));
        assertFalse(budget.isFarExceeded(129 * MB, MB));
        assertTrue(budget.isFarExceeded(129 * MB, 2 * MB));
    }

    @Test
    void aSmallBudgetLowersTheLimitsOfEachGroup() {
        assertEquals(MB / 4, budget.options().keptLogBytes());
        assertEquals(2 * MB, budget.options().maxUnappliedBytes());
        assertEquals(NodeOptions.DEFAULT, new RaftLogBudget(1024 * MB).options());
    }
}
