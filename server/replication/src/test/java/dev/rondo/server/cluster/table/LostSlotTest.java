package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Merges after a split. Both nodes have served the slot, one on each side. One of them has won the slot, and must get
 * the data of the other one.
 */
class LostSlotTest {
    private static final int SLOT = 77;
    private static final long NOW_MS = 1_700_000_000_000L;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode loser = node(0);
    private final SimulatedNode winner = node(1);
    private final Set<Member> both = Set.of(loser.member, winner.member);

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @AfterEach
    void copiesAgree() {
        SimulatedNode.assertCopiesAgree(List.of(loser, winner), SLOT);
    }

    private static void view(SimulatedNode node, Set<Member> members) {
        node.nextView = members;
        node.hear();
    }

    private static void table(SimulatedNode node, SlotTable table) {
        node.nextTable = table;
        node.hear();
    }

    /** Creates one side of a split, in which the node alone serves the slot, which begins empty. */
    private static void serveAlone(SimulatedNode node, String key) {
        serveAlone(1, node, key);
    }

    private static void serveAlone(long epoch, SimulatedNode node, String key) {
        view(node, Set.of(node.member));
        table(
                node,
                SlotTable.builder(epoch, List.of(node.member))
                        .owners(SLOT, List.of(node.id()))
                        .born(SLOT)
                        .build());
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            byte[][] command = {Ascii.bytes("SET"), Ascii.bytes(key), Ascii.bytes("x")};
            node.write(slot, NOW_MS, List.<byte[][]>of(command));
        } finally {
            slot.unlock();
        }
    }

    /** A slot table of the whole cluster, with the primary and the replica of the slot. */
    private SlotTable won(long epoch, SimulatedNode primary, SimulatedNode replica) {
        return SlotTable.builder(epoch, List.of(loser.member, winner.member))
                .owners(SLOT, List.of(primary.id(), replica.id()))
                .build();
    }

    /** Processes everything that is possible without time passing. */
    private void quiet() {
        boolean more = true;
        while (more) {
            more = bus.deliverOne();
            more |= loser.stepAll();
            more |= winner.stepAll();
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += 1_000_000_001L;
            quiet();
        }
    }

    /** Merges while the loser stands still. The winner's answer and acknowledgements are still on their way. */
    private void mergedWithoutTheLosersKnowing() {
        serveAlone(loser, "a");
        serveAlone(winner, "b");
        view(loser, both);
        view(winner, both);
        table(winner, won(2, winner, loser));
        quiet();
        bus.stop(loser.id());
        table(loser, won(2, winner, loser));
        quiet();
        assertTrue(winner.holds(SLOT, "a"));
    }

    /** Processes the merge, but not the copy that the loser gets afterwards. */
    private void mergeOnly() {
        assertTrue(isDue());
        while (isDue()) {
            winner.stepAll();
            bus.deliverOne();
            loser.stepAll();
        }
        assertTrue(winner.holds(SLOT, "a"));
        assertFalse(loser.slotInventory().isInSync(SLOT));
        assertTrue(loser.slotInventory().isOutdated(SLOT));
    }

    private boolean isDue() {
        return loser.slotInventory().isUnmerged(SLOT);
    }

    private void assertMerged() {
        assertFalse(isDue());
        for (SimulatedNode node : List.of(loser, winner)) {
            assertTrue(node.holds(SLOT, "a"));
            assertTrue(node.holds(SLOT, "b"));
        }
        assertTrue(winner.slotInventory().isPrimary(SLOT));
        assertTrue(loser.slotInventory().isInSync(SLOT));
    }

    @Test
    void theWinnerGetsWhatTheLoserHasAndIsFollowed() {
        serveAlone(loser, "a");
        serveAlone(winner, "b");
        view(loser, both);
        view(winner, both);
        table(winner, won(2, winner, loser));
        table(loser, won(2, winner, loser));
        assertTrue(isDue());
        quiet();
        assertMerged();
    }

    private static void limit(SimulatedNode node, long bytes, EvictionPolicy policy) {
        node.keyspace.memory().rules(new EvictionRules(bytes, policy, 5, 10, 10, 1));
    }

    private void mergeWithFull(SimulatedNode full, EvictionPolicy policy) {
        serveAlone(loser, "a");
        serveAlone(winner, "b");
        limit(full, 1, policy);
        view(loser, both);
        view(winner, both);
        table(winner, won(2, winner, loser));
        table(loser, won(2, winner, loser));
        quiet();
    }

    @Test
    void theLoserKeepsItsEntriesUntilTheWinnerHasRoom() {
        mergeWithFull(winner, EvictionPolicy.NOEVICTION);
        assertFalse(winner.holds(SLOT, "a"));
        assertTrue(isDue());
        limit(winner, 0, EvictionPolicy.NOEVICTION);
        passSeconds(11);
        loser.tick();
        quiet();
        assertMerged();
    }

    @Test
    void aFullCacheTreatsTheLosersEntriesAsEvicted() {
        mergeWithFull(winner, EvictionPolicy.ALLKEYS_LRU);
        assertFalse(winner.holds(SLOT, "a"));
        assertTrue(loser.slotInventory().isInSync(SLOT));
    }

    @Test
    void aReplicaWithoutRoomToCatchUpKeepsItsOldEntries() {
        mergeWithFull(loser, EvictionPolicy.NOEVICTION);
        assertTrue(loser.holds(SLOT, "a"));
        assertFalse(loser.holds(SLOT, "b"));
        assertTrue(loser.slotInventory().isOutdated(SLOT));
        limit(loser, 0, EvictionPolicy.NOEVICTION);
        loser.tick();
        quiet();
        assertMerged();
    }

    /** If the winner dies before that, the planner compares the loser's position with those of older copies. */
    @Test
    void theLoserKeepsItsPositionUntilTheWinnerSendsACopy() {
        serveAlone(loser, "a");
        serveAlone(winner, "b");
        long sequence = sequence(loser);
        view(loser, both);
        view(winner, both);
        table(winner, won(2, winner, loser));
        table(loser, won(2, winner, loser));
        mergeOnly();
        assertEquals(sequence, loser.slotInventory().seq(SLOT));
        quiet();
        assertMerged();
    }

    /**
     * Its position counts writes of its own side. If it claimed to continue the winner's line, it would replace a copy
     * that has fewer but acknowledged writes of the winner.
     */
    @Test
    void aLoserThatHasFollowedTheWinnerDoesNotClaimACopyOfItAnyMore() {
        serveAlone(winner, "b");
        view(loser, both);
        view(winner, both);
        table(winner, won(2, winner, loser));
        table(loser, won(2, winner, loser));
        quiet();
        assertEquals(Identity.of(winner.member), loser.slotInventory().origin(SLOT));

        view(winner, Set.of(winner.member));
        serveAlone(3, loser, "a");
        view(loser, both);
        view(winner, both);
        table(winner, won(4, winner, loser));
        table(loser, won(4, winner, loser));
        mergeOnly();
        assertNull(loser.slotInventory().origin(SLOT));
        quiet();
        assertMerged();
    }

    @Test
    void aWinnerThatCannotBeReachedGetsItOnceItCan() {
        serveAlone(loser, "a");
        serveAlone(winner, "b");
        table(loser, won(2, winner, loser)); // without a view that contains the winner
        for (int i = 0; i < 3; i++) {
            passSeconds(1);
            loser.roles.requestMissing();
            quiet();
            assertTrue(isDue());
            assertTrue(loser.holds(SLOT, "a"));
        }
        table(winner, won(2, winner, loser));
        view(winner, both);
        view(loser, both);
        quiet();
        assertTrue(isDue(), "it is tried again at the next occasion");
        loser.roles.requestMissing();
        quiet();
        assertMerged();
    }

    @Test
    void aMergeWhoseAnswerIsLostIsMadeAgain() {
        mergedWithoutTheLosersKnowing();
        bus.cut(loser.id(), winner.id());
        bus.heal(loser.id(), winner.id());
        bus.resume(loser.id());
        quiet();
        loser.roles.requestMissing();
        quiet();
        assertTrue(isDue(), "the answer may still come");

        passSeconds(5);
        assertTrue(isDue(), "it did not come");
        loser.roles.requestMissing();
        quiet();
        assertMerged();
    }

    @Test
    void aWinnerThatDoesNotServeTheSlotYetGetsItOnceItDoes() {
        serveAlone(loser, "a");
        view(loser, both);
        view(winner, both);
        quiet();
        table(loser, won(2, winner, loser)); // the winner does not have this table yet
        quiet();
        assertFalse(winner.holds(SLOT, "a"));
        assertTrue(isDue());
        assertTrue(loser.holds(SLOT, "a"));

        SlotTable born = SlotTable.builder(2, List.of(loser.member, winner.member))
                .owners(SLOT, List.of(winner.id(), loser.id()))
                .born(SLOT)
                .build();
        table(winner, born);
        loser.roles.requestMissing();
        quiet();
        assertFalse(isDue());
        assertTrue(winner.holds(SLOT, "a"));
        assertTrue(loser.slotInventory().isInSync(SLOT));
    }

    @Test
    void aLoserThatIsToServeTheSlotAgainHasAllOfIt() {
        serveAlone(loser, "a");
        table(loser, won(2, winner, loser));
        passSeconds(1);
        assertTrue(isDue());
        table(loser, won(3, loser, winner));
        assertTrue(loser.slotInventory().isPrimary(SLOT));
        assertFalse(isDue());
        assertTrue(loser.holds(SLOT, "a"));
    }

    @Test
    void anAnswerThatComesOnceTheLoserServesTheSlotAgainChangesNothing() {
        mergedWithoutTheLosersKnowing();
        table(loser, won(3, loser, winner));
        long sequence = sequence(loser);
        bus.resume(loser.id());
        quiet();
        assertTrue(loser.slotInventory().isPrimary(SLOT));
        assertTrue(loser.holds(SLOT, "a"));
        assertTrue(sequence > 0);
        assertEquals(sequence, sequence(loser));
    }

    private static long sequence(SimulatedNode node) {
        Slot slot = node.keyspace.slot(SLOT);
        slot.lock();
        try {
            return slot.position().sequence();
        } finally {
            slot.unlock();
        }
    }
}
