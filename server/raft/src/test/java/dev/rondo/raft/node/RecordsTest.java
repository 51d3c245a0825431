package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordsTest {
    private static final List<byte[]> RECORDS = List.of(new byte[] {1, 2, 3}, new byte[0], new byte[] {4});

    @Test
    void anEntryKeepsTheRecordsApart() {
        List<byte[]> read = new ArrayList<>();
        Records.of(List.of(Records.join(RECORDS.subList(0, 2)), Records.join(RECORDS.subList(2, 3))))
                .forEach(read::add);
        assertArrayEquals(RECORDS.toArray(), read.toArray());
    }

    @Test
    void anEntryHasAtLeastOneRecord() {
        assertEquals(1, Records.endOfEntry(RECORDS, 0, 1));
        assertEquals(2, Records.endOfEntry(RECORDS, 0, 11));
        assertEquals(3, Records.endOfEntry(RECORDS, 0, 16));
        assertEquals(3, Records.endOfEntry(RECORDS, 2, 1));
    }

    @Test
    void aDamagedEntryIsAnError() {
        byte[] entry = Records.join(RECORDS);
        byte[] torn = Arrays.copyOf(entry, entry.length - 1);
        assertThrows(
                IllegalStateException.class, () -> Records.of(List.of(torn)).forEach(record -> {}));
    }
}
