package dev.rondo.server.dispatch;

import dev.rondo.server.metrics.InfoText;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** What the engine must know of the files of a node. Thread-safe. Only {@link #saveLast} waits for the disk. */
public interface StorageState {

    /** Whether all requests may run, as far as the disk is concerned. */
    boolean isHealthy();

    /** Whether the keys are still being loaded. */
    boolean isLoading();

    /** The error for writes if they can't be kept on disk; null if they can. */
    @Nullable String refusal();

    /** Whether the AOF takes no more changes. */
    boolean hasAofFailed();

    /** The size of the changes that wait in memory for the AOF. */
    long aofBufferBytes();

    /** Writes the section Persistence of INFO. */
    void writeInfo(InfoText text);

    /** For CONFIG RESETSTAT. */
    void resetStats();

    /** Called ten times a second. */
    void tick();

    /** Saves the last snapshot before a stop. Waits for the disk. */
    void saveLast() throws IOException;

    /** Decides that the stop does not save the keys. */
    void endWithoutSaving();
}
