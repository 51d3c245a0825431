package dev.rondo.server.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.config.Config;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.metrics.Version;
import dev.rondo.server.rdb.RdbFileWriter;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes all keys and function libraries to RDB files. Each file shows one moment, while clients go on changing the
 * keys. Writes one file at a time. Thread-safe.
 */
public final class SnapshotWriter {
    /** What a file is for. */
    public enum Purpose {
        /** To be loaded alone. */
        SNAPSHOT,
        /** To be loaded before the commands of an AOF. */
        LOG_BASE
    }

    /**
     * A complete file.
     *
     * @param changes the number of changes before the moment that the file shows
     * @param atMs that moment as Unix time in milliseconds
     */
    public record Result(long keys, long bytes, long changes, long atMs) {}

    /** The steps around a file. They run while no other file can be written. */
    public interface Steps {
        /** Returns the file to write, which is replaced if it exists. */
        Path begin() throws IOException;

        /**
         * Called at the moment that the file shows, with every slot locked. For the snapshot of a cluster node, it is
         * called right after that moment. Must not block.
         */
        default void moment() {}

        /** Called when the file is complete and on disk. If this fails, or is not reached, the file is deleted. */
        void end(Path file, Result result) throws IOException, InterruptedException;

        /** Called if the file could not be completed, or {@link #end} has failed. */
        default void failed() {}
    }

    private final class Work {
        final Purpose purpose;
        final boolean isInBackground;
        final CountDownLatch ended = new CountDownLatch(1);
        final long startedNs = runtime.nanoTime();
        volatile @Nullable KeyspaceSnapshot snapshot;

        // Both are guarded by the writer.
        @Nullable Thread thread; // null until the work begins

        boolean isInterrupted;

        Work(Purpose purpose, boolean isInBackground) {
            this.purpose = purpose;
            this.isInBackground = isInBackground;
        }

        /** Called by the thread that does the work. */
        void begin() {
            synchronized (SnapshotWriter.this) {
                thread = Thread.currentThread();
                if (isInterrupted) {
                    thread.interrupt();
                }
            }
        }
    }

    private final NodeRuntime runtime;
    private final Config config;
    private final Databases databases;
    private final SnapshotSource source;
    private volatile @Nullable Work present; // changed under the monitor of this

    public SnapshotWriter(Config config, Databases databases, SnapshotSource source) {
        this.runtime = databases.runtime();
        this.config = config;
        this.databases = databases;
        this.source = source;
    }

    /**
     * Starts a thread for a task that calls {@link #write}. The file counts as being written from now until the task
     * has ended. So a client that sees no file in progress also sees the result that the task has recorded.
     *
     * @return false if another file is being written
     */
    public synchronized boolean start(Purpose purpose, String threadName, Runnable task) {
        if (present != null) {
            return false;
        }
        Work work = new Work(purpose, true);
        runtime.spawn(threadName, () -> {
            try {
                work.begin();
                task.run();
            } finally {
                finish();
            }
        });
        present = work; // only now, so that nothing is in progress if there is no thread
        return true;
    }

    /**
     * Writes a file. Returns false if another thread is writing one.
     *
     * @throws SnapshotCancelledException after {@link #cancel}
     */
    public boolean write(Purpose purpose, Steps steps) throws IOException {
        Work work;
        boolean isStarted; // by start(), which then finishes the work too
        synchronized (this) {
            Work running = present;
            if (running != null && !Thread.currentThread().equals(running.thread)) {
                return false;
            }
            isStarted = running != null;
            work = running != null ? running : new Work(purpose, false);
            work.thread = Thread.currentThread();
            present = work;
        }
        boolean isDone = false;
        try {
            if (purpose == Purpose.SNAPSHOT && source.history() != null) {
                writeServedSlots(work, steps);
            } else {
                write(work, steps);
            }
            isDone = true;
            return true;
        } catch (ClosedByInterruptException | InterruptedException e) {
            throw new SnapshotCancelledException(e);
        } finally {
            if (!isDone) {
                Thread.interrupted(); // the steps may have to wait for the disk
                steps.failed();
            }
            if (!isStarted) {
                finish();
            }
        }
    }

    private synchronized void finish() {
        Work work = requireNonNull(present);
        present = null;
        work.ended.countDown();
        Thread.interrupted(); // a late interrupt() must not affect what the thread does next
    }

    private void writeServedSlots(Work work, Steps steps) throws IOException, InterruptedException {
        Path file = steps.begin();
        try (ServedSnapshot snapshot = ServedSnapshot.takeAll(databases, source);
                FileChannel channel = create(file)) {
            work.snapshot = snapshot.keyspace();
            steps.moment();
            steps.end(file, snapshot.result(snapshot.write(channel, config)));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
    }

    /** Writes the auxiliary fields that redis-server logs when it loads a file. */
    public static void writeFacts(RdbFileWriter file, long atMs) {
        file.aux("redis-ver", Version.REDIS);
        file.aux("redis-bits", "64");
        file.aux("ctime", Long.toString(TimeUnit.MILLISECONDS.toSeconds(atMs)));
    }

    private void write(Work work, Steps steps) throws IOException, InterruptedException {
        Path file = steps.begin();
        List<byte[]> libraries = new ArrayList<>();
        long[] facts = new long[2];
        SlotHistory history = source.history();
        SlotPositions[] positions = new SlotPositions[1];
        source.betweenScripts(() -> work.snapshot = KeyspaceSnapshot.take(databases, history != null, () -> {
            libraries.addAll(source.libraries());
            positions[0] = history == null ? null : new SlotPositions(databases.get(0), history);
            facts[0] = source.changes();
            facts[1] = source.nowMs();
            steps.moment();
        }));
        KeyspaceSnapshot snapshot = requireNonNull(work.snapshot);
        try {
            long bytes = write(work.purpose, snapshot, libraries, positions[0], facts[1], file);
            steps.end(file, new Result(snapshot.keys(), bytes, facts[0], facts[1]));
        } finally {
            snapshot.drop();
            Files.deleteIfExists(file); // it has another name now, if all went well
        }
    }

    private long write(
            Purpose purpose,
            KeyspaceSnapshot snapshot,
            List<byte[]> libraries,
            @Nullable SlotPositions positions,
            long atMs,
            Path to)
            throws IOException {
        try (FileChannel channel = create(to)) {
            RdbFileWriter file = new RdbFileWriter(channel);
            FileFormat.SNAPSHOT.writeLabel(file::aux);
            if (purpose == Purpose.SNAPSHOT && source.hasPeers()) {
                file.aux(ServedSnapshot.OF_CLUSTER, "1");
            }
            writeFacts(file, atMs);
            file.aux("aof-base", purpose == Purpose.LOG_BASE ? "1" : "0");
            if (positions != null) {
                file.aux(SnapshotLoader.POSITIONS, positions.text());
                file.aux(SnapshotLoader.LIBRARIES, source.libraryVersions(libraries));
            }
            libraries.forEach(file::function);
            snapshot.write(file, config.get(Config.RDB_COMPRESSION), config.get(Config.RDB_KEY_SAVE_DELAY));
            return file.finish();
        }
    }

    /** Waits while a file is being written for this purpose. */
    void awaitEnd(Purpose purpose) throws SnapshotCancelledException {
        try {
            for (Work work = present; work != null && work.purpose == purpose; work = present) {
                runtime.await(work.ended::await, Waits.FOREVER);
            }
        } catch (InterruptedException e) {
            throw new SnapshotCancelledException(e);
        }
    }

    /** Gives up the file that is being written. Does not wait. */
    synchronized void interrupt() {
        Work work = present;
        if (work != null) {
            work.isInterrupted = true;
            if (work.thread != null) {
                work.thread.interrupt();
            }
        }
    }

    /** Like {@link #interrupt}, but only for a snapshot that {@link #start} has begun. Returns whether there is one. */
    synchronized boolean interruptBackgroundSnapshot() {
        boolean isRunning = present != null && present.isInBackground && present() == Purpose.SNAPSHOT;
        if (isRunning) {
            interrupt();
        }
        return isRunning;
    }

    /** Gives up the file that is being written, and waits until it is deleted. */
    public void cancel() {
        for (Work work = present; work != null; work = present) {
            interrupt();
            runtime.awaitUninterruptibly(work.ended::await, TimeUnit.SECONDS.toNanos(1));
        }
    }

    // ---- progress ----

    /** What the file that is being written is for; null if there is none. */
    public @Nullable Purpose present() {
        Work work = present;
        return work == null ? null : work.purpose;
    }

    /** Seconds since the present file was begun; -1 if no file is being written for this purpose. */
    public long seconds(Purpose purpose) {
        Work work = present;
        return work == null || work.purpose != purpose
                ? -1
                : TimeUnit.NANOSECONDS.toSeconds(runtime.nanoTime() - work.startedNs);
    }

    /** The number of keys that are in the present file so far; 0 if there is none. */
    long keysWritten() {
        KeyspaceSnapshot snapshot = snapshot();
        return snapshot == null ? 0 : snapshot.keysWritten();
    }

    /** The number of keys that the present file will have; 0 if there is none. */
    long keysToWrite() {
        KeyspaceSnapshot snapshot = snapshot();
        return snapshot == null ? 0 : snapshot.keys();
    }

    private @Nullable KeyspaceSnapshot snapshot() {
        Work work = present;
        return work == null ? null : work.snapshot;
    }
}
