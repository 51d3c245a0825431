package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.persistence.aof.file.AofReader;

/** Takes what a node's files contain besides the keys of the snapshot. Used by one thread. */
public interface LoadedContent extends AofReader.Consumer {
    /** Called when all keys of a snapshot are in their slots. */
    void snapshot(SnapshotLoader loaded) throws LoadException;

    /** Called after everything else. */
    default void end() {}
}
