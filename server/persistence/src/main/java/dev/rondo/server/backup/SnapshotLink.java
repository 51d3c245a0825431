package dev.rondo.server.backup;

import java.io.IOException;

/** A connection to one node, for one thread at a time. The node drops its snapshot when the link closes. */
public interface SnapshotLink extends AutoCloseable {
    /** Opens links. Thread-safe. */
    @FunctionalInterface
    interface Opener {
        SnapshotLink open(String address) throws IOException;
    }

    /** Takes a step. Any failure but an {@link UnavailableException} would come again. */
    byte[] call(SnapshotStep step, String argument) throws IOException;

    default byte[] call(SnapshotStep step) throws IOException {
        return call(step, "");
    }

    @Override
    void close();
}
