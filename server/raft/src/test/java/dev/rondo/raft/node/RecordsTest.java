package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordsTest {
    private static byte[] entryOf(byte... record) {
        return Records.entryOf(record.length, (array, at) -> System.arraycopy(record, 0, array, at, record.length));
    }

    @Test
    void anEntryKeepsTheRecordsApart() {
        byte[] three = {1, 2, 3};
        byte[] one = {4};
        ByteBuffer both =
                ByteBuffer.allocate(100).position(7).mark().put(entryOf(three)).put(entryOf());
        both.limit(both.position()).reset();
        List<ByteBuffer> read = new ArrayList<>();
        Records.of(List.of(both, ByteBuffer.wrap(entryOf(one)))).forEach(read::add);
        assertEquals(List.of(ByteBuffer.wrap(three), ByteBuffer.allocate(0), ByteBuffer.wrap(one)), read);
        assertEquals(7, both.position(), "the log and the followers share the buffer");
    }

    @Test
    void aDamagedEntryIsAnError() {
        byte[] entry = entryOf(new byte[3]);
        for (int length = 1; length < entry.length; length++) {
            List<ByteBuffer> torn = List.of(ByteBuffer.wrap(entry, 0, length));
            assertThrows(IllegalStateException.class, () -> Records.of(torn).forEach(record -> {}));
        }
    }
}
