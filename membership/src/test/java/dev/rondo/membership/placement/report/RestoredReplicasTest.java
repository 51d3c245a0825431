package dev.rondo.membership.placement.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.TablePlanner;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.table.AwayMember;
import dev.rondo.membership.placement.table.LastOwners;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Who serves a slot after a restart, when the nodes have its data on disk. */
class RestoredReplicasTest {
    private static final int SLOT = 5;
    private static final long EPOCH = 10;

    private final Member a = Samples.member(0);
    private final Member b = Samples.member(1);
    private final Member c = Samples.member(2);
    private final List<SlotReport> reports = new ArrayList<>();
    private MemberStates states = MemberStates.NONE;
    private SlotTable newest = SlotTable.builder(EPOCH, List.of(a, b, c))
            .owners(SLOT, List.of(a.id(), b.id()))
            .build();

    private static Member restarted(Member member) {
        return new Member(
                member.id(),
                member.incarnation() + 100,
                member.host(),
                member.port(),
                member.busPort(),
                member.zone(),
                member.weight());
    }

    private static BitSet slot() {
        BitSet slot = new BitSet();
        slot.set(SLOT);
        return slot;
    }

    private void restored(Member member, long version, long sequence) {
        SlotInventory slotInventory =
                SlotInventory.NONE.withRestored(RestoredReplicas.of(slot(), slot -> version, slot -> sequence));
        reports.add(new SlotReport(restarted(member), 0, SlotTable.NONE, slotInventory));
    }

    private void empty(Member member) {
        reports.add(new SlotReport(restarted(member), 0, SlotTable.NONE, SlotInventory.NONE));
    }

    private @Nullable NodeId primary(LostSlotPolicy lostSlots, boolean waitsForDisks) {
        TablePlanner.Config config =
                new TablePlanner.Config(1, lostSlots, 100, true, waitsForDisks, Set.of(), states, false, false);
        newest = TablePlanner.plan(newest.epoch() + 1, newest, reports, config);
        Member primary = newest.primary(SLOT);
        return primary == null ? null : primary.id();
    }

    @Test
    void theNewestCopyIsServed() {
        restored(a, 7, 90);
        restored(b, 8, 3);
        restored(c, 7, 91);
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void ofEqualVersionsTheSequenceNumberDecides() {
        restored(a, 7, 90);
        restored(b, 7, 89);
        assertEquals(a.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void ofEqualCopiesTheFormerPrimaryIsServed() {
        for (Member former : List.of(a, b, c)) {
            newest = SlotTable.builder(newest.epoch() + 1, List.of(a, b, c))
                    .owners(SLOT, List.of(former.id()))
                    .build();
            reports.clear();
            List.of(a, b, c).forEach(member -> restored(member, 7, 90));
            assertEquals(former.id(), primary(LostSlotPolicy.WAIT, true));
        }
    }

    @Test
    void aRestartOfTheWholeClusterMovesNoSlot() {
        List<Member> members = List.of(a, b, c);
        TablePlanner.Config config = new TablePlanner.Config(1, LostSlotPolicy.WAIT, 1024, true, true);
        SlotTable.Builder table = SlotTable.builder(EPOCH, members);
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            int primary = slot % 3;
            int replica = (primary + 1 + slot / 3 % 2) % 3;
            table.owners(
                    slot,
                    List.of(members.get(primary).id(), members.get(replica).id()));
        }
        SlotTable before = table.build();
        for (Member member : members) {
            BitSet owned = new BitSet();
            IntStream.range(0, SlotTable.SLOTS)
                    .filter(slot -> before.isOwner(member.id(), slot))
                    .forEach(owned::set);
            SlotInventory onDisk = SlotInventory.NONE.withRestored(RestoredReplicas.of(owned, slot -> 7, slot -> 90));
            reports.add(new SlotReport(restarted(member), 0, SlotTable.NONE, onDisk));
        }

        SlotTable after = TablePlanner.plan(EPOCH + 1, before, reports, config);
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            NodeId primary = before.owners(slot).get(0).id();
            assertEquals(primary, after.owners(slot).get(0).id());
            assertEquals(primary, after.target(slot).get(0).id());
        }
    }

    @Test
    void theSlotWaitsForItsLastOwners() {
        restored(b, 7, 90);
        for (int plan = 0; plan < 3; plan++) { // the tables remember for whom
            assertNull(primary(LostSlotPolicy.WAIT, true));
            assertNull(primary(LostSlotPolicy.RESET, true));
            assertFalse(newest.isBorn(SLOT));
        }
        restored(a, 7, 91);
        assertEquals(a.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void theSlotDoesNotWaitForever() {
        states = new MemberStates(Set.of(), Set.of(), List.of(new AwayMember(a, 0)));
        restored(b, 7, 90);
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, false));
    }

    @Test
    void theDataOfAnEarlierOwnerWaitsUntilTheLastOwnersAreGone() {
        states = new MemberStates(Set.of(), Set.of(), List.of(new AwayMember(a, 0)));
        restored(c, 7, 90);
        assertNull(primary(LostSlotPolicy.WAIT, false));
        assertNull(primary(LostSlotPolicy.RESET, false));

        states = MemberStates.NONE;
        assertEquals(c.id(), primary(LostSlotPolicy.WAIT, false));
    }

    @Test
    void anOwnerWithoutDataIsNotWaitedFor() {
        restored(b, 7, 90);
        empty(a);
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, true));
    }

    /** A member that goes on running reports a copy whose stream from the origin has broken. */
    private void outdated(Member member, Member origin, long version, long sequence) {
        BitSet none = new BitSet();
        SlotInventory slotInventory = SlotInventory.of(
                        none, none, slot(), none, slot -> sequence, SlotMap.all(Identity.of(origin)))
                .withRestored(RestoredReplicas.of(slot(), slot -> version, slot -> sequence));
        reports.add(new SlotReport(member, EPOCH, SlotTable.NONE, slotInventory));
    }

    @Test
    void anOutdatedCopyWaitsForTheDiskOfItsPrimary() {
        outdated(b, a, 7, 90);
        assertNull(primary(LostSlotPolicy.WAIT, true));
        restored(a, 7, 91);
        assertEquals(a.id(), primary(LostSlotPolicy.WAIT, true));
    }

    /** {@code c} was cut off in an earlier term of {@code a}, and still regards its copy as in sync. */
    @Test
    void aCopyFromAnEarlierTermDoesNotEndTheWaitForTheDisk() {
        outdated(b, a, 7, 90);
        SlotInventory later = reports.remove(0).slotInventory().withTerms(SlotMap.all(6L));
        BitSet none = new BitSet();
        SlotInventory earlier = SlotInventory.of(none, slot(), none, none, slot -> 50, SlotMap.all(Identity.of(a)));
        reports.add(new SlotReport(b, EPOCH, SlotTable.NONE, later));
        reports.add(new SlotReport(c, EPOCH, SlotTable.NONE, earlier.withTerms(SlotMap.all(3L))));
        assertNull(primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void anOutdatedCopyGoesBeforeAnOlderOneFromDisk() {
        outdated(b, a, 7, 90);
        restored(a, 7, 89);
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void aReplacedPrimaryDoesNotGetASlotThatWaits() {
        outdated(b, a, 7, 90);
        SlotInventory serving = SlotInventory.of(slot(), new BitSet(), slot -> 95);
        reports.add(new SlotReport(c, EPOCH - 1, SlotTable.NONE, serving));
        assertNull(primary(LostSlotPolicy.WAIT, true));

        reports.set(1, new SlotReport(c, newest.epoch(), SlotTable.NONE, serving)); // the table names no successor
        assertNull(primary(LostSlotPolicy.WAIT, true));
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, false));
    }

    private void handOverFromAToC() {
        newest = SlotTable.builder(EPOCH, List.of(a, b, c))
                .owners(SLOT, List.of(a.id(), c.id(), b.id()), List.of(c.id(), b.id()))
                .build();
    }

    @Test
    void aCopyFromAfterAHandoverIsServedWhenTheWaitEnds() {
        handOverFromAToC();
        outdated(a, c, 8, 95);
        outdated(b, a, 7, 90);
        assertNull(primary(LostSlotPolicy.WAIT, true));
        assertEquals(a.id(), primary(LostSlotPolicy.WAIT, false));
    }

    @Test
    void aCopyFromThePrimaryBeatsAnOlderOneFromThePlannedPrimary() {
        handOverFromAToC();
        outdated(c, a, 8, 95); // c has just handed the slot to a, and is to get it back
        outdated(b, c, 7, 90);
        assertNull(primary(LostSlotPolicy.WAIT, true));
        assertEquals(c.id(), primary(LostSlotPolicy.WAIT, false));
    }

    @Test
    void theWaitEndsWhenTheNewPrimaryOfAHandoverReports() {
        handOverFromAToC();
        outdated(b, a, 7, 90);
        assertNull(primary(LostSlotPolicy.WAIT, true));
        reports.add(new SlotReport(c, EPOCH, SlotTable.NONE, SlotInventory.of(slot(), new BitSet(), slot -> 95)));
        assertEquals(c.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void theOldPrimaryOfAHandoverEndsTheWaitIfItStillServes() {
        handOverFromAToC();
        outdated(b, c, 7, 90); // from an earlier time in which c was the primary
        assertNull(primary(LostSlotPolicy.WAIT, true));
        reports.add(new SlotReport(a, EPOCH, SlotTable.NONE, SlotInventory.of(slot(), new BitSet(), slot -> 95)));
        assertEquals(a.id(), primary(LostSlotPolicy.WAIT, true));
    }

    /** The longer copy has writes that no replica has confirmed, and lacks those of the next primary. */
    @Test
    void aCopyFromAnEarlierPrimaryLosesAlsoIfThatOneIsAmongTheLastOwners() {
        Member earlier = Samples.member(3);
        newest = SlotTable.builder(EPOCH, List.of(a, b, c, earlier))
                .owners(SLOT, List.of(a.id(), b.id(), c.id(), earlier.id()))
                .build();
        outdated(b, earlier, 9, 110);
        outdated(c, a, 8, 103);
        assertNull(primary(LostSlotPolicy.WAIT, true));
        assertEquals(c.id(), primary(LostSlotPolicy.WAIT, false));
    }

    @Test
    void copiesOfRunningNodesAreNewer() {
        restored(a, 7, 90);
        SlotInventory copy = SlotInventory.of(new BitSet(), slot(), slot -> 2);
        reports.add(new SlotReport(b, EPOCH, SlotTable.NONE, copy));
        assertEquals(b.id(), primary(LostSlotPolicy.WAIT, true));
    }

    @Test
    void reportsAndTablesKeepEverything() throws IOException {
        restored(b, 7, 90);
        SlotReport read = SlotReport.fromProto(reports.get(0).toProto());
        assertTrue(read.slotInventory().restored().has(SLOT));
        assertEquals(
                0,
                read.slotInventory()
                        .restored()
                        .compare(reports.get(0).slotInventory().restored(), SLOT));

        primary(LostSlotPolicy.WAIT, true);
        SlotTable table = SlotTable.fromProto(newest.toProto());
        assertEquals(newest, table);
        assertEquals(new LastOwners(List.of(a.id(), b.id()), List.of(Identity.of(a))), table.lastOwners(SLOT));
    }
}
