package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.SimulatedBus;
import dev.rondo.server.cluster.SimulatedCommands;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.fullsync.SyncStats;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A slot gets a full sync while clients change it. Large values go in pieces. The tests run the nodes step by step. */
class WritesDuringFullSyncTest {
    private static final int SLOT = 77;
    private static final String KEY_OF_SLOT = "huge1826";
    private static final int OTHER_SLOT = 78;
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long MS = 1_000_000;
    private static final String LARGE = "x".repeat(20_000);

    private final Random random = new Random(1);
    private final SimulatedBus bus = new SimulatedBus(random);
    private long nowNs = 1;
    private Placement placement = Placement.NONE;
    private final SimulatedNode primary = node(0);
    private final SimulatedNode replica = node(1);
    private final List<SimulatedNode> both = List.of(primary, replica);
    private final SyncStats stats = primary.replication.syncStats();

    private SimulatedNode node(int i) {
        return new SimulatedNode(SimulatedMembers.member(i), bus, random, () -> nowNs);
    }

    @BeforeEach
    void onlyTheOtherSlotHasAReplica() {
        both.forEach(node -> node.nextView = Set.of(primary.member, replica.member));
        primary.replication.limitFullSyncs(() -> 0);
        publish(1, List.of(primary.id()));
        for (int i = 0; i < 10; i++) {
            step();
        }
        assertTrue(replica.slotInventory().isInSync(OTHER_SLOT));
    }

    private void publish(long epoch, List<NodeId> owners) {
        publish(epoch, owners, owners);
    }

    private void publish(long epoch, List<NodeId> owners, List<NodeId> target) {
        SlotTable table = SlotTable.builder(epoch, List.of(primary.member, replica.member))
                .placement(placement)
                .owners(SLOT, owners, target)
                .born(SLOT)
                .owners(OTHER_SLOT, List.of(primary.id(), replica.id()))
                .born(OTHER_SLOT)
                .build();
        for (SimulatedNode node : both) {
            node.nextTable = table;
            node.hear();
        }
    }

    private void beginFullSync() {
        publish(2, List.of(primary.id(), replica.id()));
    }

    /** Each loop takes one step, and all messages arrive. */
    private void step() {
        nowNs += MS;
        both.forEach(SimulatedNode::stepAll);
        while (bus.deliverOne()) {}
    }

    private void stepUntilSent(long bytes) {
        for (int steps = 0; stats.sentBytes.sum() < bytes; steps++) {
            assertTrue(steps < 10_000, "the copy has stopped");
            step();
        }
        assertFalse(isBeingSent());
    }

    private boolean isBeingSent() {
        return replica.keyspace.slot(SLOT).isInSync();
    }

    /** Runs the action before each step, until the copy is complete. Then compares the copies. */
    private void finishCopy(IntConsumer beforeStep) {
        for (int steps = 0; !isBeingSent(); steps++) {
            assertTrue(steps < 10_000, "the copy does not end");
            beforeStep.accept(steps);
            step();
            replica.roles.requestMissing();
        }
        for (int i = 0; i < 100; i++) {
            step();
        }
        assertEquals(
                SimulatedCommands.contents(primary.keyspace.slot(SLOT)),
                SimulatedCommands.contents(replica.keyspace.slot(SLOT)));
        SimulatedNode.assertCopiesAgree(both, SLOT, OTHER_SLOT);
        assertEquals(0, primary.replication.brokenStreams());
    }

    /** Runs commands as one transaction. */
    private void write(String... commands) {
        write(SLOT, commands);
    }

    private void write(int index, String... commands) {
        Slot slot = primary.keyspace.slot(index);
        slot.lock();
        try {
            List<byte[][]> requests = Stream.of(commands)
                    .map(command ->
                            Stream.of(command.split(" ")).map(Ascii::bytes).toArray(byte[][]::new))
                    .toList();
            primary.write(slot, NOW_MS, requests);
            for (byte[][] request : requests) {
                if (Ascii.equalsIgnoreCase(request[0], "set")) {
                    Arrays.fill(request[1], (byte) '?'); // as a later request may do
                }
            }
        } finally {
            slot.unlock();
        }
    }

    /** On the copy, APPEND finds no key and makes another value. So the deletion must not depend on the value. */
    @Test
    void aKeyThatIsEmptiedBeforeItsTurnIsGoneOnTheCopyToo() {
        int keys = 200;
        for (int i = 0; i < keys; i++) {
            write("SET k" + i + " a");
        }
        beginFullSync();
        stepUntilSent(1);
        for (int i = 0; i < 10; i++) {
            write("APPEND k" + i + " b");
            write("DELIFEQ k" + i + " ab");
        }
        finishCopy(steps -> {});
        assertEquals(keys - 10, replica.keyspace.slot(SLOT).size());
    }

    @Test
    void aSlotThatWouldPassTheWatermarkIsRefusedUntilItFits() {
        write("SET large " + LARGE);
        long bytes = primary.keyspace.slot(SLOT).bytes();
        NodeMemory memory = replica.keyspace.memory();
        MemoryReporter reporter =
                new MemoryReporter(replica.keyspace, replica.replication.refusedSyncs(), () -> Long.MAX_VALUE);
        memory.limits().heapBytes(bytes + 100);
        beginFullSync();
        for (int i = 0; i < 200; i++) {
            nowNs += 50 * MS;
            step();
            replica.roles.requestMissing();
        }
        assertEquals(0, memory.usage().dataBytes());
        assertEquals(1, memory.syncBudget().refusals());
        assertTrue(reporter.report().refused().get(SLOT));

        memory.limits().heapBytes(2 * bytes);
        finishCopy(steps -> {});
        assertFalse(reporter.report().refused().get(SLOT));
        assertEquals(
                memory.policy().watermarkBytes() - memory.usage().storedBytes(),
                memory.syncBudget().roomBytes(true));
    }

    @Test
    void aSmallDiskLowersTheReportedWatermark() {
        MemoryReporter reporter = new MemoryReporter(replica.keyspace, replica.replication.refusedSyncs(), () -> 100);
        assertEquals(100, reporter.report().watermarkBytes());
        assertEquals(100, reporter.report().refillBytes());
        assertFalse(reporter.hasChanged());
    }

    @Test
    void theEntriesOfAnUnusedPlaceStayOnlyBelowTheWatermark() {
        placement = new Placement(List.of(new Placement.Share(replica.member, 0)), SlotMap.all(List.of(replica.id())));
        write("SET large " + LARGE);
        beginFullSync();
        finishCopy(steps -> {});
        publish(3, List.of(primary.id()));
        NodeMemory memory = replica.keyspace.memory();
        replica.roles.requestMissing();
        assertTrue(memory.usage().dataBytes() > 0);

        memory.limits().heapBytes(memory.usage().dataBytes());
        replica.roles.requestMissing();
        assertEquals(0, memory.usage().dataBytes());
    }

    @Test
    void writesToOtherSlotsDoNotWaitForALargeValue() {
        write("SET large " + LARGE);
        beginFullSync();
        stepUntilSent(1000);
        write(OTHER_SLOT, "SET k v");
        stepUntilSent(4000);
        assertTrue(replica.holds(OTHER_SLOT, "k"));
        assertFalse(replica.holds(SLOT, "large"));
        finishCopy(steps -> {});
    }

    @Test
    void aLargeValueThatKeepsChangingIsSentOnce() {
        write("SET large " + LARGE);
        beginFullSync();
        finishCopy(steps -> {
            if (steps % 20 == 0) {
                write("APPEND large ," + steps);
            }
        });
        assertEquals(1, stats.largeValues.sum());
        assertEquals(0, stats.failedSlots.sum());
    }

    @Test
    void transactionsOnLargeValuesDoNotSendThemAgainAndAgain() {
        write("SET a " + LARGE.substring(15_000));
        write("SET b " + LARGE.substring(15_000));
        beginFullSync();
        finishCopy(steps -> {
            if (steps % 20 == 0) {
                write("APPEND a ," + steps, "APPEND b ," + steps, "SET small " + steps);
            }
        });
        assertTrue(stats.largeValues.sum() <= 3, stats.largeValues + " values were sent");
        assertEquals(0, stats.failedSlots.sum());
    }

    /** The state of the third key would wait in memory once for each transaction. */
    @Test
    void transactionsOnAValueThatIsAlmostLargeDoNotStopTheCopy() {
        assertTrue(primary.largeValueBytes > LargeValues.MAX_REPEATED_BYTES + 100, "this depends on the seed");
        write("SET a " + LARGE);
        write("SET b " + LARGE);
        write("SET almost " + "x".repeat(LargeValues.MAX_REPEATED_BYTES + 1));
        beginFullSync();
        stepUntilSent(2000);
        for (int i = 0; i < 10; i++) {
            write("APPEND almost ,", "APPEND almost " + i);
        }
        finishCopy(steps -> {});
        assertEquals(0, stats.failedSlots.sum());
    }

    @Test
    void commandsOnAPostponedKeyDoNotRunOnTheCopy() {
        write("SET a " + LARGE);
        write("SET b " + LARGE);
        beginFullSync();
        stepUntilSent(1000);
        write("APPEND a ,");
        write("APPEND b ,");
        stepUntilSent(LARGE.length() * 3L / 2);
        assertEquals(1, replica.keyspace.slot(SLOT).size(), "only the first value has arrived");
        finishCopy(steps -> {});
    }

    @Test
    void largeValuesThatATransactionAddsAreSentLater() {
        write("SET large " + LARGE);
        beginFullSync();
        stepUntilSent(1000);

        write("SET a " + LARGE, "SET b " + LARGE);

        finishCopy(steps -> {});
        assertEquals(3, replica.keyspace.slot(SLOT).size());
    }

    @Test
    void oneChangeMayBeLargerThanTheLimit() {
        write("SET large " + LARGE);
        beginFullSync();
        stepUntilSent(1000);
        write("SET other " + LARGE);
        write("SET small x");
        finishCopy(steps -> {});
        assertEquals(0, stats.failedSlots.sum());
    }

    @Test
    void largeValuesMayBeRenamedReplacedAndDeletedWhileTheyWaitOrTravel() {
        List<String> keys = List.of("a", "b", "c");
        for (String key : keys) {
            write("SET " + key + " " + LARGE);
        }
        beginFullSync();
        stepUntilSent(2000);
        write("RENAME a d");
        write("SET b small");
        write("DEL c");
        finishCopy(steps -> {});
        assertEquals(2, replica.keyspace.slot(SLOT).size());
    }

    @Test
    void aLargeValueKeepsToTheRate() {
        write("SET large " + LARGE);
        primary.replication.limitFullSyncs(() -> 10_000);
        long beginNs = nowNs;
        beginFullSync();
        finishCopy(steps -> {});
        assertTrue(nowNs - beginNs > 1900 * MS);
    }

    @Test
    void aSlowCopyHurriesBeforeTooManyChangesWait() {
        write("SET large " + LARGE);
        primary.replication.limitFullSyncs(() -> 1000);
        beginFullSync();
        finishCopy(steps -> {
            if (steps % 20 == 0) {
                write("SET small " + steps);
            }
        });
        assertEquals(0, stats.failedSlots.sum());
    }

    @Test
    void aCopyForWhichTooManyChangesWaitBeginsAgain() {
        write("SET large " + LARGE);
        beginFullSync();
        stepUntilSent(1000);
        for (int written = 0; written < 2 * SimulatedNode.STREAM_LIMIT_BYTES; written += 100) {
            write("SET small " + "y".repeat(100));
        }
        finishCopy(steps -> {});
        assertEquals(1, stats.failedSlots.sum());
    }

    private void syncAValueThatIsTooLargeForTheAof() {
        replica.keyspace.memory().limits().defaultLimitBytes(5L * LARGE.length());
        write("SET " + KEY_OF_SLOT + " " + LARGE);
        beginFullSync();
        finishCopy(steps -> {});
    }

    @Test
    void aReplicaWithAHugeValueCountsOnlyAfterARewriteOfItsAof() {
        syncAValueThatIsTooLargeForTheAof();
        assertFalse(replica.slotInventory().isInSync(SLOT));
        replica.disk.lastBase++;
        assertTrue(replica.slotInventory().isInSync(SLOT));
    }

    @Test
    void aCrashBeforeThatRewriteLeavesNoPartOfTheValue() {
        syncAValueThatIsTooLargeForTheAof();
        write("APPEND " + KEY_OF_SLOT + " tail");
        finishCopy(steps -> {});
        SimulatedNode restarted = node(2);
        replica.disk.load(restarted.keyspace, restarted.replication);
        assertEquals(0, restarted.keyspace.slot(SLOT).size());
        assertFalse(restarted.keyspace.slot(SLOT).wasComplete());
    }

    @Test
    void aHandoverWaitsForThatRewrite() {
        syncAValueThatIsTooLargeForTheAof();
        publish(3, List.of(primary.id(), replica.id()), List.of(replica.id()));
        IntStream.range(0, 1000).forEach(ms -> step());
        assertTrue(primary.keyspace.slot(SLOT).isPrimary());
        replica.disk.lastBase++;
        IntStream.range(0, 1000).forEach(ms -> step());
        assertTrue(replica.keyspace.slot(SLOT).isPrimary());
    }
}
