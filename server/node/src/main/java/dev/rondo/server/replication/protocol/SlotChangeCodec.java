package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;

/**
 * Changes of slots as bytes, for the Raft log. Every node that applies the changes of a slot in their order has the
 * same keys, with the same versions. Thread-safe.
 */
public final class SlotChangeCodec {

    private final EffectApplier applier;
    private final DataTypes types;
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    public SlotChangeCodec(EffectApplier applier, DataTypes types) {
        this.applier = applier;
        this.types = types;
    }

    /** Returns the change that these effects have made to their (locked) slot. The slot has its number already. */
    public byte[] of(Effects effects, long nowMs) {
        RecordWriter record = writers.get();
        EffectsRecord.write(record, effects, nowMs);
        return record.content();
    }

    /** Returns a change that replaces all keys of a slot by the present ones of the (locked) slot. */
    public byte[] ofAll(Slot slot) {
        RecordWriter record = EffectsRecord.begin(writers.get(), RecordKind.STATES, slot);
        slot.forEach(entry -> KeyState.write(record, entry));
        record.end();
        return record.content();
    }

    /** The slot that the change belongs to. */
    public static int slotOf(byte[] change) {
        RecordReader record = new RecordReader(change, 0, change.length);
        record.kind();
        return record.slot();
    }

    /**
     * Applies a change to the locked slot, unless the slot already has it.
     *
     * @throws IllegalStateException if the slot does not have all earlier changes, or if the change fails
     */
    public void apply(Slot slot, byte[] change) {
        RecordReader record = new RecordReader(change, 0, change.length);
        RecordKind kind = record.kind();
        record.slot();
        long sequence = record.number();
        long version = record.number();
        if (sequence <= slot.position().sequence()) {
            return;
        }
        if (sequence != slot.position().sequence() + 1) {
            throw new IllegalStateException("slot " + slot.index() + ": change " + sequence + " comes after "
                    + slot.position().sequence());
        }
        if (kind == RecordKind.EFFECTS) {
            applyEffects(slot, version, record);
        } else {
            slot.clear();
            while (record.hasMore()) {
                KeyState.read(record, types).applyTo(slot);
            }
            slot.markConsistent();
        }
        slot.position().sequence(sequence, version);
    }

    private void applyEffects(Slot slot, long version, RecordReader record) {
        long nowMs = record.number();
        for (long commands = record.number(); commands > 0; commands--) {
            long age = record.number();
            byte[][] command = EffectsRecord.command(record);
            if (!applier.apply(slot, version - age, nowMs, command)) {
                throw new IllegalStateException(
                        "slot " + slot.index() + ": " + DatabaseEffects.nameOf(command) + " of its leader fails here");
            }
        }
    }
}
