package dev.rondo.server.migration;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Translates the records of Raft logs from cluster version 3 to 4. Pure functions, which throw
 * {@link IllegalArgumentException} for a malformed record.
 *
 * <table>
 *   <caption>The fields after the kind</caption>
 *   <tr><th>log</th><th>kind</th><th>fields</th></tr>
 *   <tr><td>sharded, 3</td><td>EFFECTS</td><td>slot, sequence, version, time, (age, command)*</td></tr>
 *   <tr><td>sharded, 3</td><td>STATES</td><td>slot, sequence, version, all keys of the slot</td></tr>
 *   <tr><td>replicated, 3</td><td>UNIT</td><td>offset, time, (database, command)*</td></tr>
 *   <tr><td>replicated, 3</td><td>KEY_STATES</td><td>offset, keys for one process that rolls back</td></tr>
 *   <tr><td>replicated, 3</td><td>SCRIPT, SCRIPT_FLUSH</td><td>offset, and the body of a script</td></tr>
 *   <tr><td>both, 4</td><td>WRITE</td><td>offset, slot, sequence, version, time, (database, age, command)*</td></tr>
 *   <tr><td>both, 4</td><td>SCRIPT</td><td>offset, and a body unless the scripts were flushed</td></tr>
 * </table>
 */
final class Version3Records {
    private static final byte EFFECTS = 1;
    private static final byte STATES = 2;

    private static final byte UNIT = 1;
    private static final byte KEY_STATES = 2;
    private static final byte SCRIPT = 3;
    private static final byte SCRIPT_FLUSH = 4;

    private static final byte NEW_WRITE = 1;
    private static final byte NEW_SCRIPT = 3;

    /** The form of a key in STATES that has a value. A log has no other form. */
    private static final byte PRESENT = 1;

    /** Where a record of a sharded cluster leaves its slot. */
    record Position(int slot, long sequence) {}

    /** @param age the record's version minus that of the keys that the command writes */
    private record Effect(long database, long age, byte[][] command) {}

    private Version3Records() {}

    static Position positionOf(ByteBuffer record) {
        RecordReader in = RecordReader.of(record);
        in.next();
        return new Position(in.slot(), in.number());
    }

    static RecordWriter ofShardedCluster(ByteBuffer record, long offset) {
        RecordReader in = RecordReader.of(record);
        byte kind = in.next();
        RecordWriter out = begin(NEW_WRITE, offset).number(in.slot()).number(in.number());
        long version = in.number();
        out.number(version);
        return switch (kind) {
            case EFFECTS -> {
                out.number(in.number());
                List<Effect> effects = new ArrayList<>();
                for (int left = in.count(); left > 0; left--) {
                    effects.add(new Effect(0, in.number(), commandIn(in)));
                }
                yield withEffects(out, effects);
            }
            case STATES -> withEffects(out.number(0), replacementOfSlot(in, version)); // no key has expired at time 0
            default -> throw unknown(kind);
        };
    }

    /** Version 4 has no record with a whole slot. */
    private static List<Effect> replacementOfSlot(RecordReader in, long version) {
        List<Effect> effects = new ArrayList<>(List.of(new Effect(0, 0, DatabaseEffects.flushAll())));
        while (in.hasMore()) {
            byte form = in.next();
            if (form != PRESENT) {
                throw new IllegalArgumentException("a key has the unknown form " + form);
            }
            byte[] key = in.bytes();
            long age = version - in.number();
            long expireAtMs = Math.max(0, in.number() - 1);
            byte[][] restore = DatabaseEffects.of(
                    StoredKey.databaseOf(key),
                    Ascii.bytes("RESTORE"),
                    StoredKey.nameOf(key),
                    Ascii.decimal(expireAtMs),
                    payloadOf(in.bytes()),
                    Ascii.bytes("ABSTTL"));
            effects.add(new Effect(0, age, restore));
        }
        return effects;
    }

    /** @param value in the form of RDB files, with its type */
    private static byte[] payloadOf(byte[] value) {
        byte[] footer =
                DumpPayload.footer(RdbWriter.versionOf(value[0] & 0xff), Crc64.update(0, value, 0, value.length));
        return ByteBuffer.allocate(value.length + footer.length)
                .put(value)
                .put(footer)
                .array();
    }

    static RecordWriter ofReplicatedServer(ByteBuffer record) {
        RecordReader in = RecordReader.of(record);
        byte kind = in.next();
        long offset = in.fixed();
        return switch (kind) {
            case UNIT -> {
                RecordWriter out = writeWithoutPosition(offset, in.number());
                List<Effect> effects = new ArrayList<>();
                for (int left = in.count(); left > 0; left--) {
                    effects.add(new Effect(in.number(), 0, commandIn(in)));
                }
                yield withEffects(out, effects);
            }
            // Only the process that had asked for these keys has used them. The record still needs its offset.
            case KEY_STATES -> withEffects(writeWithoutPosition(offset, 0), List.of());
            case SCRIPT -> begin(NEW_SCRIPT, offset).bytes(in.bytes());
            case SCRIPT_FLUSH -> begin(NEW_SCRIPT, offset);
            default -> throw unknown(kind);
        };
    }

    /** The nodes of a replicated server ignore the slot, the sequence and the version of a write. */
    private static RecordWriter writeWithoutPosition(long offset, long nowMs) {
        return begin(NEW_WRITE, offset).number(0).number(0).number(0).number(nowMs);
    }

    private static RecordWriter begin(byte kind, long offset) {
        return new RecordWriter().begin(kind).fixed(offset);
    }

    private static byte[][] commandIn(RecordReader in) {
        byte[][] command = new byte[in.count()][];
        Arrays.setAll(command, _ -> in.bytes());
        return command;
    }

    private static RecordWriter withEffects(RecordWriter out, List<Effect> effects) {
        out.number(effects.size());
        for (Effect effect : effects) {
            out.number(effect.database).number(effect.age).number(effect.command.length);
            for (byte[] word : effect.command) {
                out.bytes(word);
            }
        }
        return out;
    }

    private static IllegalArgumentException unknown(byte kind) {
        return new IllegalArgumentException("a record has the unknown kind " + kind);
    }
}
