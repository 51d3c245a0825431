package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AwayMembersTest {
    private static final Member ONE = member(1, 1, 1);
    private static final Member TWO = member(2, 1, 1);

    /** How long deletions are kept for a member that is away. */
    private static final long KEPT_MS = AwayMembers.AWAY_MS + AwayMembers.RETURNED_MS;

    private final TombstoneBudget tombstoneBudget = new TombstoneBudget(3000);
    private final AwayMembers awayMembers = new AwayMembers(tombstoneBudget);
    private SlotTable table = table(1, ONE, TWO);
    private long nowMs = 1_000_000;

    private static Member member(int number, long incarnation, int weight) {
        NodeId id = new NodeId(String.format("%040d", number));
        return new Member(id, incarnation, "127.0.0.1", 7000 + number, 17000 + number, "", weight);
    }

    private static SlotTable table(long epoch, Member... members) {
        return SlotTable.builder(epoch, List.of(members)).build();
    }

    private void next(Member... members) {
        SlotTable next = table(table.epoch() + 1, members);
        awayMembers.tableChanged(table, next, nowMs);
        table = next;
    }

    /** The side of the first member when a table with these members comes. */
    private SlotTable sideAt(Member... members) {
        SlotTable previous = table;
        next(members);
        return awayMembers.sideOf(ONE.id(), previous, table);
    }

    @Test
    void aSplitEndsWithTheFirstTableThatHasTheMissedMemberAgain() {
        assertEquals(SlotTable.NONE, sideAt(ONE));
        SlotTable side = table;
        assertEquals(side, sideAt(ONE, TWO));
        assertEquals(SlotTable.NONE, sideAt(ONE, TWO));
    }

    @Test
    void noSplitEndsIfAMemberHasRestartedOrTheDeletionsAreForgotten() {
        next(ONE);
        Member restarted = member(2, 2, 1);
        assertEquals(SlotTable.NONE, sideAt(ONE, restarted));

        next(ONE);
        nowMs += KEPT_MS;
        assertEquals(SlotTable.NONE, sideAt(ONE, restarted));
    }

    @Test
    void aNodeThatFollowsTheTablesOfTheOthersWithoutBeingInThemHasNoSide() {
        next(TWO);
        assertEquals(SlotTable.NONE, sideAt(ONE, TWO));
    }

    @Test
    void whileAllAreThereLittleIsRemembered() {
        next(ONE, TWO);
        assertEquals(AwayMembers.RECENT_MS, awayMembers.retentionMs(nowMs));
    }

    @Test
    void whileSomebodyIsAwayAndForSomeTimeAfterItsReturnMuchIs() {
        next(ONE);
        nowMs += 60_000;
        assertEquals(KEPT_MS, awayMembers.retentionMs(nowMs));
        next(ONE, TWO);
        assertEquals(KEPT_MS, awayMembers.retentionMs(nowMs));
        nowMs += AwayMembers.RETURNED_MS;
        assertEquals(AwayMembers.RECENT_MS, awayMembers.retentionMs(nowMs));
    }

    @Test
    void aNewLifeBringsNothingBack() {
        next(ONE);
        next(ONE, member(2, 2, 1));
        assertEquals(AwayMembers.RECENT_MS, awayMembers.retentionMs(nowMs));
    }

    @Test
    void whoLeftInOrderIsNotMissed() {
        next(ONE, member(2, 1, 0));
        next(ONE);
        assertEquals(AwayMembers.RECENT_MS, awayMembers.retentionMs(nowMs));
    }

    @Test
    void whoStaysAwayIsForgotten() {
        next(ONE);
        nowMs += KEPT_MS;
        assertEquals(AwayMembers.RECENT_MS, awayMembers.retentionMs(nowMs));
    }

    @Test
    void whoLeavesAndHangsBeforeItHasGivenEverythingAwayIsMissed() {
        Member leaving = member(2, 1, 0);
        table = SlotTable.builder(2, List.of(ONE, leaving))
                .owners(7, List.of(leaving.id()))
                .build();
        next(ONE);
        assertTrue(tombstoneBudget.mayOthersHaveMore());
    }

    @Test
    void whatAnotherNodeMissesIsMissedHereUntilItReturns() {
        table = SlotTable.NONE; // this node has just started
        next(ONE);
        awayMembers.toldOf(Identity.of(TWO), AwayMembers.AWAY_MS, nowMs);
        assertEquals(Map.of(Identity.of(TWO), AwayMembers.AWAY_MS), awayMembers.missedForMs(nowMs));
        next(ONE, TWO);
        awayMembers.toldOf(Identity.of(TWO), AwayMembers.AWAY_MS, nowMs); // from a member that has not seen the return
        assertEquals(Map.of(Identity.of(TWO), AwayMembers.RETURNED_MS), awayMembers.missedForMs(nowMs));
        next(ONE, member(2, 2, 1));
        assertFalse(tombstoneBudget.mayOthersHaveMore());
    }

    /** Otherwise a slot would forget its first deletion at once, while other slots remember theirs for an hour. */
    @Test
    void theOldestDeletionsOfAllSlotsMakeRoomForNewOnes() {
        Keyspace keyspace = new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES);
        keyspace.keepTombstones(tombstoneBudget);
        next(ONE);
        for (int i = 0; i < 100; i++) {
            delete(keyspace.slot(7), "key" + i);
            nowMs += 1000;
        }
        awayMembers.forgetDeletions(keyspace, nowMs);
        delete(keyspace.slot(8), "key");
        assertTrue(keyspace.slot(8).deletions().deletedAt(Ascii.bytes("key")) > 0);
        assertEquals(0, keyspace.slot(7).deletions().deletedAt(Ascii.bytes("key0")));
        assertTrue(keyspace.slot(7).deletions().deletedAt(Ascii.bytes("key99")) > 0);
        assertTrue(tombstoneBudget.dropped() > 0);
    }

    private void delete(Slot slot, String key) {
        slot.lock();
        slot.remove(Ascii.bytes(key), slot.position().nextVersion(nowMs));
        slot.unlock();
    }

    @Test
    void aNodeThatWasAwayItselfRemembersToo() {
        awayMembers.selfReturned(nowMs);
        assertEquals(KEPT_MS, awayMembers.retentionMs(nowMs));
    }
}
