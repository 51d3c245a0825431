package dev.rondo.raft.wal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Deletes segments in the background, one after the other. A checkpoint frees about as much log as there is data, and a
 * file system can take seconds to delete a gigabyte. Writes must not wait for that. Used by one thread at a time.
 */
final class SegmentDeleter {
    private final WalFolder folder;
    private final Executor executor;

    /** The last deletion. A failure skips all later ones, because the segments on disk must have no gap. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    private volatile boolean isStopped;

    SegmentDeleter(WalFolder folder, Executor executor) {
        this.folder = folder;
        this.executor = executor;
    }

    /** Deletes a segment after all that were added before. */
    void add(Segment segment) {
        String name = Segment.fileName(segment.start);
        last = last.thenRunAsync(() -> delete(name), executor);
    }

    private void delete(String name) {
        if (isStopped) {
            return;
        }
        try {
            folder.delete(name);
            folder.force(); // a later segment must not disappear before an earlier one
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the disk is about to get room back. */
    boolean isBusy() {
        return !last.isDone();
    }

    /** Throws if a deletion has failed. */
    void check() throws IOException {
        try {
            last.getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof UncheckedIOException failure
                    ? failure.getCause()
                    : new IOException(e.getCause());
        }
    }

    /** Leaves the remaining segments to the next start. The result completes when no deletion runs any more. */
    CompletableFuture<Boolean> stop() {
        isStopped = true;
        return last.handle((done, failure) -> true);
    }
}
