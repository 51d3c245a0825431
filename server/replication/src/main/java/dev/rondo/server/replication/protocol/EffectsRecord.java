package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.Varints;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;

/**
 * The effects of one command, transaction or script. Replication streams and Raft logs carry them in the same bytes.
 *
 * @param slot in a sharded cluster the slot of all effects; otherwise the first one that was changed
 * @param sequence the slot's sequence number after the change
 * @param version the slot's last version after the change
 * @param nowMs the time at which the commands ran
 */
public record EffectsRecord(int slot, long sequence, long version, long nowMs, List<Effect> effects) {

    /** The index of the value in a SET. Only that value is borrowed; the arguments of other effects are copied. */
    private static final int VALUE_OF_SET = 2;

    /** Gets the key that {@link #peekKey} finds, with the {@link Effect#keyspace}. */
    @FunctionalInterface
    public interface KeyVisitor {
        void key(int keyspace, byte[] key);
    }

    /** Starts a record of a stream with the present position of the (locked) slot. */
    public static RecordWriter begin(RecordWriter record, RecordKind kind, Slot slot) {
        return record.begin(kind)
                .number(slot.index())
                .number(slot.position().sequence())
                .number(slot.position().lastVersion());
    }

    /** Makes a whole record of a stream. */
    public static void write(RecordWriter record, Effects effects, long nowMs) {
        int offset = record.begin(RecordKind.EFFECTS).reserve(sizeOf(effects, nowMs));
        encode(effects, nowMs, record.array(), offset);
        record.end();
    }

    /** The number of bytes that {@link #encode} writes. */
    public static int sizeOf(Effects effects, long nowMs) {
        SlotPosition position = effects.slot().position();
        long size = (long) Varints.sizeOf(effects.slot().index())
                + Varints.sizeOf(position.sequence())
                + Varints.sizeOf(position.lastVersion())
                + Varints.sizeOf(nowMs)
                + Varints.sizeOf(effects.size());
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.commandWithGap(i);
            size += Varints.sizeOf(effects.database(i));
            size += Varints.sizeOf(position.lastVersion() - effects.version(i));
            size += Varints.sizeOf(command.length);
            for (byte[] argument : command) {
                int length = effects.borrowed().lengthOf(argument);
                size += (long) Varints.sizeOf(length) + length;
            }
        }
        return Math.toIntExact(size);
    }

    /** Writes the fields. The slot is locked, and has its new position. Each version is written as an age. */
    public static void encode(Effects effects, long nowMs, byte[] array, int offset) {
        SlotPosition position = effects.slot().position();
        int at = Varints.write(array, offset, effects.slot().index());
        at = Varints.write(array, at, position.sequence());
        at = Varints.write(array, at, position.lastVersion());
        at = Varints.write(array, at, nowMs);
        at = Varints.write(array, at, effects.size());
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.commandWithGap(i);
            at = Varints.write(array, at, effects.database(i));
            at = Varints.write(array, at, position.lastVersion() - effects.version(i));
            at = Varints.write(array, at, command.length);
            for (byte[] argument : command) {
                at = Varints.write(array, at, effects.borrowed().lengthOf(argument));
                at = effects.borrowed().copy(argument, array, at);
            }
        }
    }

    /**
     * Finds what is probably the first key in the fields after the slot, for a {@link Prefetcher}. The visitor gets
     * nothing if there is no such key. {@link #read} reports a malformed record.
     */
    public static void peekKey(RecordReader record, KeyVisitor visitor) {
        RecordReader fields = record.duplicate();
        try {
            fields.skipNumbers(4); // sequence, version, time, number of effects
            int database = (int) fields.number();
            fields.skipNumbers(2); // age, number of words
            fields.skip(fields.count());
            int length = fields.hasMore() ? fields.count() : 0;
            if (length > 0 && length <= Prefetcher.MAX_KEY_BYTES) {
                visitor.key(database, fields.bytes(length));
            }
        } catch (IllegalArgumentException malformed) {
            // This only prepares the caches.
        }
    }

    /** Reads the fields after the slot. The result is valid as long as the bytes of the record are. */
    public static EffectsRecord read(int slot, RecordReader fields) {
        long sequence = fields.number();
        long version = fields.number();
        long nowMs = fields.number();
        int count = fields.count();
        List<Effect> effects = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int keyspace = (int) fields.number();
            long age = fields.number();
            BorrowedValue value = BorrowedValue.NONE;
            byte[][] words = new byte[fields.count()][];
            for (int word = 0; word < words.length; word++) {
                int length = fields.count();
                if (word == VALUE_OF_SET
                        && BorrowedValue.isSuitable(word, length)
                        && Ascii.equalsIgnoreCase(words[0], "set")) {
                    value = fields.borrow(word, length);
                } else {
                    words[word] = fields.bytes(length);
                }
            }
            effects.add(new Effect(keyspace, version - age, words, value));
        }
        return new EffectsRecord(slot, sequence, version, nowMs, effects);
    }
}
