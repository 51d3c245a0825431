package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.StreamReader;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.type.HashTable;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EffectsRecordTest {
    private final Keyspace keyspace = new Keyspace(0);

    @Test
    void theKeysOfEffectsArePrefetchedBeforeTheyAreApplied() {
        List<byte[]> keys = List.of(Ascii.bytes("a"), Ascii.bytes("b"), Ascii.bytes("c"));
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        RecordWriter record = new RecordWriter();
        for (byte[] key : keys) {
            Effects effects = new Effects();
            effects.begin(keyspace.slotOf(key));
            effects.add(new byte[][] {Ascii.bytes("SET"), key, Ascii.bytes("value")});
            EffectsRecord.write(record, effects, 1_800_000_000_000L);
            stream.write(record.array(), 0, record.size());
            record.begin(RecordKind.HELLO).end();
            stream.write(record.array(), 0, record.size());
        }
        SlotStates states = new SlotStates(keyspace);
        Prefetcher prefetcher = new Prefetcher();
        List<RecordKind> applied = new ArrayList<>();

        new StreamReader(records -> EffectsRecord.prefetch(records, prefetcher, states))
                .read(0, stream.toByteArray(), 0, stream.size(), each -> {
                    for (int place = 0; place < keys.size(); place++) {
                        assertEquals(KeySlot.of(keys.get(place)), prefetcher.slotAt(place));
                        assertEquals(HashTable.hash(keys.get(place)), prefetcher.hashAt(place));
                    }
                    applied.add(each.kind());
                });

        assertEquals(2 * keys.size(), applied.size());
    }
}
