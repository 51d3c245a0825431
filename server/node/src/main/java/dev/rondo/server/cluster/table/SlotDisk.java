package dev.rondo.server.cluster.table;

/** The place where a cluster node keeps its slots on disk. Thread-safe. */
public interface SlotDisk {
    /** Whether the node keeps its slots on disk at the moment. */
    boolean isOn();

    /** Returns when the disk has taken most of the changes. Called before changes from other nodes are applied. */
    void awaitRoom();

    /** Waits until all changes so far are on disk, but not for long if the disk fails. */
    void flush();
}
