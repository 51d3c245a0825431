package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.memory.SnapshotBudget;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The node is full with 100 MB, and has 16 MB of free heap. */
class SnapshotBudgetTest {
    private static final long MB = 1 << 20;

    private final NodeMemory memory = new NodeMemory(NodeRuntime.system());
    private long nowMs;
    private int drops;
    private final SnapshotBudget budget =
            new SnapshotBudget(memory.policy(), memory.usage(), () -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    private final SnapshotBudget.Account snapshot = budget.open(() -> drops++);

    @BeforeEach
    void fill() {
        memory.limits().heapBytes(100 * MB);
        memory.limits().headroomBytes(16 * MB);
        memory.usage().otherBytes(100 * MB);
    }

    @Test
    void writesWaitAboveAQuarterOfTheFreeHeap() {
        snapshot.copied(4 * MB);
        assertFalse(budget.holdsWrites());
        snapshot.copied(MB);
        assertTrue(budget.holdsWrites());
        snapshot.copied(-MB);
        assertFalse(budget.holdsWrites());
    }

    @Test
    void writesWaitOnlyForASnapshotThatAdvances() {
        snapshot.copied(5 * MB);
        snapshot.advanced(1000 * MB);
        nowMs += 1000;
        assertFalse(budget.holdsWrites());
        snapshot.advanced(MB);
        nowMs += 100;
        assertTrue(budget.holdsWrites());
        nowMs += 10;
        assertFalse(budget.holdsWrites());
    }

    @Test
    void onlyTheLargestSnapshotIsGivenUpAndFreed() {
        SnapshotBudget.Account other = budget.open(() -> {});
        snapshot.copied(7 * MB);
        other.copied(2 * MB);
        budget.tick();
        assertTrue(snapshot.isGivenUp());
        assertFalse(other.isGivenUp());
        assertFalse(budget.holdsWrites());
        assertEquals(1, drops);
        assertEquals(1, budget.givenUp());
        assertEquals(2 * MB, budget.keptBytes());
    }

    @Test
    void aSnapshotMayTakeAllOfTheFreeHeapUntilItsMeasurementIsConfirmed() {
        memory.limits().markHeapUnconfirmed(true);
        snapshot.copied(16 * MB);
        assertTrue(budget.holdsWrites());
        assertFalse(snapshot.isGivenUp());

        memory.limits().markHeapUnconfirmed(false);
        budget.tick();
        assertTrue(snapshot.isGivenUp());
    }

    @Test
    void flushedKeysCountOnlyWhenNewKeysNeedTheirRoom() {
        memory.usage().otherBytes(0);
        snapshot.removed(100 * MB);
        assertFalse(budget.holdsWrites() || snapshot.isGivenUp());
        memory.usage().otherBytes(9 * MB);
        budget.tick();
        assertTrue(snapshot.isGivenUp());
    }
}
