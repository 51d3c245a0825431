package dev.rondo.server.migration;

import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.replication.stream.RecordWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Gives offsets to the records of one group of a sharded cluster. Version 3 has none. Each node migrates alone, and all
 * must find the same offset for a record. Each record raises the sequence number of one slot by one. So its offset is
 * the sum of the sequence numbers of the group's slots after it.
 */
final class Version3Offsets {
    private final int firstSlot;
    private final long[] sequences;
    private final long ofCheckpoint;

    /** Of the last record that was translated. */
    private long offset;

    /** @param sequences of the group's slots in its checkpoint */
    Version3Offsets(int group, long[] sequences) {
        if (sequences.length != slotsOf(group)) {
            throw new IllegalArgumentException("its checkpoint has " + sequences.length + " slots");
        }
        this.firstSlot = SlotGroups.first(group);
        this.sequences = sequences.clone();
        this.ofCheckpoint = Arrays.stream(sequences).sum();
        this.offset = ofCheckpoint;
    }

    static Version3Offsets ofNewGroup(int group) {
        return new Version3Offsets(group, new long[slotsOf(group)]);
    }

    private static int slotsOf(int group) {
        return SlotGroups.first(group + 1) - SlotGroups.first(group);
    }

    long ofCheckpoint() {
        return ofCheckpoint;
    }

    /**
     * Returns true if the checkpoint includes all records of an entry. Otherwise steps back to the entry's first
     * record, and {@link #translate} must get that one next.
     */
    boolean skipIfInCheckpoint(Iterable<ByteBuffer> records) {
        int included = 0;
        for (ByteBuffer record : records) {
            Version3Records.Position position = Version3Records.positionOf(record);
            if (position.sequence() > sequences[placeOf(position)]) {
                offset = ofCheckpoint - included;
                return false;
            }
            included++;
        }
        return true;
    }

    /** Translates the next record of the log. */
    RecordWriter translate(ByteBuffer record) {
        Version3Records.Position position = Version3Records.positionOf(record);
        offset++;
        if (offset > ofCheckpoint && position.sequence() != ++sequences[placeOf(position)]) {
            throw new IllegalArgumentException(
                    "change " + position.sequence() + " of slot " + position.slot() + " is out of order");
        }
        return Version3Records.ofShardedCluster(record, offset);
    }

    private int placeOf(Version3Records.Position position) {
        int place = position.slot() - firstSlot;
        if (place < 0 || place >= sequences.length) {
            throw new IllegalArgumentException("slot " + position.slot() + " belongs to another group");
        }
        return place;
    }
}
