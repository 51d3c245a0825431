package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.commit.SlotHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a snapshot needs of the node, besides its keys. Thread-safe. */
public interface SnapshotSource {
    /** Runs a short action at a moment when no script is half done. */
    void betweenScripts(Runnable action) throws InterruptedException;

    /** Holds new requests back, or lets them go on. Scripts that have begun can end meanwhile. */
    default void pauseRequests(boolean yes) {}

    /** The code of the function libraries. */
    List<byte[]> libraries();

    /** The positions of the slots in their histories; null without a cluster. */
    @Nullable SlotHistory history();

    /**
     * On a cluster node, the versions of these function libraries and of all that were deleted, one in each line:
     * version, name. Leaves out libraries that have changed meanwhile.
     */
    String libraryVersions(List<byte[]> libraries);

    /** The number of changes since the start. */
    long changes();

    /** Unix time in milliseconds. */
    long nowMs();

    /** Whether the node belongs to a cluster or group. It then marks its snapshots, to know them at its next start. */
    default boolean hasPeers() {
        return false;
    }
}
