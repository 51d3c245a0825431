package dev.rondo.server.replication.large;

import dev.rondo.server.datatype.PieceWriter;
import dev.rondo.server.keyspace.Entry;

/** The state that a key had when its {@link Batch} began, and how much of it is sent. Needs the slot's lock. */
final class FrozenValue {
    final byte[] key;
    final long version;
    final long expireAtMs;
    final PieceWriter pieces;
    long sentPieces;

    FrozenValue(Entry entry) {
        this.key = entry.key();
        this.version = entry.version();
        this.expireAtMs = entry.expireAtMs();
        this.pieces = new PieceWriter(entry.value());
    }
}
