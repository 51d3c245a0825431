package dev.rondo.server.psync;

/**
 * A place between two transactions in the replication stream of a Redis.
 *
 * @param replicationId the name of the stream
 * @param offset the number of bytes before this place
 * @param database the selected database. After a partial resync, the source does not select it again
 */
public record StreamPosition(String replicationId, long offset, int database) {
    /** The position of a replica that needs a full sync. */
    public static final StreamPosition NONE = new StreamPosition("?", -1, 0);
}
