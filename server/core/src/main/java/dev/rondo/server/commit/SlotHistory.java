package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Knows which state of a slot a cluster node has. The history of a slot consists of terms, in each of which one node
 * was the primary. Two replicas with the same term and sequence number are equal. The caller must hold the slot's lock.
 */
public interface SlotHistory {
    /** Returns the term of the contents as a text without spaces; null if the slot never had exactly these contents. */
    @Nullable String termOf(Slot slot);

    /**
     * Takes over contents that were loaded from disk. The slot already has their sequence number and version.
     *
     * @param term what {@link #termOf} has returned for them
     * @throws IllegalArgumentException if the term has another form
     */
    void restore(Slot slot, String term);

    /** Notes, also on disk, that the loaded contents lack these stored keys. Comes after any {@link #restore}. */
    void lose(Slot slot, List<byte[]> keys);
}
