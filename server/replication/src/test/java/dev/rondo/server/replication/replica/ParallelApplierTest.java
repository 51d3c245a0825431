package dev.rondo.server.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.stream.RecordKind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ParallelApplierTest {
    private static final int THREADS = 4;
    private static final int SLOTS = 37;
    private static final int LARGE_BYTES = THREADS * ParallelApplier.MIN_SHARE_BYTES;

    private final List<SlotRecord> records = IntStream.range(0, 10_000)
            .mapToObj(i -> new SlotRecord(null, null, i, RecordKind.CONFIRM, i % SLOTS, null))
            .toList();
    private final Queue<SlotRecord> applied = new ConcurrentLinkedQueue<>();
    private final Set<Thread> used = ConcurrentHashMap.newKeySet();

    private void apply(SlotRecord record) {
        applied.add(record);
        used.add(Thread.currentThread());
    }

    private static Map<Integer, List<SlotRecord>> bySlot(Collection<SlotRecord> all) {
        return all.stream().collect(Collectors.groupingBy(SlotRecord::slot));
    }

    @Test
    void severalThreadsApplyALargeMessageAndEachSlotKeepsItsOrder() {
        try (ParallelApplier threads =
                new ParallelApplier(NodeRuntime.system(), THREADS, share -> share.forEach(this::apply))) {
            threads.applyAll(records, LARGE_BYTES);
        }
        assertEquals(bySlot(records), bySlot(applied));
        assertEquals(THREADS, used.size());
    }

    @Test
    void theCallerAppliesASmallMessageItself() {
        try (ParallelApplier threads =
                new ParallelApplier(NodeRuntime.system(), THREADS, share -> share.forEach(this::apply))) {
            threads.applyAll(records, ParallelApplier.MIN_SHARE_BYTES);
        }
        assertEquals(records, List.copyOf(applied));
        assertEquals(Set.of(Thread.currentThread()), used);
    }

    /** The bus uses the array of the message again as soon as the call ends. */
    @Test
    void aFailureIsReportedOnlyWhenAllThreadsHaveEnded() {
        try (ParallelApplier threads = new ParallelApplier(
                NodeRuntime.system(),
                THREADS,
                share -> share.forEach(record -> {
                    if (record.slot() == 0) {
                        throw new OutOfMemoryError();
                    }
                    apply(record);
                }))) {
            assertThrows(RuntimeException.class, () -> threads.applyAll(records, LARGE_BYTES));
            long others =
                    records.stream().filter(each -> each.slot() % THREADS != 0).count();
            assertEquals(others, applied.size());
        }
    }

    @Test
    void aMessageThatArrivesWhileTheNodeStopsIsStillApplied() {
        ParallelApplier threads =
                new ParallelApplier(NodeRuntime.system(), THREADS, share -> share.forEach(this::apply));
        threads.close();
        threads.applyAll(records, LARGE_BYTES);
        assertEquals(bySlot(records), bySlot(applied));
    }
}
