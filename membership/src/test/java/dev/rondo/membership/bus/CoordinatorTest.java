package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.RestoredReplicas;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CoordinatorTest extends CoordinatorFixture {
    private static final long LIMIT_BYTES = 16_000_000;

    @Test
    void whoDoesNotLeadDoesNothing() {
        Coordinator.Step step = coordinator(alone(), SlotTable.NONE).step(5);
        assertTrue(step.ask().isEmpty());
        assertNull(step.publish());
        assertEquals(Long.MAX_VALUE, step.waitNs());
    }

    @Test
    void everybodyIsAskedOnceAndPlannedWhenAllAnswered() {
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(3, both, 0);
        assertEquals(both, coordinator.step(0).ask());
        answer(coordinator, a, SlotTable.NONE, 1 * MS);
        Coordinator.Step waiting = coordinator.step(1 * MS);
        assertTrue(waiting.ask().isEmpty());
        assertNull(waiting.publish());
        answer(coordinator, b, SlotTable.NONE, 2 * MS);
        SlotTable table = published(coordinator.step(2 * MS));
        assertEquals(List.of(a, b).size(), table.members().size());
        assertTrue(table.isBorn(0));
        assertEquals(3L, table.epoch() >>> SlotTable.COUNTER_BITS);
        assertNull(coordinator.step(60 * MS).publish(), "nothing new");
    }

    @Test
    void aFlushThatOnlyOneNodeHasReportedMovesNoSlotsAtOnce() {
        Coordinator coordinator = coordinator(alone().withReplicas(0), halves());
        coordinator.lead(9, both, 0);
        reportSlotBytes(coordinator, a, 1000, 0);
        reportSlotBytes(coordinator, b, 1000, 0);
        coordinator.step(20_000 * MS);

        reportSlotBytes(coordinator, a, 0, 30_000 * MS);

        assertSlotsMoveOnlyWhenTheDifferenceHasLasted(coordinator);
    }

    @Test
    void aNodeThatGetsItsHeapBackHasTimeToFillIt() {
        Coordinator coordinator = coordinator(alone().withReplicas(0), halves());
        coordinator.lead(9, both, 0);
        reportSlotBytes(coordinator, a, 500, LIMIT_BYTES / 4, 0);
        reportSlotBytes(coordinator, b, 1000, 0);
        coordinator.step(20_000 * MS);

        reportSlotBytes(coordinator, a, 500, 30_000 * MS);

        assertSlotsMoveOnlyWhenTheDifferenceHasLasted(coordinator);
    }

    /** The difference was reported at second 30. */
    private static void assertSlotsMoveOnlyWhenTheDifferenceHasLasted(Coordinator coordinator) {
        coordinator.step(31_000 * MS);
        assertFalse(coordinator.newest().hasMoves());

        coordinator.step(41_000 * MS);
        assertTrue(coordinator.newest().hasMoves(), "the difference has lasted");
    }

    private void reportSlotBytes(Coordinator coordinator, Member member, long bytes, long nowNs) {
        reportSlotBytes(coordinator, member, bytes, LIMIT_BYTES, nowNs);
    }

    private void reportSlotBytes(Coordinator coordinator, Member member, long bytes, long watermarkBytes, long nowNs) {
        SlotTable table = coordinator.newest();
        BitSet slots = table.primarySlots(member.id());
        SlotSizes sizes = SlotSizes.of(slot -> slots.get(slot) ? bytes : 0);
        long usedBytes = bytes * slots.cardinality();
        SlotReport report = new SlotReport(
                        member, table.epoch(), table, SlotInventory.of(slots, new BitSet(), slot -> 1))
                .with(new MemoryReport(
                        LIMIT_BYTES, LIMIT_BYTES, LIMIT_BYTES, watermarkBytes, usedBytes, false, sizes, new BitSet()));
        coordinator.report(Identity.of(member), report, coordinator.round(), ++number, nowNs);
    }

    @Test
    void epochsGrowBeyondEverythingSeen() {
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, both, 0);
        SlotTable.Builder far = SlotTable.builder(77L << SlotTable.COUNTER_BITS, List.of(a));
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            far.owners(slot, List.of(a.id()));
        }
        answer(coordinator, a, far.build(), 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        assertTrue(published(coordinator.step(0)).epoch() > 77L << SlotTable.COUNTER_BITS);
    }

    @Test
    void aSilentMemberKeepsItsSlotsAndNothingIsGivenUpForIt() {
        BusConfig config = alone().withReplicas(0).withLostSlots(LostSlotPolicy.RESET);
        Coordinator coordinator = coordinator(config, halves());
        coordinator.lead(9, both, 0);
        answer(coordinator, a, halves(), 0);
        long patienceNs = config.reportTimeoutMs() * MS;
        assertNull(coordinator.step(patienceNs - 1).publish());
        SlotTable table = published(coordinator.step(patienceNs));
        assertEquals(b, table.primary(16383));
        assertFalse(table.isBorn(16383));
        answer(coordinator, a, table, patienceNs);
        coordinator.step(patienceNs + 20 * MS);
        assertEquals(List.of(Identity.of(b)), coordinator.step(2 * patienceNs).ask(), "it is asked again");
    }

    @Test
    void inModeReplicaTheTablesOfALoneNodeDoNotOvertakeThoseOfTheOthers() {
        BusConfig config = alone().withOthers(Map.of("commit-mode", "replica"));
        SlotTable before = halves().with(ClusterSettings.agreed(ClusterSettings.NONE, List.of(config.settings())));
        Coordinator lone = coordinator(config, before);
        lone.lead(20, List.of(Identity.of(a)), 0);
        answer(lone, a, before, 0);
        Coordinator others = coordinator(config, before);
        others.lead(10, List.of(Identity.of(b), Identity.of(c)), 0);
        answer(others, b, before, 0);
        answer(others, c, before, 0);

        assertTrue(published(lone.step(0)).epoch() < published(others.step(0)).epoch());
    }

    @Test
    void aNodeThatWasAloneWaitsLongerForSilentMembers() {
        SlotTable own =
                SlotTable.builder(500, List.of(a)).owners(0, List.of(a.id())).build();
        Coordinator coordinator = coordinator(alone(), own);
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        answer(coordinator, a, own, 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        long patienceNs = 5L * alone().reportTimeoutMs() * MS;

        assertNull(coordinator.step(patienceNs - 1).publish());
        published(coordinator.step(patienceNs));
    }

    @Test
    void ifWritesNeedAConfirmationANodeThatWasAloneWaitsForEveryReport() {
        SlotTable own =
                SlotTable.builder(500, List.of(a)).owners(0, List.of(a.id())).build();
        Coordinator coordinator = coordinator(alone(), own);
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        SlotReport report = new SlotReport(a, own.epoch(), own, SlotInventory.NONE.withOnlyAcknowledged(true));
        coordinator.report(Identity.of(a), report, coordinator.round(), 1, 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        long lateNs = 100L * alone().reportTimeoutMs() * MS;

        Coordinator.Step step = coordinator.step(lateNs);
        assertNull(step.publish());
        assertEquals(List.of(Identity.of(c)), step.ask());
        assertEquals(alone().reportTimeoutMs() * MS, step.waitNs());

        answer(coordinator, c, SlotTable.NONE, lateNs);
        published(coordinator.step(lateNs));
    }

    /** The others have just promoted c, and no report shows that yet. */
    @Test
    void ifWritesNeedAConfirmationThePlanStartsFromTheTableOfTheOthers() {
        SlotTable own =
                SlotTable.builder(500, List.of(a)).owners(0, List.of(a.id())).build();
        SlotTable others = SlotTable.builder(400, List.of(b, c))
                .owners(0, List.of(c.id(), b.id()))
                .build();
        Coordinator coordinator = coordinator(alone(), own);
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        assertTrue(coordinator.knownEpoch() < others.epoch(), "the others must send their table");

        Stream.of(
                        new SlotReport(a, 500, own, firstSlot(true)),
                        new SlotReport(b, 400, others, SlotInventory.NONE),
                        new SlotReport(c, 300, SlotTable.NONE, firstSlot(false)))
                .forEach(each -> coordinator.report(Identity.of(each.member()), each, coordinator.round(), 1, 0));

        SlotTable next = published(coordinator.step(0));
        assertEquals(c, next.primary(0));
        assertTrue(next.epoch() > own.epoch());
    }

    @Test
    void anotherClusterDoesNotEraseWhatANodeServesOnlyFromItsDisk() {
        SlotInventory served = firstSlot(true);
        SlotInventory fromDisk = served.withRestored(RestoredReplicas.of(served.primary(), slot -> 1, slot -> 1));
        SlotReport lone = new SlotReport(a, 5, SlotTable.NONE, fromDisk, ClusterSettings.NONE, 2);
        SlotReport other = new SlotReport(b, 6, SlotTable.NONE, served, ClusterSettings.NONE, 1);

        assertTrue(new ClusterIds(List.of(lone, other), SlotTable.NONE).isForeign(lone));
    }

    /** Slot 0 as primary or as a copy from a, while writes need a confirmation. */
    private SlotInventory firstSlot(boolean isServed) {
        BitSet first = BitSet.valueOf(new long[] {1});
        BitSet none = new BitSet();
        return SlotInventory.of(
                        isServed ? first : none,
                        isServed ? none : first,
                        none,
                        none,
                        slot -> 1,
                        SlotMap.all(isServed ? null : Identity.of(a)))
                .withOnlyAcknowledged(true);
    }

    @Test
    void whoStoodStillTakesNobodyForSilentMeanwhile() {
        BusConfig config = alone().withReplicas(0);
        Coordinator coordinator = coordinator(config, halves());
        coordinator.lead(9, both, 0);
        answer(coordinator, a, halves(), 0);
        long patienceNs = config.reportTimeoutMs() * MS;
        coordinator.stoodStill(10 * patienceNs);
        assertNull(coordinator.step(10 * patienceNs).publish());
        published(coordinator.step(11 * patienceNs));
    }

    private void answer(Coordinator coordinator, Member member, ClusterSettings settings, long nowNs) {
        SlotReport report = new SlotReport(member, 0, SlotTable.NONE, SlotInventory.NONE, settings, 0);
        coordinator.report(Identity.of(member), report, coordinator.round(), ++number, nowNs);
    }

    @Test
    void aMemberIsNotRefusedForWhatItSaidBeforeItJoined() {
        BusConfig config = alone().withReplicas(0).withOthers(Map.of("commit-mode", "replica"));
        Coordinator coordinator = coordinator(config, SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answer(coordinator, a, config.settings(), 0);
        answer(coordinator, b, config.settings(), 0);
        ClusterSettings agreed = published(coordinator.step(0)).settings();

        answer(coordinator, a, agreed.changed(Map.of("commit-mode", "async"), 1), 1 * MS);
        Coordinator.Step step = coordinator.step(1000 * MS);
        assertEquals(Map.of(), step.refuse());
        assertEquals("async", published(step).settings().text("commit-mode", ""));

        coordinator.lead(2, List.of(Identity.of(a), Identity.of(c)), 1001 * MS);
        answer(coordinator, a, agreed, 1001 * MS);
        answer(coordinator, c, config.settings(), 1001 * MS);
        assertEquals(1, coordinator.step(2000 * MS).refuse().size(), "c is new, and was configured for more");
    }

    @Test
    void aClusterIsBornOnceAllAreThereThatStartTogether() {
        BusConfig threeSeeds = BusConfig.of("127.0.0.1", 1, List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"));
        Coordinator coordinator = coordinator(threeSeeds, SlotTable.NONE);
        coordinator.lead(1, both, 0);
        coordinator.awaits(1);
        answer(coordinator, a, SlotTable.NONE, 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        assertNull(coordinator.step(2000 * MS).publish(), "c is known to come");
        coordinator.lead(2, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 2000 * MS);
        coordinator.awaits(0);
        answer(coordinator, a, SlotTable.NONE, 2000 * MS);
        answer(coordinator, b, SlotTable.NONE, 2000 * MS);
        answer(coordinator, c, SlotTable.NONE, 2000 * MS);
        assertEquals(3, published(coordinator.step(2000 * MS)).members().size(), "nobody else is to come");
    }

    @Test
    void aClusterIsBornWithoutThoseWhoDoNotComeAfterAll() {
        BusConfig threeSeeds = BusConfig.of("127.0.0.1", 1, List.of("127.0.0.1:2", "127.0.0.1:3"));
        Coordinator coordinator = coordinator(threeSeeds, SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answer(coordinator, a, SlotTable.NONE, 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        Coordinator.Step quiet = coordinator.step(0);
        assertNull(quiet.publish(), "the third seed may be about to start");
        published(coordinator.step(quiet.waitNs()));
    }

    @Test
    void whoDoesNotSayThatItActsByTheNewestTableGetsItAgain() {
        BusConfig config = alone();
        long patienceNs = config.reportTimeoutMs() * MS;
        Coordinator coordinator = coordinator(config, SlotTable.NONE);
        coordinator.lead(3, both, 0);
        coordinator.step(0);
        answer(coordinator, a, SlotTable.NONE, 0);
        answer(coordinator, b, SlotTable.NONE, 0);
        SlotTable table = published(coordinator.step(0));
        answer(coordinator, a, table, 1 * MS);
        Coordinator.Step patient = coordinator.step(21 * MS);
        assertEquals(List.of(), patient.remind());
        assertTrue(patient.waitNs() <= patienceNs - 21 * MS, "it looks again in time: " + patient.waitNs());

        for (int times = 1; times <= 3; times++) {
            Coordinator.Step step = coordinator.step(times * patienceNs);
            assertEquals(List.of(Identity.of(b)), step.remind());
            assertEquals(List.of(Identity.of(b)), step.ask(), "it says when it has it");
            assertEquals(List.of(), coordinator.step(times * patienceNs + MS).remind());
        }
        answer(coordinator, b, table, 3 * patienceNs + 2 * MS);
        coordinator.step(3 * patienceNs + 30 * MS);
        Coordinator.Step quiet = coordinator.step(4 * patienceNs);
        assertEquals(List.of(), quiet.remind());
        assertEquals(Long.MAX_VALUE, quiet.waitNs());
    }

    @Test
    void theTableOfTheOtherSideOfASplitIsNotRepeatedToTheMembers() {
        Coordinator coordinator = coordinator(alone().withReplicas(0), halves());
        coordinator.lead(9, List.of(Identity.of(a), Identity.of(b), Identity.of(c)), 0);
        coordinator.step(0);
        answer(coordinator, a, halves(), 0);
        answer(coordinator, b, halves(), 0);
        assertNull(coordinator.step(2000 * MS).publish(), "c is silent, so nothing changes");

        answer(coordinator, c, SlotTable.ofOne(900, c).with(halves().settings()), 2001 * MS);

        assertEquals(List.of(), coordinator.step(2001 * MS).remind());
    }

    @Test
    void slotsOfAMemberThatLeftAreGivenUpOnlyIfSoConfigured() {
        for (LostSlotPolicy policy : LostSlotPolicy.values()) {
            Coordinator coordinator = coordinator(alone().withReplicas(0).withLostSlots(policy), halves());
            coordinator.lead(9, List.of(Identity.of(a)), 0);
            answer(coordinator, a, halves(), 0);
            SlotTable table = published(coordinator.step(0));
            assertEquals(policy == LostSlotPolicy.RESET ? a : null, table.primary(16383));
        }
    }

    /** A table can name a member whose copy is gone, because the member's report was older. */
    @Test
    void aSlotWhosePrimaryHasNoDataIsResetAlthoughItsOwnersStay() {
        Coordinator coordinator = coordinator(alone().withReplicas(0).withLostSlots(LostSlotPolicy.RESET), halves());
        coordinator.lead(9, both, 0);
        answer(coordinator, a, halves(), 0);
        SlotReport empty = new SlotReport(b, halves().epoch(), halves(), SlotInventory.NONE);
        coordinator.report(Identity.of(b), empty, coordinator.round(), ++number, 0);

        SlotTable reset = published(coordinator.step(20 * MS));
        assertEquals(b, reset.primary(16383));
        assertTrue(reset.isBorn(16383));
        answer(coordinator, a, reset, 20 * MS);
        assertNull(coordinator.step(40 * MS).publish(), "b has not seen the table yet");
        answer(coordinator, b, reset, 40 * MS);
        assertNull(coordinator.step(60 * MS).publish(), "b serves the slot");
    }

    @Test
    void aClusterIsBornOnlyAfterAQuietMomentWhenOthersAreExpected() {
        BusConfig config = BusConfig.of("127.0.0.1", 17001, List.of("127.0.0.1:17002"));
        Coordinator coordinator = coordinator(config, SlotTable.NONE);
        coordinator.lead(1, List.of(Identity.of(a)), 0);
        answer(coordinator, a, SlotTable.NONE, 0);
        Coordinator.Step step = coordinator.step(0);
        assertNull(step.publish());
        assertTrue(step.waitNs() > 0 && step.waitNs() < 1000 * MS);
        published(coordinator.step(step.waitNs()));
    }

    @Test
    void anOlderReportDoesNotReplaceANewerOne() {
        Coordinator coordinator = coordinator(alone().withReplicas(0), halves());
        coordinator.lead(9, both, 0);
        answer(coordinator, a, halves(), 0);
        answer(coordinator, b, halves(), 0);
        SlotReport empty = new SlotReport(b, 500, SlotTable.NONE, SlotInventory.NONE);
        coordinator.report(Identity.of(b), empty, coordinator.round(), 1, 0);
        assertNull(coordinator.step(0).publish(), "all is as the table says");
    }

    /** Answers with copies of all slots from a disk that has this table. */
    private void answerFromDisk(Coordinator coordinator, Member member, SlotTable kept) {
        BitSet all = new BitSet();
        all.set(0, SlotTable.SLOTS);
        SlotInventory slotInventory = SlotInventory.NONE.withRestored(RestoredReplicas.of(all, slot -> 1, slot -> 1));
        SlotReport report = new SlotReport(member, 0, kept, slotInventory, ClusterSettings.NONE, kept.clusterId());
        coordinator.report(Identity.of(member), report, coordinator.round(), ++number, 0);
    }

    /** A table in which these members own all slots. */
    private static SlotTable ownedBy(long clusterId, long epoch, Member... members) {
        SlotTable.Builder builder = SlotTable.builder(epoch, List.of(members));
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            builder.owners(slot, Stream.of(members).map(Member::id).toList());
        }
        return builder.build().numbered(clusterId, epoch);
    }

    @Test
    void aNodeWithAnEmptyFolderWaitsForTheNodesThatItKnowsOf() {
        BusConfig config = alone().withSeeds(List.of("127.0.0.1:17002")).withDiskWait(60_000);
        Coordinator coordinator = coordinator(config, SlotTable.NONE);
        coordinator.lead(1, List.of(Identity.of(a)), 0);
        answer(coordinator, a, SlotTable.NONE, 0);
        assertEquals(5_000 * MS, coordinator.step(0).waitNs(), "it wakes up for its warning");
        assertEquals(55_000 * MS, coordinator.step(5_000 * MS).waitNs());
        assertNull(coordinator.step(59_999 * MS).publish());
        assertNotEquals(0, published(coordinator.step(60_000 * MS)).clusterId());
    }

    /** As in Kubernetes, where all nodes have the same list of host names. */
    @Test
    void emptyNodesDoNotWaitForTheirOwnNames() {
        BusConfig config =
                alone().withSeeds(List.of("rondo-0:17001", "rondo-1:17001")).withDiskWait(60_000);
        Coordinator coordinator = coordinator(config, SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answer(coordinator, a, SlotTable.NONE, 0);
        answer(coordinator, b, SlotTable.NONE, 0);

        assertNotEquals(0, published(coordinator.step(1_000 * MS)).clusterId());
    }

    @Test
    void ofTwoDisksOfDifferentClustersTheOneWithTheOlderTableIsRefused() {
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answerFromDisk(coordinator, a, ownedBy(7, 100, a));
        answerFromDisk(coordinator, b, ownedBy(8, 200, b));
        Coordinator.Step step = coordinator.step(0);
        assertEquals(Map.of(Identity.of(a), ClusterIds.REFUSAL), step.refuse());
        assertEquals(List.of(b), published(step).members());
        assertEquals(8, published(step).clusterId());
    }

    /** Answers as a member that follows a table, and has copies of these slots that it does not serve. */
    private void answerRunning(Coordinator coordinator, Member member, SlotTable table, BitSet restored) {
        SlotInventory slotInventory = SlotInventory.of(table.primarySlots(member.id()), new BitSet(), slot -> 1)
                .withRestored(RestoredReplicas.of(restored, slot -> 1, slot -> 1));
        SlotReport report =
                new SlotReport(member, table.epoch(), table, slotInventory, ClusterSettings.NONE, table.clusterId());
        coordinator.report(Identity.of(member), report, coordinator.round(), ++number, 0);
    }

    /** Otherwise, the nodes with the data of the waiting cluster would be admitted later, and lose it. */
    @ParameterizedTest
    @ValueSource(longs = {1, 9})
    void aClusterThatWaitsForItsDataDoesNotPassItsIdOnToOneThatServes(long waitingId) {
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answerRunning(coordinator, a, ownedBy(5, 100, a), new BitSet());
        answerRunning(
                coordinator, b, SlotTable.builder(200, List.of(b)).build().numbered(waitingId, 200), new BitSet());
        assertEquals(5, published(coordinator.step(0)).clusterId());
    }

    @Test
    void aNodeThatFetchesACopyAgainIsNotRefusedWhenTwoClustersMerge() {
        Member d = Samples.member(4);
        BitSet fetched = new BitSet();
        fetched.set(7);
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, Stream.of(a, b, c, d).map(Identity::of).toList(), 0);
        answerRunning(coordinator, a, ownedBy(5, 100, a, b), new BitSet());
        answerRunning(coordinator, b, ownedBy(5, 100, a, b), fetched);
        answerRunning(coordinator, c, ownedBy(6, 200, c, d), new BitSet());
        answerRunning(coordinator, d, ownedBy(6, 200, c, d), fetched);
        assertEquals(4, published(coordinator.step(0)).members().size());
    }

    /** A table of cluster 6. The first member serves all slots except slot 0. */
    private static SlotTable withoutTheFirstSlot(Member... members) {
        SlotTable.Builder table = SlotTable.builder(200, List.of(members));
        IntStream.range(1, SlotTable.SLOTS).forEach(slot -> table.owners(slot, List.of(members[0].id())));
        return table.build().numbered(6, 200);
    }

    private static BitSet firstSlot() {
        return BitSet.valueOf(new long[] {1});
    }

    @Test
    void aClusterThatWaitsForSomeSlotsKeepsItsDataFromOneThatServesFewer() {
        Member d = Samples.member(4);
        SlotTable most = withoutTheFirstSlot(b, d);
        SlotTable one =
                SlotTable.builder(100, List.of(a)).owners(0, List.of(a.id())).build();
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, Stream.of(a, b, d).map(Identity::of).toList(), 0);
        answerRunning(coordinator, a, one.numbered(5, 100), new BitSet());
        answerRunning(coordinator, b, most, firstSlot());
        Coordinator.Step step = coordinator.step(alone().reportTimeoutMs() * MS);
        assertEquals(Set.of(Identity.of(b)), step.refuse().keySet());
        assertEquals(List.of(a), published(step).members(), "the silent member is left out");
        assertEquals(5, published(step).clusterId());
    }

    @Test
    void aClusterThatWaitsForSomeSlotsWinsAgainstOneThatServesNone() {
        SlotTable most = withoutTheFirstSlot(b);
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, both, 0);
        answerRunning(coordinator, a, SlotTable.builder(100, List.of(a)).build().numbered(5, 100), new BitSet());
        answerRunning(coordinator, b, most, firstSlot());
        Coordinator.Step step = coordinator.step(0);
        assertEquals(Set.of(), step.refuse().keySet());
        assertEquals(6, published(step).clusterId());
    }

    @Test
    void aClusterThatWaitsForASlotKeepsItsDataFromAForeignReplica() {
        SlotTable most = withoutTheFirstSlot(b);
        SlotTable foreign = SlotTable.builder(100, List.of(a, c))
                .owners(0, List.of(c.id(), a.id()))
                .build()
                .numbered(5, 100);
        SlotInventory replica = SlotInventory.of(new BitSet(), firstSlot(), slot -> 1);
        Coordinator coordinator = coordinator(alone(), SlotTable.NONE);
        coordinator.lead(1, both, 0);
        SlotReport report = new SlotReport(a, 100, foreign, replica, ClusterSettings.NONE, 5);
        coordinator.report(Identity.of(a), report, coordinator.round(), ++number, 0);
        answerRunning(coordinator, b, most, firstSlot());
        assertEquals(Set.of(Identity.of(b)), coordinator.step(0).refuse().keySet());
    }

    @Test
    void theTableOfARefusedNodeChangesNothing() {
        SlotTable own = ownedBy(5, 100, a).with(settingOfReplicas("1").withVersion(ClusterVersion.CURRENT));
        Coordinator coordinator = coordinator(alone(), own);
        coordinator.lead(1, both, 0);
        answerRunning(coordinator, a, own, new BitSet());
        answerFromDisk(coordinator, b, ownedBy(6, 200, b).with(settingOfReplicas("2")));
        assertEquals(Set.of(Identity.of(b)), coordinator.step(0).refuse().keySet());
        assertEquals(5, coordinator.newest().clusterId());
        assertEquals(own.settings(), coordinator.newest().settings());
    }

    private static ClusterSettings settingOfReplicas(String value) {
        return ClusterSettings.NONE.changed(Map.of(ClusterSettings.REPLICAS, value), 10);
    }

    @Test
    void aCopyFromDiskWaitsWithoutALimitButAnOutdatedReplicaTakesOverAfterAMinute() {
        SlotTable table = ownedBy(7, 100, b, a);
        BusConfig config = alone().withDiskWait(BusConfig.UNLIMITED);
        Coordinator restarted = coordinator(config, table);
        restarted.lead(1, List.of(Identity.of(a)), 0);
        answerFromDisk(restarted, a, table);
        assertNull(published(restarted.step(3_600_000 * MS)).primary(0));

        BitSet none = new BitSet();
        BitSet all = table.primarySlots(b.id());
        SlotInventory outdated = SlotInventory.of(none, none, all, none, slot -> 1, SlotMap.all(Identity.of(b)))
                .withRestored(RestoredReplicas.of(all, slot -> 1, slot -> 1));
        Coordinator running = coordinator(config, table);
        running.lead(1, List.of(Identity.of(a)), 0);
        SlotReport report = new SlotReport(a, table.epoch(), table, outdated, ClusterSettings.NONE, table.clusterId());
        running.report(Identity.of(a), report, running.round(), ++number, 0);
        assertNull(published(running.step(59_000 * MS)).primary(0));
        assertEquals(a, published(running.step(60_000 * MS)).primary(0));
    }

    /** The numbers of the views begin again after a restart, so they do not order these tables. */
    @Test
    void tablesOfANodeThatWaitsDoNotOvertakeThoseOfNodesThatWentOn() {
        SlotTable common = ownedBy(7, 9L << SlotTable.COUNTER_BITS, a, b);
        Coordinator goesOn = coordinator(alone(), common);
        goesOn.lead(3, List.of(Identity.of(b)), 0);
        answer(goesOn, b, ownedBy(7, common.epoch(), b), 0);
        long newer = published(goesOn.step(0)).epoch();

        SlotTable kept = common;
        for (int start = 0; start < 10; start++) {
            Member again = new Member(a.id(), 100 + start, a.host(), a.port(), a.busPort(), a.zone(), a.weight());
            Coordinator waits = coordinator(alone().withDiskWait(60_000), kept);
            waits.lead(1, List.of(Identity.of(again)), 0);
            answerFromDisk(waits, again, kept);
            kept = published(waits.step(0));
            assertNull(kept.primary(0));
        }
        assertTrue(kept.epoch() < newer);
    }
}
