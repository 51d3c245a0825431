package dev.rondo.server.datatype;

import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import org.jspecify.annotations.Nullable;

/** Builds a value from the pieces of a {@link PieceWriter}. Not thread-safe. */
public final class PieceReader {
    private final DataTypes types;
    private @Nullable ItemReader items; // null before the first piece

    public PieceReader(DataTypes types) {
        this.types = types;
    }

    /**
     * Adds the next piece.
     *
     * @throws RdbFormatException if it is damaged; the reader is useless then
     */
    public void add(byte[] piece) throws RdbFormatException {
        RdbReader in = new RdbReader(piece, 0, piece.length);
        if (items == null) {
            items = types.itemReader(in);
        }
        while (in.remaining() > 0) {
            items.readNext(in);
        }
    }

    /**
     * Returns the string or {@link Value}, after the last piece.
     *
     * @throws RdbFormatException if the pieces are no valid value
     */
    public Object finish() throws RdbFormatException {
        Object value = items == null ? null : items.finish();
        if (value == null || value instanceof Value collection && collection.isEmpty()) {
            throw new RdbFormatException("pieces without a value");
        }
        return value;
    }
}
