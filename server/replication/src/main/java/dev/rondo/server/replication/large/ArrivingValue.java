package dev.rondo.server.replication.large;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.datatype.PieceReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import org.jspecify.annotations.Nullable;

/** Builds a value from records of the kind {@link RecordKind#SYNC_PIECE}. Needs the lock of the value's slot. */
public final class ArrivingValue {
    /**
     * The state of a key, after its last piece.
     *
     * @param expireAtMs Unix time in milliseconds, or -1 for none
     */
    public record Whole(byte[] key, long version, long expireAtMs, Object value) {}

    private final PieceReader pieces;
    private long count;

    public ArrivingValue(DataTypes types) {
        this.pieces = new PieceReader(types);
    }

    /**
     * Reads the fields that follow the slot. Returns null if more pieces follow.
     *
     * @throws IllegalArgumentException if the piece is damaged, or is not the next one
     */
    public @Nullable Whole add(RecordReader record) {
        long number = record.number();
        if (number != count++) {
            throw new IllegalArgumentException("piece " + number + " where " + (count - 1) + " was expected");
        }
        try {
            pieces.add(record.bytes());
            return record.hasMore()
                    ? new Whole(record.bytes(), record.number(), record.number() - 1, pieces.finish())
                    : null;
        } catch (RdbFormatException e) {
            throw new IllegalArgumentException("bad piece of a value", e);
        }
    }
}
