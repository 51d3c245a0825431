package dev.rondo.server.consensus.data;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A record in the log of a Raft group. Its bytes are the kind, the offset in eight bytes, and the fields. The offset
 * counts all records since the group was founded.
 */
public sealed interface LogRecord {
    int HEADER_BYTES = 1 + Long.BYTES;

    /** The kinds of records, each with its code in the log. */
    enum Kind {
        WRITE(1),
        REPAIR(2),
        SCRIPT(3),
        PIECES(4),
        DIGESTS(5);

        private static final Kind[] ALL = values();

        final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        static Kind of(byte code) {
            for (Kind kind : ALL) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("unknown record kind " + code);
        }
    }

    /** A command, transaction or script. */
    record Write(EffectsRecord effects) implements LogRecord {}

    /** Begins the primary's answer to a repair. The values follow as {@link Pieces}, as they were at this place. */
    record Repair(String source, List<KeyHeader> keys) implements LogRecord {
        RecordWriter encode() {
            RecordWriter out = begin(Kind.REPAIR).bytes(Ascii.bytes(source)).number(keys.size());
            for (KeyHeader key : keys) {
                out.bytes(key.name.bytes()).number(key.values.size());
                for (ValueHeader value : key.values) {
                    out.number(value.database).number(value.version);
                    out.number(value.expireAtMs + 1).number(value.sizeBytes);
                }
            }
            return out;
        }

        private static Repair decode(RecordReader in) {
            Supplier<ValueHeader> value =
                    () -> new ValueHeader((int) in.number(), in.number(), in.number() - 1, in.number());
            return new Repair(
                    Ascii.string(in.bytes()), list(in, () -> new KeyHeader(new Key(in.bytes()), list(in, value))));
        }
    }

    /** A name, with a value for each database that has it. */
    record KeyHeader(Key name, List<ValueHeader> values) {}

    record ValueHeader(int database, long version, long expireAtMs, long sizeBytes) {}

    /** Pieces of the values of the last {@link Repair}. The number after each one is 0 at the end of its value. */
    record Pieces(RecordReader fields) implements LogRecord {}

    /**
     * A step of the {@link Scrub}.
     *
     * @param slotSizes the numbers of keys in the slots from {@code firstSlot} on
     * @param keys some or all keys of these slots
     */
    record Digests(int keyspace, int firstSlot, List<Integer> slotSizes, List<KeyDigest> keys) implements LogRecord {
        RecordWriter encode() {
            RecordWriter out =
                    begin(Kind.DIGESTS).number(keyspace).number(firstSlot).number(slotSizes.size());
            slotSizes.forEach(out::number);
            out.number(keys.size());
            keys.forEach(
                    key -> out.bytes(key.key).number(key.hasContent ? 1 : 0).fixed(key.digest));
            return out;
        }

        private static Digests decode(RecordReader in) {
            return new Digests(
                    (int) in.number(),
                    in.slot(),
                    list(in, () -> (int) in.number()),
                    list(in, () -> new KeyDigest(in.bytes(), in.number() != 0, in.fixed())));
        }
    }

    /** The digest of one key, which is a {@link StoredKey}. */
    record KeyDigest(byte[] key, boolean hasContent, long digest) {}

    /** A script that EVAL has added to the cache. The body is null if SCRIPT FLUSH has emptied the cache. */
    record Script(byte @Nullable [] body) implements LogRecord {}

    static RecordWriter begin(Kind kind) {
        return new RecordWriter().begin(kind.code).fixed(0);
    }

    /** Writes a {@link Write} without its offset. */
    static void encode(Effects effects, long nowMs, byte[] array, int at) {
        array[at] = Kind.WRITE.code;
        EffectsRecord.encode(effects, nowMs, array, at + HEADER_BYTES);
    }

    static void setOffset(byte[] array, int at, long offset) {
        ByteBuffer.wrap(array).putLong(at + 1, offset);
    }

    static Kind kindOf(ByteBuffer record) {
        return Kind.of(record.get(0));
    }

    static long offsetOf(ByteBuffer record) {
        return record.getLong(1);
    }

    static LogRecord decode(ByteBuffer record) {
        RecordReader fields = RecordReader.of(record);
        Kind kind = Kind.of(fields.next());
        fields.fixed();
        return switch (kind) {
            case WRITE -> new Write(EffectsRecord.read(fields.slot(), fields));
            case REPAIR -> Repair.decode(fields);
            case PIECES -> new Pieces(fields);
            case DIGESTS -> Digests.decode(fields);
            case SCRIPT -> new Script(fields.hasMore() ? fields.bytes() : null);
        };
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
