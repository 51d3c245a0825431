package dev.rondo.server.persistence.snapshot;

/** Thrown to the writer of a snapshot that was given up for lack of memory. A later snapshot may succeed. */
public final class SnapshotMemoryException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    SnapshotMemoryException() {
        super("keys change faster than the snapshot is written, and their old values do not fit into memory");
    }
}
