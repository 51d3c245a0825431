package dev.rondo.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.server.consensus.proto.RaftProtos.ClockReading;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long HOUR_MS = 3_600_000;

    private long trueMs = 1_700_000_000_000L;
    private final Node one = new Node("1", 0);
    private final Node two = new Node("2", 0);

    private final class Node {
        final NodeId id;
        final ClusterClock clock;
        long machineErrorMs;

        Node(String digit, long errorMs) {
            id = new NodeId(digit.repeat(40));
            machineErrorMs = errorMs;
            long startMs = trueMs;
            clock = new ClusterClock(
                    () -> trueMs + machineErrorMs, () -> TimeUnit.MILLISECONDS.toNanos(trueMs - startMs));
        }

        long errorMs() {
            return clock.nowMs() - trueMs;
        }
    }

    /** Some seconds later, only these nodes hear each other. */
    private void meet(Node... nodes) {
        trueMs += 5000;
        for (Node from : nodes) {
            for (Node to : nodes) {
                if (from != to) {
                    to.clock.heard(from.id, from.clock.reading());
                }
            }
        }
        List.of(nodes).forEach(node -> node.clock.tick());
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR_MS, -HOUR_MS})
    void aWrongClockIsOutvoted(long errorMs) {
        Node wrong = new Node("3", errorMs);
        meet(one, two, wrong);
        assertEquals(List.of(0L, 0L), List.of(one.errorMs(), wrong.errorMs()));
        meet(wrong);
        assertEquals(0, wrong.errorMs(), "also while it is cut off");
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR_MS, -HOUR_MS})
    void ofTwoClocksTheOneCountsThatHadAMajority(long errorMs) {
        meet(one, two);
        Node wrong = new Node("3", errorMs);
        meet(one, wrong);
        assertEquals(List.of(0L, 0L), List.of(one.errorMs(), wrong.errorMs()));
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR_MS, -HOUR_MS})
    void twoClocksThatDifferAgreeOnNothingUntilAThirdComes(long errorMs) {
        Node wrong = new Node("3", errorMs);
        meet(one, wrong);
        wrong.clock.leads();
        long readEarlierMs = wrong.clock.nowMs();
        assertFalse(wrong.clock.isAgreed(readEarlierMs));
        assertFalse(one.clock.isAgreed(trueMs));

        meet(one, two, wrong);

        assertTrue(wrong.clock.isAgreed(wrong.clock.nowMs()));
        assertFalse(wrong.clock.isAgreed(readEarlierMs));
    }

    @Test
    void aNodeThatLeadsWithoutOthersAgreesWithItself() {
        meet(one);
        assertFalse(one.clock.isAgreed(trueMs));

        one.clock.leads();

        assertTrue(one.clock.isAgreed(trueMs));
    }

    @Test
    void aJumpCountsOnlyWhenMostClocksHaveMadeIt() {
        meet(one, two);
        one.machineErrorMs = HOUR_MS;
        assertEquals(0, one.errorMs());
        two.machineErrorMs = HOUR_MS;
        meet(one, two);
        assertEquals(HOUR_MS, one.errorMs());
    }

    @Test
    void messagesThatHaveWaitedDuringAPauseDoNotSetTheTimeBack() {
        Node paused = new Node("3", 0);
        meet(one, two, paused);
        ClockReading late = one.clock.reading();
        trueMs += 10_000;
        paused.clock.heard(one.id, late);
        paused.clock.heard(two.id, late);
        paused.clock.tick();
        assertEquals(0, paused.errorMs());
    }

    @Test
    void aSingleNodeFollowsItsMachine() {
        one.machineErrorMs = HOUR_MS;
        meet(one);
        assertEquals(HOUR_MS, one.errorMs());
    }

    @Test
    void aClockThatLosesItsMajorityIsOutvotedInTheEnd() {
        Node ahead = new Node("3", HOUR_MS);
        two.machineErrorMs = HOUR_MS;
        meet(one, two, ahead);
        two.machineErrorMs = 0;
        for (int i = 0; i < ClusterClock.MAX_DISPUTED_TICKS; i++) {
            meet(one, two, ahead);
        }
        assertEquals(List.of(0L, 0L, 0L), List.of(one.errorMs(), two.errorMs(), ahead.errorMs()));
    }
}
