package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EffectsRecordTest {
    private final Keyspace keyspace = new Keyspace(0);

    @Test
    void theKeysOfEffectsArePrefetchedAndTheRecordsStayUnread() {
        List<byte[]> keys = List.of(Ascii.bytes("a"), Ascii.bytes("b"), Ascii.bytes("c"));
        List<SlotRecord> records = new ArrayList<>();
        for (byte[] key : keys) {
            Effects effects = new Effects();
            effects.begin(keyspace.slotOf(key));
            effects.add(new byte[][] {Ascii.bytes("SET"), key, Ascii.bytes("value")});
            RecordWriter record = new RecordWriter();
            EffectsRecord.write(record, effects, 1_800_000_000_000L);
            records.add(read(record));
            records.add(read(new RecordWriter().begin(RecordKind.UNFOLLOW).number(1)));
        }
        int unread = records.get(0).fields().remaining();
        Prefetcher prefetcher = new Prefetcher();

        EffectsRecord.prefetch(records, prefetcher, new SlotStates(keyspace));

        for (int place = 0; place < keys.size(); place++) {
            assertEquals(KeySlot.of(keys.get(place)), prefetcher.slotAt(place));
            assertEquals(HashTable.hash(keys.get(place)), prefetcher.hashAt(place));
        }
        assertEquals(unread, records.get(0).fields().remaining());
    }

    private static SlotRecord read(RecordWriter record) {
        RecordReader fields = new RecordReader(record.array(), Integer.BYTES, record.size());
        return new SlotRecord(null, null, 0, fields.kind(), fields.slot(), fields);
    }
}
