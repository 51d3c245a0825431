package dev.rondo.server.cluster.table;

import dev.rondo.server.config.StartException;

/** The place where a cluster node keeps its slots on disk. Thread-safe. */
public interface SlotDisk {
    /** Whether the node keeps its slots on disk at the moment. */
    boolean isOn();

    /** Loads the slots, before the node tells the others what it has. */
    void load() throws StartException;

    /** Returns when the disk has taken most of the changes. Called before changes from other nodes are applied. */
    void awaitRoom();

    /** Waits until all changes so far are on disk, but not for long if the disk fails. */
    void flush();
}
