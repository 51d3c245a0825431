package dev.rondo.raft.node;

/** Writes one record directly into the entry that will carry it. */
@FunctionalInterface
public interface RecordEncoder {
    /** Writes exactly the announced number of bytes, from this offset on. Must not block. */
    void encode(byte[] array, int offset);
}
