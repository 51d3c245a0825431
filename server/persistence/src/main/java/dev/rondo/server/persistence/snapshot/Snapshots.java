package dev.rondo.server.persistence.snapshot;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.SavePoints.SavePoint;
import dev.rondo.server.file.Folders;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.snapshot.SnapshotWriter.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves all keys and function libraries of a node to one RDB file, when asked and at the save points. The file replaces
 * the former one only when it is complete on disk. Thread-safe.
 */
public final class Snapshots {
    /** The error of writes after a snapshot has failed. */
    private static final String REFUSAL =
            "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands"
                    + " that may modify the data set are disabled, because this instance is configured to report errors"
                    + " during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the"
                    + " Redis logs for details about the RDB error.";

    private static final Logger log = LoggerFactory.getLogger(Snapshots.class);
    private static final long RETRY_MS = 5_000;
    private static final int NONE = -1;
    private static final long MS_PER_S = 1000;
    private static final double BYTES_PER_MB = 1 << 20;

    private final NodeRuntime runtime;
    private final Config config;
    private final Path folder;
    private final Databases databases;
    private final SnapshotSource source;
    private final SnapshotWriter writer;

    private volatile long savedChanges;
    private volatile int savedFlushes;
    private volatile int presentFlushes = NONE; // databases.flushes() when the present file was begun
    private volatile long savedAtMs;
    private volatile long triedAtMs;
    private volatile long tookNs = -1;
    private final AtomicInteger starts = new AtomicInteger();
    private volatile boolean hasSaved;
    private volatile boolean stopsWrites; // a failure since the last file had another cause than a burst of writes
    private volatile boolean hasFailed;
    private boolean isScheduled; // guarded by this
    private volatile boolean isOver; // the node stops; written under the monitor of this

    /** @param folder the data folder of the node */
    public Snapshots(Config config, Path folder, Databases databases, SnapshotSource source, SnapshotWriter writer) {
        this.runtime = databases.runtime();
        this.savedAtMs = runtime.wallMs();
        this.config = config;
        this.folder = folder;
        this.databases = databases;
        this.source = source;
        this.writer = writer;
    }

    // ---- saving ----

    /**
     * Saves the keys, and returns when the file is on disk. Waits for a rewrite of the AOF first.
     *
     * @return false if the keys are being saved already
     * @throws IOException if it fails; the former file is unchanged
     */
    public boolean save() throws IOException {
        do {
            writer.awaitEnd(Purpose.LOG_BASE);
            if (isOver) {
                throw new IOException("the server is stopping");
            }
            if (saveNow(starts::incrementAndGet, () -> {})) {
                return true;
            }
        } while (!isSaving());
        return false;
    }

    private boolean saveNow() throws IOException {
        return saveNow(() -> {}, () -> {});
    }

    /**
     * Returns false if another file is being written. Otherwise calls {@code begun} first, and {@code taken} at the
     * moment that the file shows.
     */
    private boolean saveNow(Runnable begun, Runnable taken) throws IOException {
        long startedNs = runtime.nanoTime();
        triedAtMs = source.nowMs();
        try {
            return writer.write(Purpose.SNAPSHOT, new Saving(startedNs, begun, taken));
        } catch (SnapshotCancelledException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            if (!(e instanceof SnapshotMemoryException)) {
                stopsWrites = true;
            }
            hasFailed = true;
            tookNs = runtime.nanoTime() - startedNs;
            throw e;
        }
    }

    private final class Saving implements SnapshotWriter.Steps {
        private final long startedNs;
        private final Runnable begun;
        private final Runnable taken;
        private final int flushes = databases.flushes();

        Saving(long startedNs, Runnable begun, Runnable taken) {
            this.startedNs = startedNs;
            this.begun = begun;
            this.taken = taken;
        }

        @Override
        public Path begin() {
            begun.run();
            presentFlushes = flushes;
            return folder.resolve("temp-" + runtime.process().pid() + ".rdb");
        }

        @Override
        public void moment() {
            taken.run();
        }

        @Override
        public void end(Path complete, SnapshotWriter.Result result) throws IOException {
            Path file = file();
            Files.move(complete, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            Folders.force(folder);
            savedChanges = result.changes();
            savedAtMs = result.atMs();
            savedFlushes = flushes;
            presentFlushes = NONE;
            hasSaved = true;
            stopsWrites = false;
            hasFailed = false;
            tookNs = runtime.nanoTime() - startedNs;
            log.info(
                    "Saved {} keys to {}: {} MB in {} s",
                    result.keys(),
                    file,
                    String.format(Locale.ROOT, "%.1f", result.bytes() / BYTES_PER_MB),
                    String.format(Locale.ROOT, "%.1f", tookNs / 1e9));
        }

        @Override
        public void failed() {
            presentFlushes = NONE;
        }
    }

    /**
     * Starts to save the keys on a new thread. Returns false if another file is being written.
     *
     * @param taken called once, when later changes can't reach the file any more. Must not block
     */
    public boolean saveInBackground(Runnable taken) {
        boolean hasStarted = startThread(taken);
        if (hasStarted) {
            starts.incrementAndGet();
        }
        return hasStarted;
    }

    private boolean startThread(Runnable taken) {
        CompletableFuture<Void> moment = new CompletableFuture<>();
        moment.thenRun(taken);
        return writer.start(Purpose.SNAPSHOT, "snapshot", () -> {
            try {
                saveNow(() -> {}, () -> moment.complete(null));
            } catch (SnapshotCancelledException e) {
                log.info("The snapshot was given up");
            } catch (IOException | RuntimeException | Error e) {
                log.error("The keys could not be saved", e);
            } finally {
                moment.complete(null);
            }
        });
    }

    /** Lets {@link #tick} start a snapshot as soon as no other file is being written. */
    public synchronized void schedule() {
        isScheduled = true;
    }

    /** Takes {@link #schedule} back. Returns false if no snapshot is scheduled. */
    public synchronized boolean unschedule() {
        boolean wasScheduled = isScheduled;
        isScheduled = false;
        return wasScheduled;
    }

    /** Gives up the snapshot in the background, without waiting for its end. Returns false if there is none. */
    public boolean cancel() {
        return writer.interruptBackgroundSnapshot();
    }

    /** Called ten times a second. Starts a snapshot that is scheduled, or one at a save point. */
    public synchronized void tick() {
        long changes = changesSinceSave();
        long nowMs = source.nowMs();
        if (presentFlushes != NONE && presentFlushes != databases.flushes() && config.savesKeys()) {
            writer.interrupt(); // its file would bring flushed keys back; the next call starts another one
        }
        if (isOver || writer.present() != null || hasFailed && nowMs - triedAtMs < RETRY_MS) {
            return;
        }
        if (isScheduled) {
            isScheduled = !saveInBackground(() -> {});
            return;
        }
        if (!config.savesKeys() || databases.isInFullSync()) {
            return;
        }
        if (savedFlushes != databases.flushes()) {
            // As in Redis: after a crash, the keys must not come back. This save is not counted.
            startThread(() -> {});
            return;
        }
        for (SavePoint point : config.get(Config.SAVE).all()) {
            if (changes > 0 && changes >= point.changes() && nowMs - savedAtMs > point.seconds() * MS_PER_S) {
                log.info("{} changes in {} seconds: saving the keys", point.changes(), point.seconds());
                saveInBackground(() -> {});
                return;
            }
        }
    }

    /** Called when the node stops. From now on, {@link #tick} starts nothing and {@link #save} fails. */
    public synchronized void end() {
        isOver = true;
    }

    /**
     * Saves the keys for the last time, when no client can change them any more. Ends a snapshot that is in progress,
     * since it is too old. Does nothing if the last file is still right, or the keys are only a part of a full sync.
     */
    public void saveLast() throws IOException {
        writer.cancel();
        while (isOutdated() && !saveNow()) {
            writer.cancel(); // another file was begun in between
        }
    }

    private boolean isOutdated() {
        return !databases.isInFullSync() && (savedChanges != source.changes() || !hasSaved || !Files.exists(file()));
    }

    private Path file() {
        return folder.resolve(config.get(Config.DB_FILENAME));
    }

    // ---- state ----

    /** The error for writes if the last snapshot has failed and the configuration says so; otherwise null. */
    public @Nullable String refusal() {
        return stopsWrites && config.get(Config.STOP_WRITES_ON_SAVE_ERROR) && config.savesKeys() ? REFUSAL : null;
    }

    public boolean hasFailed() {
        return hasFailed;
    }

    public boolean isSaving() {
        return writer.present() == Purpose.SNAPSHOT;
    }

    public long changesSinceSave() {
        return source.changes() - savedChanges;
    }

    /** The number of keys that are in the unfinished file so far; 0 if there is none. */
    public long keysWritten() {
        return writer.keysWritten();
    }

    /** The number of keys that the unfinished file will have; 0 if there is none. */
    public long keysToWrite() {
        return writer.keysToWrite();
    }

    /** Unix time in milliseconds of the state in the last file, or of the start. */
    public long savedAtMs() {
        return savedAtMs;
    }

    /** The number of snapshots that were begun, without those after FLUSHALL and at the end, as in Redis. */
    public int starts() {
        return starts.get();
    }

    /** Sets {@link #starts} to 0, for CONFIG RESETSTAT. */
    public void resetStarts() {
        starts.set(0);
    }

    /** Duration of the last snapshot in seconds; -1 if there was none. */
    public long lastSeconds() {
        return tookNs < 0 ? -1 : TimeUnit.NANOSECONDS.toSeconds(tookNs);
    }

    /** Seconds since the snapshot in progress has begun; -1 if there is none. */
    public long presentSeconds() {
        return writer.seconds(Purpose.SNAPSHOT);
    }
}
