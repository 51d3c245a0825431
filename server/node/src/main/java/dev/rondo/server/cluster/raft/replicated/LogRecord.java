package dev.rondo.server.cluster.raft.replicated;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A record in the log of a replicated server. Its bytes are the kind, the offset in eight bytes, and the fields. The
 * offset counts all records since the group was founded. It is set last, so that records are encoded in parallel.
 */
sealed interface LogRecord {
    byte UNIT = 1;
    byte KEY_STATES = 2;
    byte SCRIPT = 3;
    byte SCRIPT_FLUSH = 4;

    /** The effects of a command, transaction or script. */
    record Unit(long nowMs, List<Effect> effects) implements LogRecord {}

    record Effect(int database, byte[][] command) {}

    /**
     * The present states of some keys, for a node that rolls back. All other nodes skip it.
     *
     * @param token identifies the node that has asked
     * @param states read by {@link Rollback}
     */
    record KeyStates(long token, RecordReader states) implements LogRecord {}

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
            case KEY_STATES -> new KeyStates(fields.fixed(), fields);
            case SCRIPT -> new Script(fields.bytes());
            case SCRIPT_FLUSH -> new ScriptFlush();
            default -> throw new IllegalArgumentException("unknown record kind " + record[0]);
        };
    }

    private static List<Effect> decodeEffects(RecordReader fields) {
        List<Effect> effects = new ArrayList<>();
        for (long left = fields.number(); left > 0; left--) {
            effects.add(new Effect((int) fields.number(), EffectsRecord.command(fields)));
        }
        return effects;
    }
}
