package dev.rondo.server.cluster.raft.data;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A record in the log of a replicated server. Its bytes are the kind, the offset in eight bytes, and the fields. The
 * offset counts all records since the group was founded. It is set last, so that records are encoded in parallel.
 */
sealed interface LogRecord {
    byte UNIT = 1;
    byte REPAIR = 2;
    byte SCRIPT = 3;
    byte SCRIPT_FLUSH = 4;
    byte PIECES = 5;
    byte DIGESTS = 6;

    /** The effects of a command, transaction or script. */
    record Unit(long nowMs, List<Effect> effects) implements LogRecord {}

    record Effect(int database, byte[][] command) {}

    /** Begins the primary's answer to a repair. The values follow as {@link Pieces}, as they were at this place. */
    record Repair(String source, List<KeyHeader> keys) implements LogRecord {
        byte[] encode() {
            RecordWriter out =
                    begin(new RecordWriter(), REPAIR).bytes(Ascii.bytes(source)).number(keys.size());
            for (KeyHeader key : keys) {
                out.bytes(key.name.bytes()).number(key.values.size());
                key.values.forEach(value ->
                        out.number(value.database).number(value.expireAtMs + 1).number(value.sizeBytes));
            }
            return out.content();
        }

        private static Repair decode(RecordReader in) {
            Supplier<ValueHeader> value = () -> new ValueHeader((int) in.number(), in.number() - 1, in.number());
            return new Repair(
                    Ascii.string(in.bytes()), list(in, () -> new KeyHeader(new Key(in.bytes()), list(in, value))));
        }
    }

    /** A name, with a value for each database that has it. */
    record KeyHeader(Key name, List<ValueHeader> values) {}

    record ValueHeader(int database, long expireAtMs, long sizeBytes) {}

    /** Pieces of the values of the last {@link Repair}. The number after each one is 0 at the end of its value. */
    record Pieces(RecordReader fields) implements LogRecord {}

    /**
     * A step of the {@link Scrub}.
     *
     * @param slotSizes the numbers of keys in the slots from {@code firstSlot} on
     * @param keys some or all keys of these slots
     */
    record Digests(int database, int firstSlot, List<Integer> slotSizes, List<KeyDigest> keys) implements LogRecord {
        byte[] encode() {
            RecordWriter out = begin(new RecordWriter(), DIGESTS)
                    .number(database)
                    .number(firstSlot)
                    .number(slotSizes.size());
            slotSizes.forEach(out::number);
            out.number(keys.size());
            keys.forEach(
                    key -> out.bytes(key.name).number(key.hasContent ? 1 : 0).fixed(key.digest));
            return out.content();
        }

        private static Digests decode(RecordReader in) {
            return new Digests(
                    (int) in.number(),
                    in.slot(),
                    list(in, () -> (int) in.number()),
                    list(in, () -> new KeyDigest(in.bytes(), in.number() != 0, in.fixed())));
        }
    }

    record KeyDigest(byte[] name, boolean hasContent, long digest) {}

    /** EVAL has added a script to the cache. */
    record Script(byte[] body) implements LogRecord {}

    /** SCRIPT FLUSH has emptied the cache. */
    record ScriptFlush() implements LogRecord {}

    static RecordWriter begin(RecordWriter writer, byte kind) {
        return writer.begin(kind).fixed(0);
    }

    static byte[] encode(RecordWriter writer, Effects effects, long nowMs) {
        begin(writer, UNIT).number(nowMs).number(effects.size());
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.command(i);
            writer.number(effects.database(i)).number(command.length);
            for (byte[] argument : command) {
                writer.bytes(argument);
            }
        }
        return writer.content();
    }

    static long offsetOf(byte[] record) {
        return ByteBuffer.wrap(record).getLong(1);
    }

    static void setOffset(byte[] record, long offset) {
        ByteBuffer.wrap(record).putLong(1, offset);
    }

    static LogRecord decode(byte[] record) {
        RecordReader fields = new RecordReader(record, 1 + Long.BYTES, record.length);
        return switch (record[0]) {
            case UNIT -> new Unit(fields.number(), decodeEffects(fields));
            case REPAIR -> Repair.decode(fields);
            case PIECES -> new Pieces(fields);
            case DIGESTS -> Digests.decode(fields);
            case SCRIPT -> new Script(fields.bytes());
            case SCRIPT_FLUSH -> new ScriptFlush();
            default -> throw new IllegalArgumentException("unknown record kind " + record[0]);
        };
    }

    private static List<Effect> decodeEffects(RecordReader fields) {
        return list(fields, () -> new Effect((int) fields.number(), EffectsRecord.command(fields)));
    }

    /** Reads a count, and then so many items. */
    private static <T> List<T> list(RecordReader fields, Supplier<T> item) {
        List<T> items = new ArrayList<>();
        for (long left = fields.number(); left > 0; left--) {
            items.add(item.get());
        }
        return items;
    }
}
