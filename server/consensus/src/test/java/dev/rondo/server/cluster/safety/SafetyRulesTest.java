package dev.rondo.server.cluster.safety;

import static dev.rondo.server.cluster.safety.Survey.Redundancy.NONE;
import static dev.rondo.server.cluster.safety.Survey.Redundancy.QUORUM;
import static dev.rondo.server.cluster.safety.Survey.Redundancy.REPLICA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.WhatIf;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.proto.SafetyProtos.Status.Intent;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.cluster.routing.ReplicaSet;
import dev.rondo.server.cluster.safety.Survey.Redundancy;
import dev.rondo.server.consensus.peer.PeerTable;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SafetyRulesTest {
    private static final WhatIf FITS = new WhatIf(0, 0, 0, 0);

    private final List<Member> members = new ArrayList<>();
    private final Map<NodeId, NodeReport> reports = new HashMap<>();
    private final Map<NodeId, DiskReport> disks = new HashMap<>();
    private WhatIf forecast = FITS;
    private List<NodeId> voters = List.of();

    /** Makes a node for each letter, which is its zone. Node 0 serves all slots. */
    private void cluster(String zones, int owners, int... inSync) {
        for (int i = 0; i < zones.length(); i++) {
            members.add(new Member(id(i), 1, "n" + i, 1, 0, 0, 2, zones.substring(i, i + 1), 1));
            report(i, Intent.STAYS, "");
        }
        voters = IntStream.range(0, owners).mapToObj(SafetyRulesTest::id).toList();
        BitSet all = new BitSet();
        all.set(0, SlotTable.SLOTS);
        report(
                0,
                Intent.STAYS,
                "",
                new ReplicaSet(
                        all, IntStream.of(inSync).mapToObj(SafetyRulesTest::id).collect(Collectors.toSet()), owners));
    }

    private static NodeId id(int node) {
        return new NodeId(Integer.toString(node).repeat(40));
    }

    private void report(int node, Intent intent, String outage, ReplicaSet... served) {
        reports.put(id(node), new NodeReport(1, intent, outage, List.of(served), null));
    }

    private Safety judge(Redundancy redundancy) {
        return SafetyRules.judge(new Survey(
                members,
                reports,
                disks,
                redundancy == QUORUM
                        ? PeerTable.table(1, members, Collections.nCopies(SlotGroups.GROUPS, voters))
                        : SlotTable.ofOne(1, members.get(0)),
                redundancy,
                lost -> lost.contains(id(0)) ? forecast : FITS));
    }

    private Safety.NodeVerdict verdict(Redundancy redundancy, int node) {
        return judge(redundancy).of(members.get(node));
    }

    @Test
    void aDiskThatIsFullOrTooSmallIsNamed() {
        cluster("aaa", 3, 0, 1, 2);
        disks.put(id(0), new DiskReport(0, 0, 0, 1024 << 20, 1024 << 20, false));
        disks.put(id(1), new DiskReport(0, 0, 0, 640 << 20, 1024 << 20, false));
        disks.put(id(2), new DiskReport(0, 0, 0, 1024 << 20, 1024 << 20, true));

        assertEquals(
                List.of(
                        "The disk of n1:1 is too small: it has 640 MB for the node, which needs 1024 MB.",
                        "The disk of n2:1 is full."),
                judge(QUORUM).sentences());
        assertNull(verdict(QUORUM, 1).stopRefusal(), "it may have to stop for a larger disk");
    }

    @Test
    void oneReplicaIsEnoughButTwoVotersAreNot() {
        cluster("ab", 2, 0, 1);
        assertTrue(judge(REPLICA).isSafe());
        assertNull(verdict(REPLICA, 0).stopRefusal());
        assertEquals(
                "Without n1:1, 16384 slots would lose their majority.",
                verdict(QUORUM, 1).stopRefusal());
        assertNull(verdict(QUORUM, 1).leaveRefusal(), "the groups shrink first");
    }

    @Test
    void aReplicaOnASilentOrFailingNodeDoesNotCount() {
        cluster("aa", 2, 0, 1);
        List<String> expected = List.of("Without n0:1, 16384 slots would lose their last copy.");
        report(1, Intent.STAYS, "The disk is full.");
        assertEquals(expected, judge(REPLICA).sentences());
        assertNull(verdict(REPLICA, 1).stopRefusal());
        reports.remove(id(1));
        assertEquals(expected, judge(REPLICA).sentences());
        assertNotNull(verdict(REPLICA, 0).leaveRefusal());
        assertNull(verdict(REPLICA, 1).leaveRefusal());
    }

    @Test
    void aZoneWithAMajorityIsNamed() {
        cluster("aab", 3, 0, 1, 2);
        assertEquals(
                List.of("Without zone a, 16384 slots would lose their majority."),
                judge(QUORUM).sentences());
        assertNull(verdict(QUORUM, 0).stopRefusal());
    }

    @Test
    void besideADeadVoterOfThreeNoOtherMayLeave() {
        cluster("aaa", 3, 0, 1);
        reports.remove(id(2));
        assertEquals(
                "Without n1:1, 16384 slots would lose their majority.",
                verdict(QUORUM, 1).leaveRefusal());
    }

    @Test
    void aStopWaitsForAVoterThatCatchesUpButNotForADeadOne() {
        cluster("aaaaa", 5, 0, 1, 2, 3);
        assertEquals(
                "Replicas of 16384 slots are catching up.", verdict(QUORUM, 1).stopRefusal());
        reports.remove(id(4));
        assertNull(verdict(QUORUM, 1).stopRefusal());
        members.remove(4);
        assertNull(verdict(QUORUM, 1).stopRefusal(), "also when it is no member any more");
    }

    @Test
    void aDeadNodeDoesNotHideALaggardOfAnotherGroup() {
        cluster("aaaaaa", 5, 0, 1, 2, 3);
        reports.remove(id(5));
        assertEquals(
                "Replicas of 16384 slots are catching up.", verdict(QUORUM, 1).stopRefusal());
    }

    @Test
    void anIntentHoldsBackOnlyTheOtherNodes() {
        cluster("aaa", 3, 0, 1, 2);
        report(1, Intent.ASKS_TO_STOP, "");
        assertNull(verdict(REPLICA, 1).stopRefusal());
        assertEquals("n1:1 is stopping.", verdict(REPLICA, 2).stopRefusal());
        assertEquals("n1:1 is stopping.", verdict(REPLICA, 2).leaveRefusal());
    }

    @Test
    void noreplicasAndLackOfMemoryAllowAStopButNoLeave() {
        cluster("aaa", 2, 0, 1);
        forecast = new WhatIf(0, 7, 9, 100);
        assertEquals(
                List.of(
                        "Without n0:1, writes to 7 slots would get NOREPLICAS.",
                        "Without n0:1, the replicas of 9 slots (1 MB) would not fit into the memory or on the disks"
                                + " of the other nodes."),
                judge(REPLICA).sentences());
        assertNull(verdict(REPLICA, 0).stopRefusal());
        assertEquals(judge(REPLICA).sentences().get(0), verdict(REPLICA, 0).stopWarning());
        assertEquals(judge(REPLICA).sentences().get(1), verdict(REPLICA, 0).leaveRefusal());
    }

    @Test
    void withoutReplicasANodeMayStopIfItsSlotsFitElsewhere() {
        cluster("aa", 1, 0);
        assertFalse(judge(NONE).isSafe());
        assertNull(verdict(NONE, 0).stopRefusal());
        forecast = new WhatIf(5, 0, 0, 0);
        assertEquals(
                "The other nodes have no room for 5 slots of n0:1.",
                verdict(NONE, 0).stopRefusal());
    }

    @Test
    void aSlotThatNobodyReportsIsNeverSafe() {
        cluster("aa", 2, 0, 1);
        report(0, Intent.STAYS, "");
        assertEquals(Safety.Risk.NODE_LOSS, judge(REPLICA).findings().get(0).risk());
        reports.remove(id(0));
        assertEquals(
                "16384 slots have no primary that answers.", verdict(REPLICA, 0).leaveRefusal());
    }
}
