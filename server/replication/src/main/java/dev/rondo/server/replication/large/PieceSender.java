package dev.rondo.server.replication.large;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.concurrent.atomic.LongAdder;

/** Writes the pieces of all full syncs that a node sends. Confined to the sync thread, except where noted. */
public final class PieceSender {
    private final int pieceBytes;
    private final long largeBytes;
    private final LongAdder sentBytes;
    private final LongAdder sentValues;
    private final RecordWriter record = new RecordWriter();
    private RdbWriter piece = RdbWriter.uncompressed();

    /**
     * Starts without full syncs.
     *
     * @param pieceBytes the usual size of a piece
     * @param largeBytes a value is large if it takes more memory than this
     * @param sentBytes counts the bytes of the pieces
     * @param sentValues counts the values that were sent completely
     */
    public PieceSender(int pieceBytes, long largeBytes, LongAdder sentBytes, LongAdder sentValues) {
        this.pieceBytes = pieceBytes;
        this.largeBytes = largeBytes;
        this.sentBytes = sentBytes;
        this.sentValues = sentValues;
    }

    /** Whether the value of an entry in a locked slot is large, and can be divided. Any thread. */
    public boolean isLarge(Entry entry) {
        if (entry.isPackedString()) {
            return entry.valueEnd() - entry.keyEnd() > largeBytes;
        }
        Object value = entry.unpacked();
        if (value instanceof Value collection) {
            return collection.accountedBytes() > largeBytes && collection.pieces() > 1;
        }
        return value != null && StringValue.length(value) > largeBytes;
    }

    /** The most bytes that should be appended to a stream at once. */
    long burstBytes() {
        return largeBytes;
    }

    /** Sends the next piece of a value, and returns whether another one follows. {@link ArrivingValue} reads it. */
    boolean sendNext(Slot slot, FrozenValue value, PeerStream stream) {
        piece.reset();
        boolean hasMore = value.pieces.writeNext(piece, pieceBytes);
        record.begin(RecordKind.SYNC_PIECE).number(slot.index()).number(value.sentPieces++);
        record.bytes(piece.array(), 0, piece.size());
        if (!hasMore) {
            record.bytes(value.key).number(value.version).number(value.expireAtMs + 1);
            sentValues.increment();
        }
        if (piece.size() > largeBytes) { // a single large element; its buffer must not stay
            piece = RdbWriter.uncompressed();
        }
        send(stream);
        return hasMore;
    }

    /** Tells the peer that the full sync goes on. It gives up a full sync that seems to have stopped. */
    void sendKeepAlive(Slot slot, PeerStream stream) {
        record.begin(RecordKind.SYNC_ENTRIES).number(slot.index());
        send(stream);
    }

    private void send(PeerStream stream) {
        record.end();
        stream.append(record);
        sentBytes.add(record.size());
    }
}
