package dev.rondo.server.replication.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.PrimaryAndReplica;
import dev.rondo.server.command.RandomCommand;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class EffectsRecordTest {
    private static final long NOW_MS = 1_700_000_000_000L;

    private static byte[] encode(Effects effects, long nowMs) {
        byte[] bytes = new byte[EffectsRecord.sizeOf(effects, nowMs)];
        EffectsRecord.encode(effects, nowMs, bytes, 0);
        return bytes;
    }

    private static EffectsRecord decode(byte[] bytes) {
        RecordReader fields = new RecordReader(bytes, 0, bytes.length);
        EffectsRecord record = EffectsRecord.read(fields.slot(), fields);
        assertFalse(fields.hasMore(), "the announced size is too large");
        return record;
    }

    /** Two effects, of which the second has an older version, another database, and lengths of several bytes. */
    private static Effects example() {
        Slot slot = Locked.lock(new Keyspace(NodeRuntime.system(), 0, BuiltIns.TYPES).slot(16_383));
        slot.position().sequence(300, 70_000);
        Effects effects = new Effects();
        effects.begin(slot);
        effects.add(new byte[][] {Ascii.bytes("DEL"), {}});
        effects.add(5, new byte[][] {Ascii.bytes("SET"), new byte[127], new byte[128]}, 200);
        return effects;
    }

    @Test
    void aRecordHasThePositionOfItsSlotAndAllEffects() {
        Effects effects = example();
        EffectsRecord record = decode(encode(effects, NOW_MS));
        assertEquals(new EffectsRecord(16_383, 300, 70_000, NOW_MS, record.effects()), record);
        assertEquals(
                List.of(0, 200), record.effects().stream().map(Effect::keyspace).toList());
        assertEquals(
                List.of(70_000L, 5L),
                record.effects().stream().map(Effect::version).toList());
        assertArrayEquals(effects.command(0), record.effects().get(0).words());
        assertArrayEquals(effects.command(1), record.effects().get(1).words());
    }

    @Test
    void aStreamCarriesTheSameBytesAsALog() {
        Effects effects = example();
        RecordWriter stream = new RecordWriter();
        EffectsRecord.write(stream, effects, NOW_MS);
        byte[] content = stream.content();
        assertEquals(ByteBuffer.wrap(encode(effects, NOW_MS)), ByteBuffer.wrap(content, 1, content.length - 1));
    }

    @Test
    void aTornRecordIsNoticed() {
        byte[] bytes = encode(example(), NOW_MS);
        for (int length = 0; length < bytes.length; length++) {
            byte[] torn = Arrays.copyOf(bytes, length);
            assertThrows(IllegalArgumentException.class, () -> decode(torn));
        }
    }

    @Property(tries = 50)
    void everyCommandHasTheSameResultAfterItsRecord(@ForAll long seed) {
        PrimaryAndReplica nodes = new PrimaryAndReplica(applier -> (effects, nowMs) -> {
            EffectsRecord record = decode(encode(effects, nowMs));
            record.effects()
                    .forEach(effect -> assertNull(applier.apply(
                            effects.slot(), effect.version(), record.nowMs(), effect.words(), BorrowedValue.NONE)));
        });
        Random random = new Random(seed);
        for (int i = 0; i < 100; i++) {
            nodes.run(RandomCommand.draw(random, nodes.nowMs));
            nodes.nowMs += random.nextInt(3);
        }
        nodes.assertSameKeys();
    }
}
