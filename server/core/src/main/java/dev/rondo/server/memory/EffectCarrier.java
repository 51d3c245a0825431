package dev.rondo.server.memory;

/** What takes the effects of a node, and how many times their size that needs on the heap. */
public enum EffectCarrier {
    /** At most the AOF of a single server. */
    FILE(2),
    /** A replica collects the record in a growing buffer, decodes it, and stores its values. */
    STREAM(8),
    /** That buffer, the record, its entry, the buffer of the WAL, and a packet for each follower. */
    RAFT_LOG(8);

    final int copies;

    EffectCarrier(int copies) {
        this.copies = copies;
    }
}
