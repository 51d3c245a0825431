package dev.rondo.server.replication.protocol;

import dev.rondo.membership.NodeId;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.StreamReader;

/**
 * A record of one slot, with the stream that it came with.
 *
 * @param reader the reader of the stream
 * @param end the stream's offset after the record
 * @param fields what follows the kind and the slot
 */
public record SlotRecord(NodeId from, StreamReader reader, long end, RecordKind kind, int slot, RecordReader fields) {
    /** A copy that stays valid when the message is gone. */
    public SlotRecord copy() {
        return new SlotRecord(from, reader, end, kind, slot, fields.copyRest());
    }
}
