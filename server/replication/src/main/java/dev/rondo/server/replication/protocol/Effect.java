package dev.rondo.server.replication.protocol;

import dev.rondo.server.commit.DatabaseEffects;

/**
 * One effect of a record.
 *
 * @param keyspace the database whose slots have the keys; 0 in a sharded cluster
 * @param version the version of the keys that it writes
 * @param words the command, in the form of {@link DatabaseEffects}
 */
public record Effect(int keyspace, long version, byte[][] words) {
    /** The database as clients see it. */
    public int database() {
        return keyspace + DatabaseEffects.databaseOf(words);
    }

    /** The command as a client could send it. */
    public byte[][] command() {
        return DatabaseEffects.commandOf(words);
    }
}
