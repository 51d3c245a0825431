package dev.rondo.server.replication.digest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class DigestComparisonTest {
    private static final int KEYS = 5000;

    private final Slot slot = Locked.slot(0);

    private DigestComparison comparison() {
        for (int i = 0; i < KEYS; i++) {
            Entry entry = slot.add(key(i), Ascii.bytes("value" + i));
            slot.setVersion(entry, i);
        }
        SlotDigest theirs = new SlotDigest(1, SlotDigest.buckets(KEYS, 0, 8));
        slot.forEach(entry -> theirs.add(entry));
        return new DigestComparison(slot, theirs);
    }

    private static byte[] key(int i) {
        return Ascii.bytes("key" + i);
    }

    /** Runs to the end, and returns after how many steps. */
    private static int finish(DigestComparison comparison) {
        int steps = 1;
        while (!comparison.step(4096)) {
            steps++;
        }
        return steps;
    }

    @Test
    void equalSlotsDifferNowhere() {
        DigestComparison comparison = comparison();
        assertTrue(finish(comparison) > KEYS / ChunkedScan.MAX_PLACES, "a lock is held for one chunk only");
        assertTrue(comparison.differences().isEmpty());
    }

    @Test
    void whatIsTouchedMeanwhileDiffersBeforeAndBehindTheScan() {
        for (int i = 0; i < KEYS; i += KEYS / 4) {
            slot.clear();
            DigestComparison comparison = comparison();
            assertFalse(comparison.step(4096));
            slot.listeners()
                    .touched(key(i)); // its state is as it was, but what the replica makes of the write is not known
            finish(comparison);
            BitSet expected = new BitSet();
            expected.set(comparison.bucketOf(key(i)));
            assertEquals(expected, comparison.differences());
            assertTrue(comparison.equalBytes > KEYS * 8 && comparison.equalBytes < KEYS * 30, "all but one bucket");
            comparison.close();
        }
    }

    @Test
    void everythingDiffersAfterAFlush() {
        DigestComparison comparison = comparison();
        assertFalse(comparison.step(4096));
        slot.flush(KEYS, false);
        finish(comparison);
        assertEquals(SlotDigest.buckets(KEYS, 0, 8), comparison.differences().cardinality());
    }

    @Test
    void everythingDiffersAfterAFaultThatHasChangedNobodyKnowsWhat() {
        DigestComparison comparison = comparison();
        assertFalse(comparison.step(4096));
        new InSyncReplicas(
                        new SlotStates(new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES)),
                        () -> SlotTable.NONE,
                        peer -> null,
                        () -> {})
                .endAll(slot);
        finish(comparison);
        assertEquals(SlotDigest.buckets(KEYS, 0, 8), comparison.differences().cardinality());
    }

    @Test
    void aClosedComparisonHearsNothing() {
        DigestComparison comparison = comparison();
        finish(comparison);
        comparison.close();
        slot.listeners().touched(key(1));
        assertTrue(comparison.differences().isEmpty());
    }
}
