package dev.rondo.server.keyspace;

/** What takes the effects of a node, and how many times their size that needs on the heap. */
public enum EffectCarrier {
    /** At most the AOF of a single server. */
    FILE(2),
    /** The effects, the buffer of their record, and its copies in the queues of the replication streams. */
    STREAM(4),
    /** That buffer, the record, its entry, the buffer of the WAL, and a packet for each follower. */
    RAFT_LOG(8);

    final int copies;

    EffectCarrier(int copies) {
        this.copies = copies;
    }
}
