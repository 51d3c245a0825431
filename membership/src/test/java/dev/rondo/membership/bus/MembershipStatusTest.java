package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MembershipStatusTest {
    private static final long MS = 1_000_000;
    private static final long ALONE_NS = 3_000 * MS;
    private static final long EPOCH = 100;
    private static final Identity ARBITER = identity(1);
    private static final Identity SECOND = identity(2);
    private static final Identity THIRD = identity(3);
    private static final List<Identity> OTHERS = List.of(ARBITER, SECOND, THIRD);

    private final MembershipStatus membershipStatus = new MembershipStatus(ALONE_NS);
    private long nowNs = Long.MAX_VALUE - 1000 * MS; // wraps around while the tests run

    private static Identity identity(int number) {
        return new Identity(new NodeId(String.format("%040x", number)), number);
    }

    private MembershipStatus.Step step(long epoch) {
        return membershipStatus.step(OTHERS, epoch, nowNs);
    }

    private void beginCheck() {
        membershipStatus.beginCheck(OTHERS, EPOCH, nowNs);
    }

    private void answered(Identity from, boolean member, long epoch) {
        membershipStatus.answered(from, member, epoch, nowNs, nowNs);
    }

    @Test
    void aNodeThatNeverStoodStillAsksNobody() {
        assertEquals(Set.of(), step(EPOCH).ask());
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void allOthersAreAskedAndAgainUntilTheyAnswer() {
        beginCheck();
        assertEquals(Set.copyOf(OTHERS), step(EPOCH).ask());
        assertEquals(Set.of(), step(EPOCH).ask(), "not twice at once");
        nowNs += 150 * MS;
        assertEquals(Set.copyOf(OTHERS), step(EPOCH).ask());
    }

    @Test
    void theArbitersWordIsEnough() {
        beginCheck();
        step(EPOCH);
        answered(ARBITER, true, EPOCH);
        long askedNs = nowNs;
        nowNs += 5 * MS;
        MembershipStatus.Step step = step(EPOCH);
        assertTrue(step.decided());
        assertEquals(askedNs, step.trueAtNs(), "true when it was asked, not when it was answered");
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void theOthersWordCountsOnceTheArbiterHasBeenSilentForLong() {
        beginCheck();
        step(EPOCH);
        answered(SECOND, true, EPOCH);
        answered(THIRD, true, EPOCH);
        assertFalse(step(EPOCH).decided());
        nowNs += 400 * MS;
        assertTrue(step(EPOCH).decided());
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void aMinorityConfirmsNothing() {
        beginCheck();
        step(EPOCH);
        answered(SECOND, true, EPOCH);
        nowNs += 400 * MS;
        assertFalse(step(EPOCH).decided());
    }

    @Test
    void whoStandsStillAgainTakesNobodyForSilentMeanwhile() {
        beginCheck();
        step(EPOCH);
        nowNs += 2 * ALONE_NS;
        membershipStatus.stoodStill(2 * ALONE_NS);
        assertFalse(step(EPOCH).decided());
        nowNs += ALONE_NS;
        assertEquals(MembershipStatus.Decision.ALONE, step(EPOCH).decision());
    }

    @Test
    void aConfirmationWithANewerTableWaitsForThatTable() {
        beginCheck();
        step(EPOCH);
        answered(ARBITER, true, EPOCH + 1);
        assertFalse(step(EPOCH).decided());
        assertTrue(step(EPOCH + 1).decided());
    }

    @Test
    void aNewerTableMadeWithoutThisNodeReplacesIt() {
        getReplaced();
    }

    private void getReplaced() {
        beginCheck();
        step(EPOCH);
        answered(SECOND, false, EPOCH + 1);
        assertFalse(step(EPOCH).decided(), "the table is still to be applied");
        assertTrue(step(EPOCH + 1).decided());
        assertEquals(MembershipStatus.State.REPLACED, membershipStatus.state());
    }

    @Test
    void exclusionWithoutANewTableIsWaitedFor() {
        beginCheck();
        step(EPOCH);
        answered(ARBITER, false, EPOCH);
        answered(SECOND, true, EPOCH);
        answered(THIRD, true, EPOCH);
        nowNs += 400 * MS;
        assertFalse(step(EPOCH).decided(), "the table is being made");
        answered(ARBITER, false, EPOCH + 1);
        assertTrue(step(EPOCH + 1).decided());
        assertEquals(MembershipStatus.State.REPLACED, membershipStatus.state());
    }

    @Test
    void aReplacedNodeIsAMemberAgainWhenTheArbiterSaysSo() {
        getReplaced();
        nowNs += 2_000 * MS;
        answered(ARBITER, false, EPOCH + 1);
        nowNs += 2_000 * MS;
        step(EPOCH + 1);
        assertEquals(MembershipStatus.State.REPLACED, membershipStatus.state(), "they are there, without this node");
        answered(ARBITER, true, EPOCH + 2);
        step(EPOCH + 2);
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void aReplacedNodeThatStandsStillAgainIsReplacedStill() {
        getReplaced();
        membershipStatus.beginCheck(OTHERS, EPOCH + 1, nowNs);
        assertEquals(MembershipStatus.State.UNCONFIRMED, membershipStatus.state());
        answered(SECOND, false, EPOCH + 1);
        assertTrue(step(EPOCH + 1).decided());
        assertEquals(MembershipStatus.State.REPLACED, membershipStatus.state());
    }

    @Test
    void whoHearsNobodyGoesOnAloneAfterFailureDetection() {
        beginCheck();
        nowNs += ALONE_NS - MS;
        assertFalse(step(EPOCH).decided());
        nowNs += MS;
        assertTrue(step(EPOCH).decided());
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void answersToEarlierQuestionsDoNotCount() {
        beginCheck();
        membershipStatus.answered(ARBITER, true, EPOCH, nowNs - MS, nowNs);
        assertFalse(step(EPOCH).decided());
    }

    @Test
    void aNodeAloneInItsViewHasNobodyToAsk() {
        membershipStatus.beginCheck(List.of(), EPOCH, nowNs);
        assertTrue(membershipStatus.step(List.of(), EPOCH, nowNs).decided());
    }

    @Test
    void whomNobodyHearsBelievesTheWordOfThoseWhoWentOnWithoutIt() {
        beginCheck();
        membershipStatus.excluded(ARBITER, EPOCH + 1, nowNs);
        assertFalse(step(EPOCH).decided(), "answers come first");
        nowNs += 600 * MS;
        assertEquals(MembershipStatus.Decision.REPLACED, step(EPOCH).decision());
        nowNs += ALONE_NS - MS;
        membershipStatus.excluded(ARBITER, EPOCH + 1, nowNs);
        nowNs += ALONE_NS - MS;
        step(EPOCH + 1);
        assertEquals(MembershipStatus.State.REPLACED, membershipStatus.state(), "as long as the word is heard");
        nowNs += MS;
        step(EPOCH + 1);
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state(), "then nobody is heard");
    }

    @Test
    void theWordThatThisNodeIsOutIsWaitedWithForTheTable() {
        beginCheck();
        for (long ns = 0; ns < 3 * ALONE_NS; ns += 500 * MS) {
            membershipStatus.excluded(ARBITER, 0, nowNs);
            assertFalse(step(EPOCH).decided(), "the table is being made");
            nowNs += 500 * MS;
        }
        membershipStatus.excluded(ARBITER, EPOCH + 1, nowNs);
        assertEquals(MembershipStatus.Decision.REPLACED, step(EPOCH).decision());
    }

    @Test
    void theWordOfADeafNodeCountsForLessThanTheAnswerOfAnother() {
        beginCheck();
        step(EPOCH);
        membershipStatus.excluded(ARBITER, EPOCH + 1, nowNs);
        answered(SECOND, true, EPOCH);
        nowNs += 600 * MS;
        assertFalse(step(EPOCH).decided());
        answered(THIRD, true, EPOCH);
        assertEquals(MembershipStatus.Decision.CONFIRMED, step(EPOCH).decision());
    }

    @Test
    void whoSaysForEverThatATableIsBeingMadeIsNotListenedToForEver() {
        beginCheck();
        for (long ns = 0; ns < 5 * ALONE_NS; ns += 500 * MS) {
            membershipStatus.excluded(ARBITER, 0, nowNs);
            if (step(EPOCH).decision() == MembershipStatus.Decision.ALONE) {
                return;
            }
            nowNs += 500 * MS;
        }
        assertEquals(MembershipStatus.State.SURE, membershipStatus.state());
    }

    @Test
    void theWordOfAnotherSideOfASplitCountsForNothing() {
        beginCheck();
        assertFalse(membershipStatus.excluded(identity(9), EPOCH + 1, nowNs));
        nowNs += 600 * MS;
        assertFalse(step(EPOCH).decided());
    }

    @Test
    void aWordOlderThanWhatThisNodeActsByReplacesNobody() {
        beginCheck();
        membershipStatus.excluded(ARBITER, EPOCH, nowNs);
        nowNs += ALONE_NS - MS;
        assertFalse(step(EPOCH).decided());
        membershipStatus.excluded(ARBITER, EPOCH + 1, nowNs);
        assertFalse(step(EPOCH + 2).decided(), "a newer table has come since");
    }
}
