package dev.rondo.compat.checks.promise;

import static dev.rondo.compat.checks.Story.GATEWAY;
import static dev.rondo.compat.checks.Story.ns;
import static dev.rondo.compat.checks.Story.request;
import static dev.rondo.compat.checks.fault.FaultKind.BACKUP;
import static dev.rondo.compat.checks.fault.FaultKind.CLOCK_JUMP;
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
import static dev.rondo.compat.checks.fault.FaultKind.SLOW_LINK;
import static dev.rondo.compat.checks.fault.FaultKind.STOP;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.Story;
import dev.rondo.compat.checks.cluster.Durability.Aof;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.FaultKind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Four nodes. Slot 0 is on the nodes 0 and 1, slot 1 on the nodes 1 and 2, and so on. */
class ShardedPromiseTest {
    private static Story async() {
        return new Story(Form.SHARDED, Mode.ASYNC, 4);
    }

    private static Story replica() {
        return new Story(Form.SHARDED, Mode.REPLICA, 4);
    }

    // ---- one fault ----

    @Test
    void faultsThatLeaveAllNodesUpAndConnectedExcuseNothing() {
        for (FaultKind kind : List.of(STOP, JOIN, LEAVE, BACKUP, FULL_DISK, SLOW_DISK, PAUSE, LARGE_PACKETS_LOST)) {
            Story story = async().fault(kind, 10_000, 10_900, 0).whole(20_000);
            for (long atMs : List.of(9_990L, 10_500L, 15_000L)) {
                assertFalse(story.mayLose(0, GATEWAY, atMs) || story.mayReadOld(0, GATEWAY, atMs), kind::words);
            }
        }
    }

    @Test
    void aCrashLosesOnlyTheLastWritesOfItsVictim() {
        Story story = async().fault(KILL, 10_000, 12_000, 0).whole(20_000);

        assertTrue(story.mayLose(0, 0, 9_990));
        assertFalse(story.mayLose(0, 0, 8_000));
        assertFalse(story.mayLose(1, 1, 9_990));
    }

    @Test
    void aWriteThroughAGatewayIsLostOnlyWithThePrimaryOfItsSlot() {
        Story story = async().fault(KILL, 10_000, 12_000, 0).whole(20_000);

        assertTrue(story.mayLose(0, GATEWAY, 9_990));
        assertFalse(story.mayLose(3, GATEWAY, 9_990), "the victim was only its replica");
        assertFalse(story.mayLose(1, GATEWAY, 9_990));
    }

    @Test
    void aWriteThatBeganAfterTheCrashIsNotLost() {
        assertFalse(async().fault(KILL, 10_000, 12_000, 0).whole(20_000).mayLose(0, GATEWAY, 10_200));
    }

    @Test
    void aCrashExplainsNoOldData() {
        assertFalse(replica().fault(KILL, 10_000, 12_000, 0).whole(20_000).mayReadOld(0, 1, 11_000));
    }

    @Test
    void onlyAFrozenPrimaryShowsOldDataAndOnlyAfterItResumes() {
        Story story = replica().fault(HANG, 10_000, 15_000, 0).whole(20_000);

        assertTrue(story.mayReadOld(0, 0, 15_100));
        assertFalse(story.mayReadOld(0, 1, 15_100));
        assertFalse(story.mayReadOld(0, GATEWAY, 13_000));
        assertFalse(story.mayReadOld(2, GATEWAY, 15_100));
    }

    @Test
    void briefDelaysCountAsAFailureOnlyIfTheyAddUp() {
        assertFalse(async().faultOf(400, SLOW_LINK, 10_000, 15_000, 0, 1)
                .whole(20_000)
                .mayLose(0, 0, 12_000));
        assertTrue(async().faultOf(3_000, SLOW_LINK, 10_000, 15_000, 0, 1)
                .whole(20_000)
                .mayLose(0, 0, 12_000));
        assertTrue(async().fault(PAUSE, 10_000, 10_900, 0)
                .fault(PAUSE, 10_901, 11_800, 0)
                .whole(20_000)
                .mayLose(0, 0, 9_990));
    }

    @Test
    void modeReplicaLosesNothingIfOneNodeFailsOrIsCutOff() {
        for (FaultKind kind : List.of(KILL, POWER_CUT, LOST_DISK, HANG, ISOLATE, ONE_WAY)) {
            assertTrue(async().fault(kind, 10_000, 15_000, 0).whole(20_000).mayLose(0, 0, 9_990), kind::words);
            Story story = replica().fault(kind, 10_000, 15_000, 0).whole(20_000);
            assertFalse(story.mayLose(0, 0, 9_990) || story.mayLose(0, 1, 12_000), kind::words);
        }
    }

    // ---- splits ----

    @Test
    void aPartitionWithOneNodeOnASideLosesNothingInModeReplica() {
        assertFalse(replica().fault(PARTITION, 10_000, 15_000, 1).whole(20_000).mayLose(1, 2, 12_000));
        assertTrue(
                replica().fault(PARTITION, 10_000, 15_000, 0, 1).whole(20_000).mayLose(1, 2, 12_000));
    }

    @Test
    void inModeReplicaBothSidesHaveWhatWasAcknowledgedBeforeTheSplit() {
        assertFalse(
                replica().fault(PARTITION, 10_000, 15_000, 0, 1).whole(20_000).mayLose(1, 1, 9_900));
    }

    @Test
    void aSplitExcusesNothingInASlotWhoseOwnersAreOnOneSide() {
        Story story = async().fault(PARTITION, 10_000, 15_000, 0, 1).whole(20_000);

        for (int slot : List.of(0, 2)) {
            assertFalse(story.mayLose(slot, GATEWAY, 12_000) || story.mayReadOld(slot, GATEWAY, 12_000));
        }
        assertTrue(story.mayLose(3, GATEWAY, 12_000) && story.mayReadOld(3, GATEWAY, 12_000));
    }

    @Test
    void inModeReplicaOnlyTheNodeThatIsCutOffShowsOldData() {
        Story story = replica().fault(ISOLATE, 10_000, 15_000, 0).whole(20_000);

        assertTrue(story.mayReadOld(0, 0, 14_000));
        assertFalse(story.mayReadOld(0, 1, 14_000));
    }

    @Test
    void theLatestWriteLosesInAMergeOnlyIfTheClocksDiffer() {
        assertFalse(async().fault(ISOLATE, 10_000, 15_000, 0).whole(20_000).mayLoseLatest(0, 1, 14_000));
        assertTrue(afterJump(30_000).mayLoseLatest(0, 1, 14_000));
        assertFalse(afterJump(-30_000).mayLoseLatest(0, 1, 14_000));
    }

    private static Story afterJump(long amountMs) {
        return async().faultOf(amountMs, CLOCK_JUMP, 1_000, 2_000, 0)
                .whole(3_000)
                .fault(ISOLATE, 10_000, 15_000, 0)
                .whole(20_000);
    }

    @Test
    void onlyAMergeKeyByKeyTearsTransactions() {
        Request request = request(0, GATEWAY, 12_000);

        assertTrue(async().fault(ISOLATE, 10_000, 15_000, 0)
                .whole(20_000)
                .excuses()
                .allowsTearing(request, ns(21_000)));
        assertFalse(replica()
                .fault(ISOLATE, 10_000, 15_000, 0)
                .whole(20_000)
                .excuses()
                .allowsTearing(request, ns(21_000)));
        assertFalse(
                async().fault(KILL, 12_000, 15_000, 0).whole(20_000).excuses().allowsTearing(request, ns(21_000)));
    }

    // ---- overlapping faults ----

    @Test
    void afterABrokenLinkACrashLosesTheWritesSinceTheBreak() {
        Story story = async().fault(LARGE_PACKETS_LOST, 10_000, 30_000, 0, 1)
                .fault(KILL, 20_000, 25_000, 0)
                .whole(40_000);

        assertTrue(story.mayLoseLatest(0, 0, 11_000));
        assertFalse(story.mayLoseLatest(0, 0, 5_000));
        assertFalse(story.mayLoseLatest(2, 2, 11_000));
    }

    @Test
    void twoCrashesLoseWritesInModeReplicaOnlyIfBothHitCopiesOfTheSlot() {
        Story story = replica()
                .fault(KILL, 10_000, 30_000, 0)
                .fault(KILL, 12_000, 30_000, 1)
                .whole(40_000);

        assertTrue(story.mayLose(0, 1, 11_000));
        assertFalse(story.mayLose(1, 1, 11_000));
        assertFalse(story.mayLose(0, 0, 1_000), "the slot must wait for its data");
        assertTrue(story.resettingLostSlots().mayLose(0, 0, 1_000));
    }

    @Test
    void aCutOrHangAfterACrashLosesOldWritesOnlyIfLostSlotsAreReset() {
        for (FaultKind kind : List.of(ISOLATE, HANG)) {
            Story story = replica()
                    .fault(KILL, 10_000, 30_000, 0)
                    .fault(kind, 12_000, 30_000, 1)
                    .whole(40_000);

            assertFalse(story.mayLoseLatest(0, 0, 1_000), "the slot must wait for its data");
            assertTrue(story.resettingLostSlots().mayLoseLatest(0, 0, 1_000));
            assertFalse(story.mayLoseLatest(1, 1, 1_000), "the crash has hit no copy of this slot");
        }
    }

    @Test
    void aResetCanTakeWhatTheLastCopyHasAcknowledgedAfterItsHang() {
        Story story = async().fault(KILL, 10_000, 30_000, 0)
                .fault(HANG, 14_000, 30_000, 1)
                .whole(40_000);

        assertFalse(story.mayLose(0, 1, 31_000));
        assertTrue(story.resettingLostSlots().mayLose(0, 1, 31_000));
        assertFalse(story.mayLose(0, 2, 31_000), "another node has acknowledged it");
        assertFalse(story.mayLose(0, 1, 41_000), "the cluster was whole again");
    }

    @Test
    void twoCutsLoseOldWritesInAResetOnlyIfAnOwnerEndsBeforeTheMerge() {
        Story story =
                async().resettingLostSlots().fault(ISOLATE, 10_000, 30_000, 0).fault(ISOLATE, 10_500, 30_000, 1);
        assertFalse(story.mayLoseLatest(0, 0, 1_000));

        assertTrue(story.fault(KILL, 20_000, 25_000, 0).mayLoseLatest(0, 0, 1_000));
    }

    @Test
    void aBriefPauseAfterACrashResetsNoSlot() {
        Story story = replica()
                .fault(KILL, 10_000, 30_000, 0)
                .fault(PAUSE, 14_000, 14_300, 1)
                .whole(40_000);

        assertFalse(story.resettingLostSlots().mayLoseLatest(0, 0, 1_000));
    }

    @Test
    void aKillUndoesAWriteWithoutAReplyThatAFullDiskHasNotTaken() {
        Request unanswered = new Request(0, 0, Story.ns(11_000), Story.ns(14_000));
        Story kill = new Story(Form.SINGLE, Mode.ASYNC, 1).with(Aof.ALWAYS).fault(KILL, 12_000, 13_000, 0);
        Story fullDisk = new Story(Form.SINGLE, Mode.ASYNC, 1)
                .with(Aof.ALWAYS)
                .fault(FaultKind.FULL_DISK, 10_000, 15_000, 0)
                .fault(KILL, 12_000, 13_000, 0);

        assertFalse(kill.whole(20_000).excuses().allowsUndoing(unanswered, Story.ns(20_000)));
        assertTrue(fullDisk.whole(20_000).excuses().allowsUndoing(unanswered, Story.ns(20_000)));
        assertFalse(fullDisk.excuses().allowsUndoing(Story.request(0, 0, 11_000), Story.ns(20_000)), "it was answered");
    }

    @Test
    void faultsDoNotOverlapIfTheClusterWasWholeBetweenThem() {
        Story story = replica()
                .fault(KILL, 10_000, 11_000, 0)
                .whole(12_000)
                .fault(KILL, 12_000, 30_000, 1)
                .whole(40_000);

        assertFalse(story.mayLose(0, GATEWAY, 11_990));
    }

    @Test
    void aNodeThatDiesWhileItIsCutOffHasFailedOnlyOnce() {
        Story story = replica()
                .fault(ISOLATE, 10_000, 20_000, 0)
                .fault(KILL, 15_000, 25_000, 0)
                .whole(40_000);

        assertFalse(story.mayLose(0, 0, 9_990) || story.mayLose(0, 1, 14_000));
    }

    // ---- disks ----

    @Test
    void theDisksLackWhatAppendfsyncAllows() {
        assertFalse(allDie(POWER_CUT, Aof.ALWAYS).mayLose(0, 0, 99_999));
        assertTrue(allDie(POWER_CUT, Aof.EVERYSEC).mayLose(0, 0, 98_500));
        assertFalse(allDie(POWER_CUT, Aof.EVERYSEC).mayLose(0, 0, 97_000));
        assertTrue(allDie(POWER_CUT, Aof.NO).mayLose(0, 0, 70_000));
        assertFalse(allDie(POWER_CUT, Aof.NO).mayLose(0, 0, 60_000));
        assertFalse(allDie(KILL_ALL, Aof.NO).mayLose(0, 0, 99_999));
        assertTrue(allDie(KILL_ALL, Aof.OFF).mayLose(0, 0, 1));
        assertTrue(allDie(STOP, Aof.OFF).mayLose(0, 0, 1));
        assertFalse(allDie(STOP, Aof.EVERYSEC).mayLose(0, 0, 99_990));
    }

    private static Story allDie(FaultKind kind, Aof aof) {
        return async().with(aof).fault(kind, 100_000, 101_000, 0, 1, 2, 3).whole(110_000);
    }

    @Test
    void aPowerCutOfSomeNodesCostsOnlyTheSlotsThatHaveNoOtherCopy() {
        Story story = replica()
                .with(Aof.EVERYSEC)
                .fault(POWER_CUT, 10_000, 11_000, 0, 1)
                .whole(20_000);

        assertTrue(story.mayLose(0, 0, 9_000));
        assertFalse(story.mayLose(1, 1, 9_000));
    }

    @Test
    void aSlowDiskLacksAllWritesSinceItBecameSlow() {
        Story story = new Story(Form.SINGLE, Mode.ASYNC, 1)
                .with(Aof.EVERYSEC)
                .fault(SLOW_DISK, 10_000, 30_000, 0)
                .fault(POWER_CUT, 20_000, 21_000, 0)
                .whole(40_000);

        assertTrue(story.mayLose(0, GATEWAY, 11_000));
        assertFalse(story.mayLose(0, GATEWAY, 7_000));
    }

    @Test
    void theLastSecondDoesNotCountTheTimeOfAFreeze() {
        Story story = new Story(Form.SINGLE, Mode.ASYNC, 1)
                .with(Aof.EVERYSEC)
                .fault(HANG, 1_000, 5_000, 0)
                .fault(HANG, 10_000, 19_900, 0)
                .fault(POWER_CUT, 20_000, 21_000, 0)
                .whole(40_000);

        assertTrue(story.mayLose(0, GATEWAY, 9_500));
        assertFalse(story.mayLose(0, GATEWAY, 7_000));
    }

    @Test
    void aSingleServerThatStopsOnAFullDiskLosesOnlyWhatTheDiskHasNotTaken() {
        Story story = new Story(Form.SINGLE, Mode.ASYNC, 1)
                .with(Aof.EVERYSEC)
                .fault(FULL_DISK, 9_000, 20_000, 0)
                .fault(STOP, 10_000, 25_000, 0)
                .whole(30_000);

        assertTrue(story.mayLose(0, 0, 9_500));
        assertFalse(story.mayLose(0, 0, 5_000));
    }

    @Test
    void aSingleServerLosesNothingInAStopOrAFreeze() {
        for (FaultKind kind : List.of(STOP, HANG)) {
            assertFalse(new Story(Form.SINGLE, Mode.ASYNC, 1)
                    .fault(kind, 10_000, 15_000, 0)
                    .whole(20_000)
                    .mayLose(0, GATEWAY, 9_990));
        }
    }
}
