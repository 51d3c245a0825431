package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.table.SimulatedMembers;
import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How fast a node copies slots to another node under a rate limit, and in which order. */
class CopyRateTest {
    private static final int SLOTS = 200;
    private static final long BYTES_PER_SECOND = 1_000_000;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long MS = 1_000_000;

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private final SimulatedNode oldOwner = node(0);
    private final SimulatedNode taker = node(1);
    private final List<SimulatedNode> both = List.of(oldOwner, taker);

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    /** Publishes a table with these owners for all slots. The first one is {@code oldOwner}, which serves them. */
    private void publish(long epoch, List<NodeId> owners) {
        SlotTable.Builder table = SlotTable.builder(epoch, List.of(oldOwner.member, taker.member));
        for (int slot = 0; slot < SLOTS; slot++) {
            table.owners(slot, owners).born(slot);
        }
        SlotTable next = table.build();
        for (SimulatedNode node : both) {
            node.nextTable = next;
            node.hear();
        }
    }

    private void write(int index, String key, int valueBytes) {
        Slot slot = oldOwner.keyspace.slot(index);
        byte[][] set = {Ascii.bytes("SET"), Ascii.bytes(key), new byte[valueBytes]};
        slot.lock();
        try {
            oldOwner.write(slot, NOW_MS, List.<byte[][]>of(set));
        } finally {
            slot.unlock();
        }
    }

    private boolean areCopiedFrom(int first) {
        SlotInventory slotInventory = taker.slotInventory();
        return IntStream.range(first, SLOTS).allMatch(slotInventory::isInSync);
    }

    /** Makes {@code oldOwner} the primary of all slots, which are empty, and lets both nodes know each other. */
    private void begin() {
        for (SimulatedNode node : both) {
            node.nextView = Set.of(oldOwner.member, taker.member);
            node.hear();
        }
        publish(1, List.of(oldOwner.id()));
    }

    /** Processes everything that is possible at the present time. */
    private void settle() {
        bus.runUntilQuiet(both);
    }

    /**
     * Gives {@code taker} copies of all slots. Returns the milliseconds until those from {@code first} on are there.
     */
    private int msUntilCopiedFrom(int first) {
        oldOwner.replication.limitFullSyncs(() -> BYTES_PER_SECOND);
        publish(2, List.of(oldOwner.id(), taker.id()));
        int ms = 0;
        while (!areCopiedFrom(first)) {
            settle();
            nowNs += MS;
            assertTrue(ms++ < 10_000, "the copies do not end");
        }
        return ms;
    }

    /** Copies slots with this many values of this length each. Returns the milliseconds that this takes. */
    private int copyMs(int values, int valueBytes) {
        begin();
        for (int slot = 0; slot < SLOTS; slot++) {
            for (int key = 0; key < values; key++) {
                write(slot, "k" + key, valueBytes);
            }
        }
        return msUntilCopiedFrom(0);
    }

    @Test
    void ofSmallSlotsManyAreCopiedInTheTimeThatTheLoopSleeps() {
        int ms = copyMs(1, 10);
        assertTrue(ms < SLOTS / 4, ms + " ms for " + SLOTS + " slots of one small key");
    }

    @Test
    void theRateIsKept() {
        int values = 4;
        int valueBytes = 500; // not in pieces: they are tiny here, and their headers would count too
        int ms = copyMs(values, valueBytes);
        int least = SLOTS * values * valueBytes / 1000; // at 1000 bytes per millisecond
        assertTrue(ms >= least * 0.95 && ms <= least * 1.2, ms + " ms, where " + least + " are due");
    }

    private void requestCopiesAndHang() {
        publish(2, List.of(oldOwner.id(), taker.id()));
        while (oldOwner.replication.slotsMoving() == 0) { // the requests take several messages
            taker.stepAll();
            bus.deliverOne();
            oldOwner.stepAll();
        }
        bus.stop(taker.id());
        settle();
    }

    @Test
    void copiesAloneDoNotBreakAStreamWithALowLimit() {
        oldOwner.streamLimitBytes = 500;
        begin();
        IntStream.range(0, SLOTS).forEach(slot -> write(slot, "key", 10));
        oldOwner.replication.limitFullSyncs(() -> 0);
        requestCopiesAndHang();
        assertEquals(0, oldOwner.replication.brokenStreams());

        bus.resume(taker.id());
        settle();
        assertTrue(areCopiedFrom(0));
    }

    @Test
    void theLastCopyIsConfirmedWithoutWaitingForTheRegularAcknowledgement() {
        begin();
        oldOwner.replication.limitFullSyncs(() -> 0);
        publish(2, List.of(oldOwner.id(), taker.id()));
        settle(); // no time passes
        SlotInventory served = oldOwner.slotInventory();
        assertTrue(IntStream.range(0, SLOTS).allMatch(slot -> served.isFollowedBy(Identity.of(taker.member), slot)));
    }

    @Test
    void smallSlotsNeedNotWaitForALargeOne() {
        int large = 0;
        int largeKeys = 2000;
        int valueBytes = 1000;
        begin();
        for (int key = 0; key < largeKeys; key++) {
            write(large, "k" + key, valueBytes);
        }
        for (int slot = large + 1; slot < SLOTS; slot++) {
            write(slot, "k", valueBytes);
        }
        int ms = msUntilCopiedFrom(large + 1);
        assertTrue(ms < largeKeys * valueBytes / 1000 / 2, ms + " ms until the small ones were copied");
        assertFalse(taker.slotInventory().isInSync(large), "the large one had taken its time");
    }

    @Test
    void theSlotWhoseWritesWaitForACopyGoesFirst() {
        int last = SLOTS - 1;
        begin();
        for (int slot = 0; slot < SLOTS; slot++) {
            write(slot, "k", 2000);
        }
        CommitLedger ledger = new CommitLedger(oldOwner.replication.replicaMode(new SimulatedRules()));
        byte[][] set = {Ascii.bytes("SET"), Ascii.bytes("k"), new byte[2000]};
        PendingCommit commit = SimulatedCommands.commit(ledger, oldOwner.keyspace.slot(last), NOW_MS, set);
        assertFalse(commit.isDecided(true), "nobody has a copy");
        int ms = msUntilCopiedFrom(last);
        assertTrue(ms < 20, ms + " ms until it was copied");
        assertFalse(areCopiedFrom(0), "the others come later");
        commit.isDecided(true);
        settle();
        assertTrue(commit.isDecided(true));
        assertEquals(SimulatedCommands.State.CONFIRMED, SimulatedCommands.stateOf(commit));
    }

    /** The table names the new replica like any other one. Only the primary knows that it has no copy yet. */
    @Test
    void slotsLackReplicasUntilTheirFullSyncsAreDone() {
        begin();
        for (int slot = 0; slot < SLOTS; slot++) {
            write(slot, "k", 2000);
        }
        assertFalse(oldOwner.replication.lacksReplicas());
        oldOwner.replication.limitFullSyncs(() -> BYTES_PER_SECOND);
        publish(2, List.of(oldOwner.id(), taker.id()));
        settle();
        assertTrue(oldOwner.replication.lacksReplicas());
        for (int ms = 0; ms < 1000; ms++) {
            settle();
            nowNs += MS;
        }
        assertTrue(areCopiedFrom(0));
        assertFalse(oldOwner.replication.lacksReplicas());
    }

    @Test
    void largeSlotsBecomeCompleteOneAfterTheOtherAndNotAllAtTheEnd() {
        begin();
        for (int slot = 0; slot < SLOTS; slot++) {
            for (int key = 0; key < 10; key++) {
                write(slot, "k" + key, 500);
            }
        }
        oldOwner.replication.limitFullSyncs(() -> BYTES_PER_SECOND);
        publish(2, List.of(oldOwner.id(), taker.id()));
        for (int ms = 0; ms < SLOTS * 5 / 2; ms++) { // half of the time
            settle();
            nowNs += MS;
        }
        int complete = taker.slotInventory().inSync().cardinality();
        assertTrue(complete > SLOTS / 3, complete + " slots are complete");
    }
}
