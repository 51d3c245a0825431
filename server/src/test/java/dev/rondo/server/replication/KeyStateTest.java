package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.type.Packing;
import dev.rondo.server.type.StringValue;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class KeyStateTest {
    private static final int HEAD_BYTES = 5; // length and kind

    private final Slot source = new Keyspace(0).slot(0);
    private final Slot copy = new Keyspace(0).slot(0);

    @BeforeEach
    void lock() {
        source.lock();
        copy.lock();
    }

    @AfterEach
    void unlock() {
        copy.unlock();
        source.unlock();
    }

    @Test
    void aStringOfAnyLengthArrivesAsItWasAndNeedsItsRecordNoLonger() {
        for (int length = 0; length <= Packing.MAX_BYTES + 1; length++) {
            for (String prefix : new String[] {"short", "long".repeat(100)}) {
                Entry entry = source.add(Ascii.bytes(prefix + length), StringValue.of(Ascii.bytes("1".repeat(length))));
                source.setVersion(entry, length + 1);
                source.setExpiry(entry, 1000L + length);
                assertArrives(entry);
                source.setValue(entry, Ascii.bytes("x".repeat(length)));
                assertArrives(entry); // replaces the first value
            }
        }
        assertEquals(source.bytes(), copy.bytes());
    }

    private void assertArrives(Entry entry) {
        RecordWriter record = new RecordWriter().begin(RecordKind.SYNC_ENTRIES);
        KeyState.write(record, entry);
        KeyState.read(new RecordReader(record.array(), HEAD_BYTES, record.size()))
                .copyTo(copy);
        Arrays.fill(record.array(), (byte) 0);

        Entry arrived = copy.find(entry.key());
        assertNotNull(arrived);
        assertEquals(entry.value().getClass(), arrived.value().getClass());
        assertArrayEquals(StringValue.bytes(entry.value()), StringValue.bytes(arrived.value()));
        assertEquals(entry.version(), arrived.version());
        assertEquals(entry.expireAtMs(), arrived.expireAtMs());
    }
}
