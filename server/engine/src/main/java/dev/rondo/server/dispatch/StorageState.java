package dev.rondo.server.dispatch;

import org.jspecify.annotations.Nullable;

/** What requests must know of the files of a node. Thread-safe, and cheap. */
public interface StorageState {

    /** Whether all requests may run, as far as the disk is concerned. */
    boolean isHealthy();

    /** Whether the keys are still being loaded. */
    boolean isLoading();

    /** The error for writes if they can't be kept on disk; null if they can. */
    @Nullable String refusal();

    /** Whether the AOF takes no more changes. */
    boolean hasAofFailed();
}
