package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.node.RecordAccumulator.Batch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordAccumulatorTest {
    private static final int MAX_BATCH_BYTES = 4096;

    private final RecordAccumulator accumulator = new RecordAccumulator(MAX_BATCH_BYTES);

    private static RecordEncoder encoderOf(String record) {
        return (array, at) ->
                System.arraycopy(record.getBytes(StandardCharsets.US_ASCII), 0, array, at, record.length());
    }

    private void add(String record) {
        accumulator.add(record.length(), encoderOf(record));
    }

    private static List<String> recordsOf(Batch batch) {
        List<String> records = new ArrayList<>();
        Records.of(List.of(batch.bytes()))
                .forEach(each ->
                        records.add(StandardCharsets.US_ASCII.decode(each).toString()));
        assertEquals(batch.records(), records.size());
        return records;
    }

    private List<List<String>> take() {
        return accumulator.take().stream().map(RecordAccumulatorTest::recordsOf).toList();
    }

    @Test
    void consecutiveBatchesShareABlockAndLeaveEachOtherAlone() {
        add("a");
        add("");
        Batch first = accumulator.take().get(0);
        assertEquals(List.of(), take());
        add("b");
        Batch second = accumulator.take().get(0);
        assertSame(first.bytes().array(), second.bytes().array());
        assertEquals(List.of("a", ""), recordsOf(first));
        assertEquals(List.of("b"), recordsOf(second));
    }

    @Test
    void onlyABatchWithOneRecordExceedsTheLimit() {
        Random random = new Random(1);
        List<String> added = new ArrayList<>();
        List<Batch> batches = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            added.add(i + "x".repeat(random.nextInt(random.nextInt(20) == 0 ? 2 * MAX_BATCH_BYTES : 200)));
            add(added.get(i));
            if (random.nextInt(100) == 0) {
                batches.addAll(accumulator.take());
            }
        }
        batches.addAll(accumulator.take());
        assertEquals(
                added,
                batches.stream().flatMap(each -> recordsOf(each).stream()).toList());
        batches.forEach(each -> assertTrue(each.records() == 1 || each.bytes().remaining() <= MAX_BATCH_BYTES));
        assertTrue(batches.size() < added.size() / 5, batches.size() + " batches");
    }

    @Test
    void aWholeEntryKeepsItsPlaceInTheOrder() {
        add("before");
        accumulator.add(Records.entryOf(5, encoderOf("whole")));
        add("after");
        assertEquals(List.of(List.of("before"), List.of("whole"), List.of("after")), take());
    }

    @Test
    void anEncoderThatThrowsAddsNothing() {
        add("a");
        assertThrows(
                IllegalStateException.class,
                () -> accumulator.add(4, (array, at) -> {
                    encoderOf("half").encode(array, at);
                    throw new IllegalStateException("as the test wants");
                }));
        add("b");
        assertEquals(List.of(List.of("a", "b")), take());
    }
}
