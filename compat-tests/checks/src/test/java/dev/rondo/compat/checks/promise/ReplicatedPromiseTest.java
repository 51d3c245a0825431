package dev.rondo.compat.checks.promise;

import static dev.rondo.compat.checks.Story.GATEWAY;
import static dev.rondo.compat.checks.fault.FaultKind.BACKUP;
import static dev.rondo.compat.checks.fault.FaultKind.CUT_LINK;
import static dev.rondo.compat.checks.fault.FaultKind.FULL_DISK;
import static dev.rondo.compat.checks.fault.FaultKind.HANG;
import static dev.rondo.compat.checks.fault.FaultKind.ISOLATE;
import static dev.rondo.compat.checks.fault.FaultKind.JOIN;
import static dev.rondo.compat.checks.fault.FaultKind.KILL;
import static dev.rondo.compat.checks.fault.FaultKind.KILL_ALL;
import static dev.rondo.compat.checks.fault.FaultKind.LARGE_PACKETS_LOST;
import static dev.rondo.compat.checks.fault.FaultKind.LEAVE;
import static dev.rondo.compat.checks.fault.FaultKind.LOST_DISK;
import static dev.rondo.compat.checks.fault.FaultKind.ONE_WAY;
import static dev.rondo.compat.checks.fault.FaultKind.PARTITION;
import static dev.rondo.compat.checks.fault.FaultKind.PAUSE;
import static dev.rondo.compat.checks.fault.FaultKind.POWER_CUT;
import static dev.rondo.compat.checks.fault.FaultKind.SLOW_DISK;
import static dev.rondo.compat.checks.fault.FaultKind.STOP;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.Story;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 0 is the primary. Clients never know whether they are relayed. */
class ReplicatedPromiseTest {
    private static Story async(int nodes) {
        return new Story(Form.REPLICATED, Mode.ASYNC, nodes);
    }

    private static Story replica() {
        return new Story(Form.REPLICATED, Mode.REPLICA, 3);
    }

    private static boolean mayLose(Story story, long atMs) {
        return story.mayLose(0, GATEWAY, atMs);
    }

    private static boolean mayReadOld(Story story, long atMs) {
        return story.mayReadOld(0, GATEWAY, atMs);
    }

    @Test
    void aFailureExcusesSomethingOnlyIfItHitsThePrimary() {
        for (FaultKind kind : List.of(KILL, POWER_CUT, LOST_DISK, HANG, FULL_DISK, SLOW_DISK, ISOLATE, ONE_WAY)) {
            assertTrue(mayLose(async(3).fault(kind, 10_000, 15_000, 0).whole(20_000), 9_990), kind::words);
            Story story = async(3).fault(kind, 10_000, 15_000, 1).whole(20_000);
            assertFalse(mayLose(story, 9_990) || mayReadOld(story, 11_000), kind::words);
        }
    }

    @Test
    void orderlyChangesAndBriefPausesExcuseNothing() {
        for (FaultKind kind : List.of(STOP, JOIN, LEAVE, BACKUP, PAUSE)) {
            assertFalse(mayLose(async(3).fault(kind, 10_000, 10_300, 0).whole(20_000), 9_990), kind::words);
        }
    }

    @Test
    void aWriteThatBeganAfterTheCrashIsNotLost() {
        assertFalse(mayLose(async(3).fault(KILL, 10_000, 15_000, 0).whole(20_000), 10_200));
    }

    @Test
    void aPartitionExcusesNothingIfThePrimaryKeepsItsMajority() {
        assertFalse(mayLose(async(5).fault(PARTITION, 10_000, 15_000, 3, 4).whole(20_000), 10_100));
        assertTrue(mayLose(async(4).fault(PARTITION, 10_000, 15_000, 2, 3).whole(20_000), 10_100));
    }

    @Test
    void aLinkBetweenTwoReplicasDoesNotMatter() {
        assertFalse(mayLose(async(3).fault(CUT_LINK, 10_000, 15_000, 1, 2).whole(20_000), 12_000));
        assertTrue(mayLose(
                async(3).fault(LARGE_PACKETS_LOST, 10_000, 15_000, 0, 1, 2).whole(20_000), 14_000));
    }

    @Test
    void aPrimaryThatIsCutOffMustSoonStopWritingAndReading() {
        Story story = async(3).fault(ISOLATE, 10_000, 20_000, 0).whole(30_000);

        assertTrue(mayLose(story, 10_500) && mayReadOld(story, 10_500));
        assertFalse(mayLose(story, 14_000));
        assertFalse(mayReadOld(story, 14_000));
    }

    @Test
    void aPrimaryThatResumesMustSoonStopToo() {
        Story story = async(3).fault(HANG, 10_000, 15_000, 0).whole(30_000);

        assertTrue(mayLose(story, 15_100));
        assertFalse(mayLose(story, 25_000));
    }

    @Test
    void aDeadPrimaryShowsNoOldData() {
        assertFalse(mayReadOld(replica().fault(KILL, 10_000, 15_000, 0).whole(20_000), 12_000));
    }

    @Test
    void twoReplicasThatFailTogetherTakeTheMajorityAway() {
        Story story = async(3).fault(KILL, 10_000, 30_000, 1)
                .fault(KILL, 20_000, 30_000, 2)
                .whole(40_000);

        assertTrue(mayLose(story, 20_400));
        assertFalse(mayLose(story, 9_990));
    }

    @Test
    void afterAFailoverAnyNodeMayBeThePrimary() {
        assertTrue(mayLose(
                async(5).fault(KILL, 10_000, 30_000, 0)
                        .fault(KILL, 20_000, 30_000, 1)
                        .whole(40_000),
                19_990));
        assertFalse(mayLose(
                async(5).fault(KILL, 10_000, 30_000, 2)
                        .fault(KILL, 20_000, 30_000, 1)
                        .whole(40_000),
                19_990));
    }

    @Test
    void replicasThatLagLetACrashLoseMore() {
        Story story = async(3).fault(SLOW_DISK, 10_000, 30_000, 1)
                .fault(KILL, 20_000, 30_000, 0)
                .whole(40_000);

        assertTrue(mayLose(story, 12_000));
    }

    @Test
    void modeReplicaLosesWritesOnlyIfACrashMeetsASecondFailure() {
        assertFalse(mayLose(replica().fault(POWER_CUT, 10_000, 11_000, 0).whole(20_000), 9_990));
        assertFalse(mayLose(
                replica()
                        .fault(ISOLATE, 10_000, 15_000, 0)
                        .fault(HANG, 10_000, 15_000, 1)
                        .whole(20_000),
                9_990));
        assertFalse(mayLose(
                replica()
                        .fault(ISOLATE, 10_000, 15_000, 0)
                        .fault(KILL, 10_100, 15_000, 0)
                        .whole(20_000),
                9_990));
        assertTrue(mayLose(
                replica()
                        .fault(KILL, 10_000, 11_000, 1)
                        .fault(ISOLATE, 10_100, 19_000, 0)
                        .whole(20_000),
                9_990));
        assertTrue(mayLose(replica().fault(KILL_ALL, 10_000, 11_000, 0, 1, 2).whole(20_000), 9_990));
    }
}
