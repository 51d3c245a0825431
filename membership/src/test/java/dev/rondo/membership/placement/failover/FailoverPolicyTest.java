package dev.rondo.membership.placement.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.LastOwners;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** One test for each rule in the comment of {@link FailoverPolicy}, in that order. */
class FailoverPolicyTest {
    private static final int SLOT = 5;
    private static final long EPOCH = 10;

    private enum Held {
        PRIMARY,
        COPY,
        OUTDATED,
        UNMERGED,
        NOTHING
    }

    private final List<Member> members = Samples.members(4).stream()
            .sorted((one, other) -> one.id().compareTo(other.id()))
            .toList();
    private final Member a = members.get(0);
    private final Member b = members.get(1);
    private final Member c = members.get(2);
    private final Member d = members.get(3);

    private final List<SlotReport> reports = new ArrayList<>();
    private List<Member> known = members;
    private List<Member> owners = List.of(a, b);
    private List<Member> target = List.of();
    private boolean isComplete = true;
    private boolean isLost;
    private boolean needsConfirmation;
    private Set<NodeId> withdrawn = Set.of();

    /**
     * A member reports of the slot.
     *
     * @param epoch of the newest table that it has seen
     * @param origin the primary that its copy follows, or followed last
     * @param followers those who follow the member
     */
    private void report(Member member, long epoch, Held how, long seq, @Nullable Member origin, Member... followers) {
        BitSet slot = new BitSet();
        slot.set(SLOT);
        BitSet none = new BitSet();
        Identity life = origin == null ? null : Identity.of(origin);
        SlotInventory slotInventory = SlotInventory.of(
                        how == Held.PRIMARY ? slot : none,
                        how == Held.COPY ? slot : none,
                        how == Held.OUTDATED ? slot : none,
                        how == Held.UNMERGED ? slot : none,
                        each -> seq,
                        SlotMap.all(life))
                .withOnlyAcknowledged(needsConfirmation);
        Map<Identity, BitSet> copies = new HashMap<>();
        for (Member follower : followers) {
            copies.put(Identity.of(follower), slot);
        }
        reports.add(new SlotReport(member, epoch, SlotTable.NONE, slotInventory.withFollowers(copies)));
    }

    /** A member reports a complete copy from the origin, which was the primary in this term. */
    private void reportCopy(Member member, Member origin, long term, long seq) {
        report(member, EPOCH, Held.COPY, seq, origin);
        setTermOfLastReport(term);
    }

    private void setTermOfLastReport(long term) {
        SlotReport last = reports.removeLast();
        reports.add(new SlotReport(
                last.member(),
                last.epoch(),
                SlotTable.NONE,
                last.slotInventory().withTerms(SlotMap.all(term))));
    }

    private FailoverPolicy failoverPolicy() {
        SlotTable.Builder table = SlotTable.builder(EPOCH, known);
        List<NodeId> present = owners.stream().map(Member::id).toList();
        if (isLost) {
            table.lost(SLOT, LastOwners.of(owners, owners));
        } else if (target.isEmpty()) {
            table.owners(SLOT, present);
        } else {
            table.owners(SLOT, present, target.stream().map(Member::id).toList());
        }
        return new FailoverPolicy(
                table.build(), reports, LostSlotPolicy.WAIT, isComplete, false, withdrawn, MemberStates.NONE);
    }

    private void assertPrimary(Member... expected) {
        FailoverPolicy failoverPolicy = failoverPolicy();
        int[] primaries = failoverPolicy.primaries(SLOT);
        assertEquals(
                List.of(expected),
                Arrays.stream(primaries).mapToObj(failoverPolicy.members()::get).toList());
    }

    // ---- a member serves the slot ----

    @Test
    void rule1WhoServesTheSlotIsThePrimary() {
        report(a, EPOCH, Held.COPY, 9, c);
        report(c, EPOCH, Held.PRIMARY, 7, null);
        assertPrimary(c);
    }

    /** A replaced primary may be silent when a handover to it is planned, and report its old data later. */
    @Test
    void theTargetOfAHandoverHasNotTakenOverIfItsTermIsEarlierThanThatOfTheOldPrimary() {
        owners = List.of(a, c, b);
        target = List.of(c, b);
        reportCopy(b, a, 6, 37);
        report(c, EPOCH - 1, Held.PRIMARY, 40, null);
        setTermOfLastReport(5);
        assertPrimary(b);

        setTermOfLastReport(6); // one table can promote a member and order it to hand over
        assertPrimary(c);
    }

    /** The table has only just promoted b, so nobody has a copy from b yet. */
    @Test
    void theTargetOfAHandoverHasNotTakenOverIfThePromotedReplicaHasALaterTerm() {
        owners = List.of(b, c);
        target = List.of(c, b);
        report(b, EPOCH - 1, Held.COPY, 37, a);
        setTermOfLastReport(6);
        report(c, EPOCH - 1, Held.PRIMARY, 40, null);
        setTermOfLastReport(5);
        assertPrimary(b);

        setTermOfLastReport(EPOCH);
        assertPrimary(c);
    }

    /** Node c took the slot over from node a in an earlier term. It mistakes the new handover for that one. */
    @Test
    void anEarlierTermAlsoCountsAgainstATargetThatHasSeenTheTable() {
        owners = List.of(a, c, b);
        target = List.of(c, b);
        reportCopy(b, a, 6, 37);
        report(c, EPOCH, Held.PRIMARY, 40, null);
        setTermOfLastReport(5);
        assertPrimary(b);
    }

    @Test
    void aCopyFromTheTargetOfAHandoverLosesIfItsTermIsEarlierThanThatOfTheOldPrimary() {
        owners = List.of(a, c, b, d);
        target = List.of(c, b);
        reportCopy(b, a, 6, 37);
        reportCopy(d, c, 5, 40);
        assertPrimary(b);

        setTermOfLastReport(6);
        assertPrimary(d);
    }

    @Test
    void rule1aOfTwoSidesOfASplitTheOneWithMoreFollowersWins() {
        known = List.of(a, b);
        report(a, EPOCH, Held.PRIMARY, 9, null);
        report(b, EPOCH, Held.NOTHING, 0, null);
        report(c, EPOCH, Held.PRIMARY, 7, null, d);
        report(d, EPOCH, Held.COPY, 7, c);
        assertPrimary(c);
    }

    @Test
    void rule1bTheOneThatTheSlotWasHandedToWins() {
        target = List.of(b, a);
        report(a, EPOCH, Held.PRIMARY, 9, null);
        report(b, EPOCH, Held.PRIMARY, 7, null);
        assertPrimary(b);
    }

    @Test
    void rule1cTheOneThatTheTableNamesWins() {
        target = List.of(b, a);
        report(a, EPOCH, Held.PRIMARY, 7, null);
        report(b, EPOCH - 1, Held.PRIMARY, 9, null); // said before it saw the table
        assertPrimary(a);
    }

    @Test
    void rule1dTheOneWithTheHighestSequenceNumberWins() {
        owners = List.of(a);
        report(b, EPOCH, Held.PRIMARY, 7, null);
        report(c, EPOCH, Held.PRIMARY, 9, null);
        assertPrimary(c);
    }

    @Test
    void rule1eTheOneWithTheLowestIdWins() {
        owners = List.of(a);
        report(c, EPOCH, Held.PRIMARY, 9, null);
        report(b, EPOCH, Held.PRIMARY, 9, null);
        assertPrimary(b);
    }

    @Test
    void rule2AServerThatTheTableHasReplacedDoesNotCount() {
        report(a, EPOCH, Held.COPY, 7, a);
        report(c, EPOCH - 1, Held.PRIMARY, 9, null);
        assertPrimary(a);
    }

    @Test
    void rule2AnOutdatedCopyOfTheDeadSuccessorGoesBeforeAReplacedServer() {
        report(b, EPOCH, Held.OUTDATED, 7, a);
        report(c, EPOCH - 1, Held.PRIMARY, 9, null);
        assertPrimary(b);
    }

    @Test
    void rule2ASuccessorWithAnOutdatedCopyGoesBeforeAReplacedServer() {
        report(a, EPOCH - 1, Held.OUTDATED, 7, d);
        report(c, EPOCH - 2, Held.PRIMARY, 9, null);
        assertPrimary(a);
    }

    @Test
    void rule2ASuccessorThatHasNotReportedGoesBeforeAReplacedServer() {
        isComplete = false;
        report(a, 0, Held.NOTHING, 0, null);
        report(b, EPOCH, Held.COPY, 7, a);
        report(c, EPOCH - 1, Held.PRIMARY, 9, null);
        assertPrimary(a);
    }

    @Test
    void rule2AnOutdatedCopyFromBeforeASplitDoesNotReplaceTheServerOfItsOwnSide() {
        known = List.of(a, b);
        report(c, EPOCH - 1, Held.PRIMARY, 9, null);
        report(d, EPOCH - 1, Held.OUTDATED, 7, a);
        assertPrimary(c);
    }

    @Test
    void rule2AServerOfTheOtherSideWithMoreFollowersCounts() {
        known = List.of(a, b);
        report(a, EPOCH, Held.COPY, 7, a);
        report(c, EPOCH - 1, Held.PRIMARY, 9, null, d);
        report(d, EPOCH - 1, Held.COPY, 9, c);
        assertPrimary(c);
    }

    // ---- nobody serves the slot ----

    @Test
    void rule3TheMemberThatTheTableNamesIsThePrimary() {
        report(a, EPOCH - 1, Held.NOTHING, 0, null); // it has not seen the table yet
        report(b, EPOCH, Held.COPY, 9, a);
        assertPrimary(a);
    }

    @Test
    void rule4TheMemberThatTheSlotIsHandedToIsThePrimary() {
        target = List.of(b, a);
        report(a, EPOCH, Held.OUTDATED, 7, b);
        report(b, EPOCH, Held.NOTHING, 0, null);
        report(c, EPOCH, Held.COPY, 9, a);
        assertPrimary(b);
    }

    @Test
    void rule5ACopyOfTheLastPrimaryGoesBeforeAnyOther() {
        report(b, EPOCH, Held.OUTDATED, 5, a);
        report(c, EPOCH, Held.OUTDATED, 6, a);
        report(d, EPOCH, Held.COPY, 9, d);
        assertPrimary(c);
    }

    /** The longer copy is that of a primary that was cut off while it was handing the slot over to {@code a}. */
    @Test
    void rule5ALaterTermGoesBeforeMoreWrites() {
        reportCopy(b, a, 6, 4);
        reportCopy(c, a, 3, 5);
        assertPrimary(b);
    }

    /** {@code c} has lost a split, in which it was promoted, and is now to get the slot by a handover. */
    @Test
    void rule5TermsOfDifferentOriginsAreNotCompared() {
        target = List.of(c, d);
        reportCopy(b, a, 5, 9);
        reportCopy(d, c, 8, 7);
        assertPrimary(b);
    }

    @Test
    void rule5SequenceNumbersDecideIfATermIsUnknown() {
        reportCopy(b, a, 6, 4);
        reportCopy(c, a, 0, 5);
        assertPrimary(c);
    }

    /** After a merge, the loser keeps its position, but has no origin any more. */
    @Test
    void rule5ACopyOfTheLastPrimaryGoesBeforeTheDataOfAnExPrimaryWithMoreWrites() {
        report(b, EPOCH, Held.COPY, 4, a);
        report(c, EPOCH, Held.OUTDATED, 10, null);
        assertPrimary(b);
    }

    @Test
    void rule6AnyOtherCopyComesNext() {
        report(b, EPOCH, Held.COPY, 5, d);
        report(c, EPOCH, Held.OUTDATED, 6, d);
        report(d, EPOCH, Held.UNMERGED, 9, null);
        assertPrimary(c);
    }

    @Test
    void rule7WhoHasLostTheSlotComesLast() {
        report(b, EPOCH, Held.NOTHING, 0, null);
        report(c, EPOCH, Held.UNMERGED, 6, null);
        report(d, EPOCH, Held.UNMERGED, 6, null);
        assertPrimary(c, d);
    }

    @Test
    void rule8ASlotThatNobodyHasWaits() {
        report(b, EPOCH, Held.NOTHING, 0, null);
        assertPrimary();
        assertFalse(failoverPolicy().isBorn(SLOT, new int[0]));
        assertTrue(new FailoverPolicy(
                        SlotTable.NONE, reports, LostSlotPolicy.WAIT, true, false, Set.of(), MemberStates.NONE)
                .isBorn(SLOT, new int[0]));
    }

    @Test
    void whileAMemberIsSilentOnlyACopyInSyncWillDo() {
        isComplete = false;
        report(c, EPOCH, Held.OUTDATED, 6, a);
        assertPrimary();
        report(d, EPOCH, Held.COPY, 7, a);
        assertPrimary(d);
    }

    @Test
    void onlyACopyInSyncReplacesAWithdrawnOwner() {
        report(b, EPOCH, Held.OUTDATED, 7, a);
        withdrawn = Set.of(d.id());
        assertPrimary(b);

        withdrawn = Set.of(a.id());
        assertPrimary();

        report(c, EPOCH, Held.COPY, 9, a);
        assertPrimary(c);
    }

    // ---- writes need a confirmation ----

    @Test
    void aNodeThatReturnsDoesNotWinTheSlotOfSilentOwners() {
        needsConfirmation = true;
        isComplete = false;
        known = List.of(a, b, c);
        report(a, 0, Held.NOTHING, 0, null);
        report(b, 0, Held.NOTHING, 0, null);
        report(c, EPOCH, Held.NOTHING, 0, null);
        report(d, EPOCH - 1, Held.PRIMARY, 7, null);
        assertPrimary(a);

        reports.remove(0); // the primary dies, so the slot waits for its replica
        assertPrimary();
    }

    @Test
    void aCopyThatWaitsOnALoneNodeOverrulesAServerOnlyWithMoreWrites() {
        waitOnLoneNode(7);
        report(c, EPOCH - 1, Held.PRIMARY, 7, null);
        assertPrimary(c);

        reports.remove(0);
        waitOnLoneNode(8);
        assertPrimary(b);
    }

    @Test
    void theTableOfALoneNodeGivesItsCopyNoPrecedence() {
        waitOnLoneNode(7);
        report(c, EPOCH - 1, Held.COPY, 9, d);
        assertPrimary(c);
    }

    /** Member b has made the newest table alone, and does not serve its outdated copy. */
    private void waitOnLoneNode(long seq) {
        needsConfirmation = true;
        isLost = true;
        known = List.of(b);
        report(b, EPOCH, Held.OUTDATED, seq, a);
    }
}
