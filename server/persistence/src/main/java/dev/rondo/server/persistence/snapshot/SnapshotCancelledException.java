package dev.rondo.server.persistence.snapshot;

import java.io.IOException;

/** Thrown to the writer of a snapshot that is not needed any more. */
public final class SnapshotCancelledException extends IOException {
    private static final long serialVersionUID = 1L;

    SnapshotCancelledException(Throwable cause) {
        super("the snapshot was given up", cause);
    }
}
