package dev.rondo.server.replication;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The form of {@link RecordKind#EFFECTS} records. Stateless. */
final class EffectsRecord {
    /** After the slot: its sequence number, its version, the time, the number of commands, and the first one's age. */
    private static final int NUMBERS_BEFORE_COMMAND = 5;

    private EffectsRecord() {}

    /** Starts a record with the present position of the (locked) slot. */
    static RecordWriter begin(RecordWriter record, RecordKind kind, Slot slot) {
        return record.begin(kind).number(slot.index()).number(slot.sequence()).number(slot.lastVersion());
    }

    static void write(RecordWriter record, Effects effects, long nowMs) {
        Slot slot = effects.slot();
        begin(record, RecordKind.EFFECTS, slot).number(nowMs).number(effects.size());
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.command(i);
            record.number(slot.lastVersion() - effects.version(i)).number(command.length);
            for (byte[] argument : command) {
                record.bytes(argument);
            }
        }
        record.end();
    }

    /** Reads the next command. The number before it is its age: the record's version minus that of the written keys. */
    static byte[][] command(RecordReader record) {
        byte[][] command = new byte[(int) record.number()][];
        for (int i = 0; i < command.length; i++) {
            command[i] = record.bytes();
        }
        return command;
    }

    /** Loads the first key of each record of effects into the processor's caches. Ignores records of other kinds. */
    static void prefetch(List<SlotRecord> records, Prefetcher prefetcher, SlotStates states) {
        if (records.size() < Prefetcher.MIN_KEYS) {
            return;
        }
        prefetcher.clear();
        byte[] key = null; // the prefetcher only hashes it, so one array serves all keys of its length
        try {
            for (int i = 0; i < records.size(); i++) {
                SlotRecord record = records.get(i);
                if (record.kind() == RecordKind.EFFECTS) {
                    key = addFirstKey(record, key, prefetcher);
                }
            }
        } catch (IllegalArgumentException e) {
            return; // the damaged record is reported when its turn has come
        }
        prefetcher.fetchAlso(slot -> states.of(slot).load());
        prefetcher.fetch(states.keyspace());
    }

    /** Leaves the record unread. Returns the array for the next key. */
    private static byte @Nullable [] addFirstKey(SlotRecord record, byte @Nullable [] spare, Prefetcher prefetcher) {
        RecordReader fields = record.fields();
        int unread = fields.remaining();
        try {
            for (int i = 0; i < NUMBERS_BEFORE_COMMAND; i++) {
                fields.number();
            }
            if (fields.number() < 2) {
                return spare;
            }
            fields.skipBytes(); // the name of the command
            if (fields.peekLength() > Prefetcher.MAX_KEY_BYTES) {
                return spare;
            }
            byte[] key = fields.bytesInto(spare);
            prefetcher.add(key, record.slot());
            return key;
        } finally {
            fields.rewindTo(unread);
        }
    }
}
