package dev.rondo.server.eviction;

/** The keys that a policy gives up from one {@link Sample}, in their order. Confined to the thread of the sample. */
sealed interface Victims permits RankedVictims, S3FifoVictims {
    int NONE = -1;

    /** The number of the next key in the sample; {@link #NONE} if the sample has given its share. */
    int next();
}
