package dev.rondo.raft.wal;

import java.io.IOException;

/**
 * Decides whether the WAL repeats a write that the file system has refused, for example because the disk is full.
 * A failed fsync is never repeated: the kernel may have dropped the data, so a second one proves nothing.
 */
@FunctionalInterface
public interface WriteRetry {
    WriteRetry NEVER = refusal -> false;

    /** Called on the writing thread, which it may block. Returns true for another attempt, or false to fail. */
    boolean awaitRoom(IOException refusal);
}
