package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;

/** The form of {@link RecordKind#EFFECTS} records. Stateless. */
public final class EffectsRecord {

    private EffectsRecord() {}

    /** Starts a record with the present position of the (locked) slot. */
    public static RecordWriter begin(RecordWriter record, RecordKind kind, Slot slot) {
        return record.begin(kind)
                .number(slot.index())
                .number(slot.position().sequence())
                .number(slot.position().lastVersion());
    }

    public static void write(RecordWriter record, Effects effects, long nowMs) {
        Slot slot = effects.slot();
        begin(record, RecordKind.EFFECTS, slot).number(nowMs).number(effects.size());
        if (effects.size() > 1) {
            record.expect(effects);
        }
        for (int i = 0; i < effects.size(); i++) {
            byte[][] command = effects.command(i);
            record.number(slot.position().lastVersion() - effects.version(i)).number(command.length);
            for (byte[] argument : command) {
                record.bytes(argument);
            }
        }
        record.end();
    }

    /** Reads the next command. The number before it is its age: the record's version minus that of the written keys. */
    public static byte[][] command(RecordReader record) {
        byte[][] command = new byte[(int) record.number()][];
        for (int i = 0; i < command.length; i++) {
            command[i] = record.bytes();
        }
        return command;
    }
}
