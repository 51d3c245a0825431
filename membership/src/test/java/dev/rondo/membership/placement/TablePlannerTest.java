package dev.rondo.membership.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Which slot tables the planner makes from reports of the members.
 *
 * <p>The class is long because each rule of the planner has a test, and all tests make their reports in the same way.
 */
class TablePlannerTest {

    private static final int SLOTS = SlotTable.SLOTS;
    private static final TablePlanner.Config WAIT = new TablePlanner.Config(1, LostSlotPolicy.WAIT, 100_000);
    private static final TablePlanner.Config RESET = new TablePlanner.Config(1, LostSlotPolicy.RESET, 100_000);

    private final List<Member> members = Samples.members(3).stream()
            .sorted((a, b) -> a.id().compareTo(b.id()))
            .toList();
    private final Member a = members.get(0);
    private final Member b = members.get(1);
    private final Member c = members.get(2);

    private static SlotInventory slotInventory(IntPredicate primary, IntPredicate inSync, long seq) {
        BitSet serving = new BitSet();
        BitSet copies = new BitSet();
        for (int slot = 0; slot < SLOTS; slot++) {
            serving.set(slot, primary.test(slot));
            copies.set(slot, inSync.test(slot));
        }
        return SlotInventory.of(serving, copies, slot -> seq);
    }

    private static SlotReport empty(Member member) {
        return new SlotReport(member, 0, SlotTable.NONE, SlotInventory.NONE);
    }

    /** What a member that follows {@code table} perfectly reports. */
    private static SlotReport faithful(Member member, SlotTable table) {
        return new SlotReport(
                member,
                table.epoch(),
                SlotTable.NONE,
                slotInventory(s -> table.isPrimary(member.id(), s), s -> table.ownerIndex(member.id(), s) > 0, 1));
    }

    private SlotTable bornTable() {
        return TablePlanner.plan(10, SlotTable.NONE, List.of(empty(c), empty(a), empty(b)), WAIT);
    }

    @Test
    void aNewClusterIsBornWithEverySlotEmpty() {
        SlotTable table = bornTable();
        assertEquals(10, table.epoch());
        assertEquals(members, table.members());
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(table.isBorn(slot));
            assertEquals(2, table.owners(slot).size());
            assertFalse(table.isMoving(slot));
        }
        assertEquals(6, table.ranges().size());
    }

    @Test
    void nothingChangesWhenAllReportWhatTheTableSays() {
        SlotTable table = bornTable();
        List<SlotReport> reports = members.stream().map(m -> faithful(m, table)).toList();
        SlotTable next = TablePlanner.plan(11, table, reports, WAIT);
        assertTrue(next.sameOwners(table));
        assertFalse(next.isBorn(0));
    }

    @Test
    void reportsFromBeforeTheBirthDoNotMakeSlotsLost() {
        SlotTable table = bornTable();
        SlotTable next = TablePlanner.plan(11, table, List.of(faithful(a, table), empty(b), faithful(c, table)), WAIT);
        assertTrue(next.sameOwners(table));
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(table.isPrimary(b.id(), slot), next.isBorn(slot), "still born where nobody served it yet");
        }
    }

    @Test
    void theReplicaIsPromotedWhenThePrimaryIsGone() {
        SlotTable table = bornTable();
        SlotTable next = TablePlanner.plan(11, table, List.of(faithful(a, table), faithful(c, table)), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            Member old = table.primary(slot);
            Member newOwner = old.equals(b) ? table.owners(slot).get(1) : old;
            assertEquals(newOwner, next.primary(slot));
            assertFalse(next.isBorn(slot));
            assertEquals(2, next.owners(slot).size(), "the other one is to make a copy");
        }
    }

    @Test
    void aLeavingMemberHandsOverAllSlotsAtOnceWhileOtherMovesKeepToTheLimit() {
        int limit = 100;
        SlotTable table = bornTable();
        List<SlotReport> reports = List.of(faithful(a, table), faithful(b.withWeight(0), table), faithful(c, table));
        SlotTable next = TablePlanner.plan(11, table, reports, new TablePlanner.Config(1, LostSlotPolicy.WAIT, limit));
        int otherMoves = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            if (table.isPrimary(b.id(), slot)) {
                assertTrue(next.isHandover(b.id(), table.owners(slot).get(1).id(), slot), "slot " + slot);
            } else if (next.isMoving(slot)) {
                otherMoves++;
            }
        }
        assertEquals(limit, otherMoves);
    }

    /** These slots would be lost if both members exited before a copy was made. */
    @Test
    void slotsWhosePrimaryAndReplicaAreBothLeavingDoNotWaitForOtherMoves() {
        SlotTable table = bornTable();
        List<SlotReport> reports =
                List.of(faithful(a.withWeight(0), table), faithful(b.withWeight(0), table), faithful(c, table));
        SlotTable next = TablePlanner.plan(11, table, reports, new TablePlanner.Config(1, LostSlotPolicy.WAIT, 100));
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(c, next.target(slot).get(0), "slot " + slot);
        }
    }

    @Test
    void theFreshestCopyIsPromoted() {
        SlotTable table = allTo(List.of(b.id(), a.id(), c.id()));
        SlotReport stale = new SlotReport(a, 10, SlotTable.NONE, slotInventory(s -> false, s -> true, 5));
        SlotReport fresh = new SlotReport(c, 10, SlotTable.NONE, slotInventory(s -> false, s -> true, 6));
        SlotTable next = TablePlanner.plan(11, table, List.of(stale, fresh), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(c, next.primary(slot));
        }
    }

    /** A member that holds every slot in one way. */
    private static SlotReport all(Member member, long epoch, Held how, long seq, @Nullable Member origin) {
        BitSet every = new BitSet();
        every.set(0, SLOTS);
        BitSet none = new BitSet();
        Identity life = origin == null ? null : Identity.of(origin);
        SlotInventory slotInventory = SlotInventory.of(
                how == Held.PRIMARY ? every : none,
                how == Held.COPY ? every : none,
                how == Held.OUTDATED ? every : none,
                how == Held.UNMERGED ? every : none,
                slot -> seq,
                SlotMap.all(life));
        return new SlotReport(member, epoch, SlotTable.NONE, slotInventory);
    }

    private enum Held {
        PRIMARY,
        COPY,
        OUTDATED,
        UNMERGED
    }

    private static void assertAllServedBy(@Nullable Member member, SlotTable table) {
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(member, table.primary(slot));
        }
    }

    @Test
    void aCopyOfTheLastPrimaryGoesBeforeOneOfAnotherWhateverTheirNumbers() {
        SlotTable table = allTo(List.of(b.id(), a.id(), c.id()));
        Member loser = Samples.member(9);
        SlotReport right = all(a, 10, Held.COPY, 5, b);
        SlotReport wrong = all(c, 10, Held.COPY, 500, loser);
        assertAllServedBy(a, TablePlanner.plan(11, table, List.of(right, wrong), WAIT));

        Member formerLife = new Member(b.id(), b.incarnation() + 1, b.host(), b.port(), b.busPort(), "", 1);
        SlotReport ofFormerLife = all(a, 10, Held.COPY, 5, formerLife);
        assertAllServedBy(c, TablePlanner.plan(11, table, List.of(ofFormerLife, wrong), WAIT));
    }

    @Test
    void betweenCopiesOfThePrimaryAndOfItsNewOwnerTheNumberDecides() {
        SlotTable table = moving(List.of(c.id(), b.id(), a.id()), List.of(b.id(), a.id()));
        Member other = Samples.member(9);
        for (long seq : new long[] {4, 6}) { // the heir may have taken the slot over, or have served it once before
            SlotReport ofNewOwner = all(a, 10, Held.COPY, seq, b);
            SlotReport ofOldOwner = all(other, 10, Held.COPY, 5, c);
            SlotTable next = TablePlanner.plan(11, table, List.of(ofNewOwner, ofOldOwner), WAIT);
            assertAllServedBy(seq > 5 ? a : other, next);
        }
    }

    @Test
    void whatWaitsToBeMergedIsNoCopyButBetterThanNothing() {
        SlotTable table = allTo(List.of(b.id(), a.id()));
        SlotReport unmerged = all(a, 10, Held.UNMERGED, 500, null);
        SlotTable alone = TablePlanner.plan(11, table, List.of(unmerged), WAIT);
        assertAllServedBy(a, alone);

        SlotReport copy = all(c, 10, Held.COPY, 5, b);
        assertAllServedBy(c, TablePlanner.plan(11, table, List.of(unmerged, copy), WAIT));

        SlotTable moving = moving(List.of(b.id(), a.id(), c.id()), List.of(b.id(), a.id()));
        SlotReport primary = all(b, 10, Held.PRIMARY, 5, null);
        SlotTable next = TablePlanner.plan(11, moving, List.of(primary, unmerged, copy), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(next.isOwner(c.id(), slot), "a copy is not given up for it");
        }
    }

    /** Until the winner's replica is complete, the loser has the only other data of the slot. */
    @Test
    void whoHasLostASlotStaysItsOwnerWhileThereAreTooFewCopies() {
        SlotTable table = allTo(List.of(b.id(), c.id()));
        SlotReport winner = all(b, 10, Held.PRIMARY, 5, null);
        SlotReport copying = new SlotReport(c, 10, SlotTable.NONE, SlotInventory.NONE);
        for (Held how : List.of(Held.PRIMARY, Held.UNMERGED, Held.OUTDATED)) {
            SlotReport loser = all(a, 9, how, 5, null);
            SlotTable next = TablePlanner.plan(11, table, List.of(winner, copying, loser), WAIT);
            for (int slot = 0; slot < SLOTS; slot++) {
                assertEquals(b, next.primary(slot));
                assertTrue(next.isOwner(a.id(), slot), "the loser is " + how);
            }
        }
    }

    @Test
    void noCopyIsGivenUpForOneThatFollowsTheFormerPrimary() {
        SlotTable moving = moving(List.of(c.id(), b.id(), a.id()), List.of(b.id(), a.id()));
        SlotReport newOwner = all(b, 10, Held.PRIMARY, 5, null);
        SlotReport oldOwner = all(c, 10, Held.COPY, 5, b);
        SlotReport follower = all(a, 10, Held.COPY, 5, c);
        SlotTable next = TablePlanner.plan(11, moving, List.of(newOwner, oldOwner, follower), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(next.isOwner(c.id(), slot));
        }
    }

    @Test
    void theCopyOfTheOldOwnerIsKeptThoughItsLastMessageIsFromBeforeTheHandover() {
        SlotTable moving = moving(List.of(c.id(), b.id(), a.id()), List.of(b.id(), a.id()));
        SlotReport newOwner = all(b, 10, Held.PRIMARY, 5, null);
        SlotReport oldOwner = all(c, 10, Held.PRIMARY, 5, null);
        SlotReport follower = all(a, 10, Held.COPY, 5, c);
        SlotTable next = TablePlanner.plan(11, moving, List.of(newOwner, oldOwner, follower), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(b, next.primary(slot));
            assertTrue(next.isOwner(c.id(), slot));
        }
    }

    @Test
    void whoClaimsASlotThatATableGaveToAnotherYieldsToThatOnesCopies() {
        SlotTable table = allTo(List.of(b.id(), a.id()));
        SlotReport back = all(c, 9, Held.PRIMARY, 500, null);
        SlotReport copy = all(a, 10, Held.COPY, 5, b);
        assertAllServedBy(a, TablePlanner.plan(11, table, List.of(back, copy), WAIT));

        SlotReport ofAnother = all(a, 10, Held.COPY, 5, Samples.member(9));
        assertAllServedBy(c, TablePlanner.plan(11, table, List.of(back, ofAnother), WAIT));

        SlotReport knowing = all(c, 10, Held.PRIMARY, 500, null);
        assertAllServedBy(c, TablePlanner.plan(11, table, List.of(knowing, copy), WAIT));
    }

    @Test
    void aSlotWithoutAnyHolderIsLostUntilOneReturns() {
        SlotTable table = bornTable();
        Member reborn = new Member(b.id(), 99, b.host(), b.port(), b.busPort(), "", 1);
        SlotTable next = TablePlanner.plan(11, table, List.of(faithful(a, table), empty(reborn)), WAIT);
        int lost = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            boolean held = table.isOwner(a.id(), slot);
            assertEquals(held ? a : null, next.primary(slot));
            lost += held ? 0 : 1;
        }
        assertTrue(lost > 5000);

        SlotReport fromDisk = new SlotReport(c, 0, table, faithful(c, table).slotInventory());
        SlotTable healed =
                TablePlanner.plan(12, next, List.of(faithful(a, next), faithful(reborn, next), fromDisk), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(table.isOwner(a.id(), slot) ? a : c, healed.primary(slot));
        }
    }

    @Test
    void lostSlotsAreBornAnewWhenThePolicySaysSo() {
        SlotTable table = bornTable();
        SlotTable next = TablePlanner.plan(11, table, List.of(faithful(a, table)), RESET);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(a, next.primary(slot));
            assertEquals(!table.isOwner(a.id(), slot), next.isBorn(slot));
        }
    }

    @Test
    void theDataOfABootedAloneNodeStaysWhereItIsUntilCopied() {
        SlotTable alone = SlotTable.ofOne(5, a);
        SlotTable next = TablePlanner.plan(11, alone, List.of(faithful(a, alone), empty(b)), WAIT);
        int toHandOver = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(a, next.primary(slot));
            assertTrue(next.isOwner(b.id(), slot), "b is to fetch a copy");
            assertFalse(next.isBorn(slot));
            toHandOver += next.target(slot).get(0).equals(b) ? 1 : 0;
        }
        assertEquals(SLOTS / 2, toHandOver);
    }

    @Test
    void movesAreLimitedButMissingCopiesAreNot() {
        SlotTable alone = SlotTable.ofOne(5, a);
        TablePlanner.Config few = new TablePlanner.Config(2, LostSlotPolicy.WAIT, 10);
        SlotTable next = TablePlanner.plan(11, alone, List.of(faithful(a, alone), empty(b), empty(c)), few);
        int moving = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(a, next.primary(slot));
            assertEquals(3, next.owners(slot).size());
            moving += next.isMoving(slot) ? 1 : 0;
        }
        assertEquals(10, moving);
        SlotTable later = TablePlanner.plan(12, next, List.of(faithful(a, next), empty(b), empty(c)), few);
        assertTrue(later.sameOwners(next), "the same ten go on");
    }

    @Test
    void slotsThatTradePlacesWithTheirOneMissingReplicaAreNotLimited() {
        SlotTable alone = SlotTable.ofOne(5, a);
        TablePlanner.Config few = new TablePlanner.Config(1, LostSlotPolicy.WAIT, 10);
        SlotTable next = TablePlanner.plan(11, alone, List.of(faithful(a, alone), empty(b)), few);
        int moving = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(List.of(a, b), next.owners(slot));
            moving += next.isMoving(slot) ? 1 : 0;
        }
        assertEquals(SLOTS / 2, moving);
        SlotTable later = TablePlanner.plan(12, next, List.of(faithful(a, next), empty(b)), few);
        assertTrue(later.sameOwners(next), "the same ones go on");
    }

    @Test
    void movesToALeavingMemberAreTakenBackOnceThePrimaryKnowsOfIt() {
        SlotTable alone = SlotTable.ofOne(5, a);
        SlotTable filling = TablePlanner.plan(11, alone, List.of(faithful(a, alone), empty(b)), WAIT);
        SlotReport leaver = empty(b.withWeight(0));
        SlotTable told = TablePlanner.plan(12, filling, List.of(faithful(a, filling), leaver), WAIT);
        assertEquals(SLOTS / 2, handovers(told), "a does not know yet that b is leaving");
        assertEquals(SLOTS / 2, handovers(TablePlanner.plan(13, told, List.of(faithful(a, filling), leaver), WAIT)));

        SlotTable next = TablePlanner.plan(13, told, List.of(faithful(a, told), leaver), WAIT);
        assertEquals(List.of(new SlotTable.Range(0, SLOTS - 1, List.of(a))), next.ranges());
        assertFalse(next.hasMoves());

        SlotReport handingOver = new SlotReport(a, 12, SlotTable.NONE, slotInventory(s -> false, s -> true, 1));
        assertEquals(SLOTS / 2, handovers(TablePlanner.plan(13, told, List.of(handingOver, leaver), WAIT)));
    }

    private long handovers(SlotTable table) {
        return IntStream.range(0, SLOTS)
                .filter(slot -> table.isHandover(a.id(), b.id(), slot))
                .count();
    }

    @Test
    void aCopyInTheMakingIsKeptWhileThereAreTooFew() {
        SlotTable table = allTo(List.of(a.id(), b.id()));
        SlotReport serving = all(a, table.epoch(), Held.PRIMARY, 5, null);
        SlotReport making = new SlotReport(b, table.epoch(), SlotTable.NONE, SlotInventory.NONE);
        SlotTable next = TablePlanner.plan(11, table, List.of(serving, making, empty(c)), WAIT);
        int elsewhere = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(next.isOwner(b.id(), slot), "it may be complete by now, and the only one besides the primary");
            elsewhere += next.target(slot).contains(b) ? 0 : 1;
        }
        assertTrue(elsewhere > 0, "the ring wants the copies of some slots elsewhere");

        SlotReport copied = all(c, next.epoch(), Held.COPY, 5, a);
        SlotReport servingStill = all(a, next.epoch(), Held.PRIMARY, 5, null);
        SlotReport makingStill = new SlotReport(b, next.epoch(), SlotTable.NONE, SlotInventory.NONE);
        SlotTable last = TablePlanner.plan(12, next, List.of(servingStill, makingStill, copied), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            boolean wanted = last.target(slot).contains(b);
            assertEquals(wanted, last.isOwner(b.id(), slot), "there are enough without it");
        }
    }

    @Test
    void aCopyCountsOnlyIfThePrimarySaysSoToo() {
        SlotTable table = moving(List.of(a.id(), b.id(), c.id()), List.of(a.id(), c.id()));
        SlotReport kept = all(b, table.epoch(), Held.COPY, 5, a);
        SlotReport stale = all(c, table.epoch(), Held.COPY, 3, a); // of an earlier time as the slot's primary
        BitSet every = new BitSet();
        every.set(0, SLOTS);
        SlotReport serving = all(a, table.epoch(), Held.PRIMARY, 5, null);

        SlotReport ofOne = followedBy(serving, Map.of(Identity.of(b), every));
        SlotTable next = TablePlanner.plan(11, table, List.of(ofOne, kept, stale), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(next.isOwner(b.id(), slot), "the only complete copy");
        }

        SlotReport ofBoth = followedBy(serving, Map.of(Identity.of(b), every, Identity.of(c), every));
        SlotTable last = TablePlanner.plan(11, table, List.of(ofBoth, kept, stale), WAIT);
        int elsewhere = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            if (!last.target(slot).contains(b) && last.target(slot).get(0).equals(a)) {
                assertFalse(last.isOwner(b.id(), slot), "there are enough without it");
                elsewhere++;
            }
        }
        assertTrue(elsewhere > 0, "the ring wants the copies of some slots elsewhere");
    }

    private static SlotReport followedBy(SlotReport report, Map<Identity, BitSet> followers) {
        return new SlotReport(
                report.member(),
                report.epoch(),
                report.table(),
                report.slotInventory().withFollowers(followers));
    }

    @Test
    void aHandoverInFlightIsNotTakenForALoss() {
        SlotTable table = moving(List.of(a.id(), b.id(), c.id()), List.of(b.id(), c.id()));
        SlotReport handedOver = new SlotReport(a, 10, SlotTable.NONE, slotInventory(s -> false, s -> false, 7));
        SlotReport other = new SlotReport(c, 10, SlotTable.NONE, slotInventory(s -> false, s -> true, 9));
        SlotReport before = new SlotReport(b, 10, SlotTable.NONE, slotInventory(s -> false, s -> true, 7));
        SlotTable next = TablePlanner.plan(11, table, List.of(handedOver, before, other), WAIT);
        assertEquals(b, next.primary(0));

        SlotReport stillHere = new SlotReport(a, 10, SlotTable.NONE, slotInventory(s -> true, s -> false, 7));
        SlotReport took = new SlotReport(b, 10, SlotTable.NONE, slotInventory(s -> true, s -> false, 7));
        next = TablePlanner.plan(11, table, List.of(stillHere, took, other), WAIT);
        assertEquals(b, next.primary(0), "whom it was handed to counts, whoever's word is older");
    }

    @Test
    void afterASplitTheNewestTableDecidesAmongSeveralPrimaries() {
        SlotTable newest = allTo(List.of(b.id()));
        List<SlotReport> reports = new ArrayList<>();
        reports.add(new SlotReport(a, 9, SlotTable.NONE, slotInventory(s -> true, s -> false, 100)));
        reports.add(new SlotReport(b, 10, newest, slotInventory(s -> true, s -> false, 1)));
        assertEquals(b, TablePlanner.plan(11, newest, reports, WAIT).primary(0));

        SlotTable foreign = allTo(List.of(c.id()));
        assertEquals(a, TablePlanner.plan(11, foreign, reports, WAIT).primary(0), "else the longer history");
    }

    @Test
    void aClaimFromBeforeTheNewestTableYieldsToThePrimaryThatIsHandingOver() {
        SlotTable newest = moving(List.of(a.id(), b.id()), List.of(c.id(), b.id()));
        SlotReport parked = new SlotReport(a, newest.epoch(), SlotTable.NONE, slotInventory(s -> false, s -> true, 7));
        SlotReport copy = new SlotReport(c, newest.epoch(), SlotTable.NONE, slotInventory(s -> false, s -> true, 7));
        SlotReport old = new SlotReport(b, newest.epoch() - 1, SlotTable.NONE, slotInventory(s -> true, s -> false, 9));
        assertEquals(
                a,
                TablePlanner.plan(newest.epoch() + 1, newest, List.of(parked, copy, old), WAIT)
                        .primary(0));
    }

    @Test
    void aClaimFromBeforeAMergeIsNotTakenForAHandover() {
        SlotTable aAlone = TablePlanner.plan(5, SlotTable.NONE, List.of(empty(a)), WAIT);
        SlotTable bAlone = TablePlanner.plan(4, SlotTable.NONE, List.of(empty(b)), WAIT);
        SlotReport bBefore = faithful(b, bAlone);
        SlotTable merged = TablePlanner.plan(20, aAlone, List.of(faithful(a, aAlone), bBefore), WAIT);
        SlotTable next = TablePlanner.plan(21, merged, List.of(faithful(a, merged), bBefore), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(a, merged.primary(slot));
            assertEquals(a, next.primary(slot), "slot " + slot + ", whose target is " + merged.target(slot));
        }
    }

    /** Otherwise the former primary would pass for the new one, and its old data would replace the copy. */
    @Test
    void noSlotIsHandedToAFormerPrimaryUntilItHasGivenTheSlotUp() {
        SlotTable table = allTo(List.of(a.id(), b.id()));
        SlotReport copy = all(b, table.epoch(), Held.COPY, 7, a);
        SlotReport former = all(c, table.epoch() - 1, Held.PRIMARY, 9, null);
        SlotTable back = TablePlanner.plan(
                table.epoch() + 1, table, List.of(all(a, table.epoch(), Held.PRIMARY, 7, null), copy, former), WAIT);
        assertAllServedBy(b, TablePlanner.plan(back.epoch() + 1, back, List.of(copy, former), WAIT));

        List<SlotReport> givenUp = List.of(
                all(a, back.epoch(), Held.PRIMARY, 7, null), copy, all(c, back.epoch(), Held.UNMERGED, 9, null));
        SlotTable next = TablePlanner.plan(back.epoch() + 1, back, givenUp, WAIT);
        long handedBack = IntStream.range(0, SLOTS)
                .filter(slot -> next.isHandover(a.id(), c.id(), slot))
                .count();
        assertEquals(SLOTS / 3.0, (double) handedBack, 1);
    }

    /** On the losing side of a split, b was the primary and has counted more writes than a. */
    @Test
    void noSlotIsHandedToAFormerPrimaryWhileAnOldCopyFromItCouldWin() {
        Member loser = Samples.member(7);
        SlotTable.Builder merged = SlotTable.builder(10, List.of(a, b, c, loser));
        merged.owners(0, SLOTS, List.of(a.id(), c.id(), b.id(), loser.id()), List.of(a.id(), c.id()));
        SlotTable healed = merged.build();
        SlotReport primary = all(a, 10, Held.PRIMARY, 50, null);
        SlotReport former = all(b, 10, Held.UNMERGED, 90, null);
        SlotReport replica = all(c, 10, Held.COPY, 50, a);
        SlotReport old = all(loser, 10, Held.OUTDATED, 90, b);

        SlotTable next = TablePlanner.plan(11, healed, List.of(primary, former, replica, old), WAIT);
        assertAllServedBy(c, TablePlanner.plan(12, next, List.of(former, replica, old), WAIT));

        SlotReport renewed = all(loser, 11, Held.COPY, 50, a);
        SlotTable later = TablePlanner.plan(12, next, List.of(primary, former, replica, renewed), WAIT);
        assertTrue(later.anyRun(slot -> later.isHandover(a.id(), b.id(), slot)));
    }

    /** While it was cut off, c has promoted its old copy. It has missed the table of its return. */
    @Test
    void noSlotIsHandedToASilentMemberBecauseItMayServeOldData() {
        SlotTable.Builder merged = SlotTable.builder(10, List.of(a, b, c));
        merged.owners(0, SLOTS, List.of(a.id(), b.id()), List.of(a.id(), b.id()));
        SlotReport primary = all(a, 10, Held.PRIMARY, 50, null);
        SlotReport replica = all(b, 10, Held.COPY, 50, a);
        SlotReport silent = new SlotReport(c, 0, SlotTable.NONE, SlotInventory.NONE);
        TablePlanner.Config incomplete = new TablePlanner.Config(1, LostSlotPolicy.WAIT, SLOTS, false, false);

        SlotTable next = TablePlanner.plan(11, merged.build(), List.of(primary, replica, silent), incomplete);
        assertAllServedBy(b, TablePlanner.plan(12, next, List.of(replica, all(c, 7, Held.PRIMARY, 9, null)), WAIT));
        assertTrue(next.anyRun(slot -> next.isHandover(a.id(), b.id(), slot)), "other handovers go on");

        SlotReport awake = new SlotReport(c, 11, SlotTable.NONE, SlotInventory.NONE);
        SlotTable later = TablePlanner.plan(12, next, List.of(primary, replica, awake), incomplete);
        assertTrue(later.anyRun(slot -> later.isHandover(a.id(), c.id(), slot)));
    }

    /** A member that was cut off may regard an old copy as in sync. Only the primary can tell. */
    @Test
    void noCopyIsGivenUpWhileThePrimaryHasNotReported() {
        SlotTable table = moving(List.of(a.id(), c.id(), b.id()), List.of(a.id(), c.id()));
        List<SlotReport> reports =
                List.of(empty(a), all(b, table.epoch(), Held.COPY, 9, a), all(c, table.epoch() - 1, Held.COPY, 7, a));
        SlotTable next = TablePlanner.plan(table.epoch() + 1, table, reports, WAIT);
        assertTrue(IntStream.range(0, SLOTS).allMatch(slot -> next.isOwner(b.id(), slot)));
    }

    /** The first table of a cluster stays the newest one until something changes, so its slots can have data. */
    @Test
    void noCopyIsGivenUpWhileThePrimaryOfTheFirstTableHasNotReported() {
        SlotTable table = TablePlanner.plan(10, SlotTable.NONE, List.of(empty(a), empty(b)), WAIT);
        SlotTable next = TablePlanner.plan(11, table, List.of(empty(a), faithful(b, table), empty(c)), WAIT);
        assertTrue(IntStream.range(0, SLOTS).allMatch(slot -> next.isOwner(b.id(), slot)));
    }

    @Test
    void movesAreLimitedAlsoWhileThePrimaryHasNotReported() {
        SlotTable table = allTo(List.of(a.id(), b.id()));
        List<SlotReport> reports = List.of(empty(a), all(b, table.epoch(), Held.COPY, 9, a), empty(c));
        SlotTable next = TablePlanner.plan(
                table.epoch() + 1, table, reports, new TablePlanner.Config(1, LostSlotPolicy.WAIT, 100));
        assertTrue(IntStream.range(0, SLOTS).filter(next::isMoving).count() <= 100);
    }

    /** The table of a side of a split on which a member was alone, newer than all that the others know. */
    private static SlotTable ofIsolated(Member member) {
        return SlotTable.ofOne(99, member);
    }

    @Test
    void theSideOfASplitWinsOnWhichMoreFollowAPrimaryWhateverItsTablesNumber() {
        SlotTable newest = ofIsolated(a);
        SlotReport isolated = all(a, 99, Held.PRIMARY, 500, null);
        SlotReport primary = all(b, 10, Held.PRIMARY, 5, null);
        SlotReport copy = all(c, 10, Held.COPY, 5, b);
        SlotTable merged = TablePlanner.plan(100, newest, List.of(isolated, primary, copy), WAIT);
        assertAllServedBy(b, merged);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertTrue(merged.isOwner(c.id(), slot), "the complete copy is kept");
        }
        SlotTable next = TablePlanner.plan(101, merged, List.of(isolated, primary, copy), WAIT);
        assertAllServedBy(b, next);

        SlotReport ofIsolated = all(c, 99, Held.COPY, 500, a);
        SlotTable.Builder pair = SlotTable.builder(99, List.of(a, c));
        for (int slot = 0; slot < SLOTS; slot++) {
            pair.owners(slot, List.of(a.id(), c.id()));
        }
        assertAllServedBy(a, TablePlanner.plan(100, pair.build(), List.of(isolated, primary, ofIsolated), WAIT));
    }

    @Test
    void ifNoSideHasMoreFollowersTheNewestTableDecides() {
        SlotReport isolated = all(a, 99, Held.PRIMARY, 5, null);
        SlotReport primary = all(b, 10, Held.PRIMARY, 500, null);
        assertAllServedBy(a, TablePlanner.plan(100, ofIsolated(a), List.of(isolated, primary, empty(c)), WAIT));
    }

    @Test
    void whoWasReplacedGainsNothingByCopiesThatFollowedItBefore() {
        SlotTable newest = madeWithout(c, List.of(b.id(), a.id()));
        SlotReport replaced = all(c, 9, Held.PRIMARY, 500, null);
        SlotReport promoted = all(b, 10, Held.PRIMARY, 5, null);
        SlotReport unaware = all(a, 9, Held.COPY, 5, c);
        assertAllServedBy(b, TablePlanner.plan(11, newest, List.of(replaced, promoted, unaware), WAIT));
    }

    private SlotTable madeWithout(Member absent, List<NodeId> owners) {
        List<Member> others =
                members.stream().filter(member -> !member.equals(absent)).toList();
        SlotTable.Builder builder = SlotTable.builder(10, others);
        for (int slot = 0; slot < SLOTS; slot++) {
            builder.owners(slot, owners);
        }
        return builder.build();
    }

    @Test
    void theFreshestOutdatedCopyIsTheLastResortBeforeASlotIsLost() {
        SlotTable table = allTo(List.of(b.id(), a.id(), c.id()));
        SlotReport older = all(a, 10, Held.OUTDATED, 5, null);
        SlotReport fresher = all(c, 10, Held.OUTDATED, 6, null);
        for (TablePlanner.Config config : List.of(WAIT, RESET)) {
            SlotTable next = TablePlanner.plan(11, table, List.of(older, fresher), config);
            assertAllServedBy(c, next);
            assertFalse(next.isBorn(0));
        }
        SlotReport complete = all(a, 10, Held.COPY, 5, b);
        assertAllServedBy(a, TablePlanner.plan(11, table, List.of(complete, fresher), WAIT));

        SlotReport unmerged = all(a, 10, Held.UNMERGED, 500, null);
        assertAllServedBy(c, TablePlanner.plan(11, table, List.of(unmerged, fresher), WAIT));
    }

    /** Whoever was cut off and is back has not heard yet that the others went on without it. */
    @Test
    void aCopyThatIsInSyncWithAFormerPrimaryIsNoMatchForAFresherOutdatedOne() {
        SlotTable table = allTo(List.of(b.id(), a.id(), c.id()));
        Member former = Samples.member(9);
        SlotReport wasCutOff = all(a, 10, Held.COPY, 5, former);
        for (Member origin : List.of(b, former)) {
            SlotReport outdated = all(c, 10, Held.OUTDATED, 6, origin);
            assertAllServedBy(c, TablePlanner.plan(11, table, List.of(wasCutOff, outdated), WAIT));
        }
    }

    @Test
    void noOutdatedCopyIsUsedWhileAMemberIsYetToSayWhatItHas() {
        SlotTable table = allTo(List.of(b.id(), a.id(), c.id()));
        List<SlotReport> reports = List.of(all(a, 10, Held.OUTDATED, 5, null), all(c, 10, Held.UNMERGED, 5, null));
        for (LostSlotPolicy lostSlots : LostSlotPolicy.values()) {
            TablePlanner.Config config = new TablePlanner.Config(1, lostSlots, 100_000, false, false);
            assertAllServedBy(null, TablePlanner.plan(11, table, reports, config));
        }
    }

    @Test
    void noOutdatedCopyIsUsedWhileTheNewOwnersMessageIsOnItsWay() {
        SlotTable table = moving(List.of(a.id(), b.id(), c.id()), List.of(b.id(), c.id()));
        SlotReport handedOver = all(a, 10, Held.OUTDATED, 7, null);
        SlotReport before = new SlotReport(b, 10, SlotTable.NONE, SlotInventory.NONE);
        assertAllServedBy(b, TablePlanner.plan(11, table, List.of(handedOver, before), WAIT));
    }

    @Test
    void aCopyOfTheOtherSideDoesNotCountAsComplete() {
        SlotTable newest = allTo(List.of(b.id()));
        SlotReport primary = new SlotReport(b, 10, newest, slotInventory(s -> true, s -> false, 5));
        SlotReport foreign = new SlotReport(c, 9, SlotTable.NONE, slotInventory(s -> false, s -> true, 5));
        SlotReport fresh = empty(a);
        SlotTable next = TablePlanner.plan(11, newest, List.of(primary, foreign, fresh), WAIT);
        for (int slot = 0; slot < SLOTS; slot++) {
            assertEquals(b, next.primary(slot));
            assertTrue(next.isOwner(c.id(), slot), "kept until complete copies exist");
        }
    }

    private SlotTable allTo(List<NodeId> owners) {
        return moving(owners, owners);
    }

    private SlotTable moving(List<NodeId> owners, List<NodeId> target) {
        SlotTable.Builder builder = SlotTable.builder(10, members);
        for (int slot = 0; slot < SLOTS; slot++) {
            builder.owners(slot, owners, target);
        }
        return builder.build();
    }
}
