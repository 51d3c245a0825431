package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.request.BorrowedValue;

/**
 * One effect of a record.
 *
 * @param keyspace the database whose slots have the keys; 0 in a sharded cluster
 * @param version the version of the keys that it writes
 * @param wordsWithGap the command, in the form of {@link DatabaseEffects}, without the borrowed value
 */
public record Effect(int keyspace, long version, byte[][] wordsWithGap, BorrowedValue value) {
    /** All words, with a copy of the borrowed value. */
    public byte[][] words() {
        return value.fill(wordsWithGap);
    }

    /** The database as clients see it. */
    public int database() {
        return keyspace + DatabaseEffects.databaseOf(wordsWithGap);
    }

    /** The command as a client could send it. */
    public byte[][] command() {
        return DatabaseEffects.commandOf(words());
    }
}
