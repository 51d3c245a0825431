package dev.rondo.server.persistence.aof;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.persistence.aof.file.AofFailure;
import dev.rondo.server.persistence.aof.file.AofWriter;
import dev.rondo.server.persistence.snapshot.BaseListener;
import dev.rondo.server.persistence.snapshot.SnapshotCancelledException;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.persistence.snapshot.SnapshotWriter.Purpose;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rewrites of an AOF. A rewrite replaces the files by a new snapshot and the effects since that one.
 * The first rewrite starts the AOF. Thread-safe.
 *
 * <p>Each snapshot has a number. After a fault, the AOF is incomplete until a snapshot that was begun later is in use.
 */
public final class AofRewrites {
    private static final Logger log = LoggerFactory.getLogger(AofRewrites.class);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_PAUSE_NS = TimeUnit.HOURS.toNanos(1);
    private static final int MAX_DOUBLINGS = 16;
    private static final long NOT_ROTATED = -1;
    private static final long SCRIPT_POLL_MS = 10;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);

    private final NodeRuntime runtime;
    private final Config config;
    private final Aof aof;
    private final AofFiles files;
    private final SnapshotWriter snapshots;

    private volatile int beginnings; // the number of snapshots that were begun; changed with all slots locked
    private volatile int lastBase; // the number of the last one that is in use
    private volatile int neededBase; // the AOF is complete with this one or a later one; raised after a fault
    private volatile BaseListener listener = BaseListener.NONE;
    private volatile boolean hasCutScripts; // whether the last snapshot was begun in the middle of a script

    private volatile boolean isScheduled; // waits for the end of a snapshot
    private volatile long triedAtNs;
    private volatile long tookNs = -1;
    private final AtomicInteger starts = new AtomicInteger();
    private final AtomicInteger failedInARow = new AtomicInteger();

    AofRewrites(NodeRuntime runtime, Config config, Aof aof, AofFiles files, SnapshotWriter snapshots) {
        this.runtime = runtime;
        this.triedAtNs = runtime.nanoTime() - RETRY_NS;
        this.config = config;
        this.aof = aof;
        this.files = files;
        this.snapshots = snapshots;
    }

    // ---- the numbers of the snapshots ----

    /** As {@link AofJournal.Target#requireNewBase}. */
    int requireNewBase() {
        int needed = beginnings + 1;
        neededBase = needed;
        return needed;
    }

    /** Whether a snapshot that was required is not in use yet. */
    boolean isNeeded() {
        return neededBase > lastBase;
    }

    /** As {@link AofJournal.Target#hasBase}. */
    boolean hasBase(int number) {
        return lastBase >= number;
    }

    /** As {@link AofJournal.Target#beginnings}. */
    int beginnings() {
        return beginnings;
    }

    /** As {@link AofJournal.Target#onNewBase}. */
    void onNewBase(BaseListener newListener) {
        listener = newListener;
    }

    // ---- rewrites ----

    /**
     * Replaces the AOF by a snapshot and what follows it. Starts the AOF if it is off. Returns when the new AOF is on
     * disk; until then, the old one goes on.
     *
     * @return false if another snapshot is in progress
     * @throws IOException if it fails; nothing is lost, but an AOF that was off stays off
     */
    public boolean run() throws IOException {
        long startedNs = runtime.nanoTime();
        triedAtNs = startedNs;
        try {
            AofWriter present = aof.writer();
            boolean done = snapshots.write(Purpose.LOG_BASE, present == null ? new Beginning() : new Rewrite(present));
            if (done) {
                failedInARow.set(0);
                tookNs = runtime.nanoTime() - startedNs;
            }
            return done;
        } catch (SnapshotCancelledException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            failedInARow.incrementAndGet();
            tookNs = runtime.nanoTime() - startedNs;
            throw e;
        }
    }

    /**
     * Rewrites the AOF on a new thread, as soon as no other snapshot is in progress.
     *
     * @return false if the rewrite has to wait
     */
    public synchronized boolean runInBackground() {
        boolean hasStarted = snapshots.start(Purpose.LOG_BASE, "append-only-rewrite", () -> {
            try {
                run();
            } catch (SnapshotCancelledException e) {
                log.info("The rewrite of the append-only log was given up");
            } catch (IOException | RuntimeException | Error e) {
                log.error("The append-only log could not be rewritten", e);
            }
        });
        if (hasStarted) {
            starts.incrementAndGet();
        }
        isScheduled = !hasStarted;
        return hasStarted;
    }

    /** Lets {@link Aof#tick} start a rewrite as soon as no other file is being written. */
    public synchronized void schedule() {
        isScheduled = true;
    }

    /** Starts a rewrite if an AOF that is on has grown enough, or lacks something. No snapshot may be in progress. */
    void runIfDue() {
        AofFailure failure = aof.failure();
        boolean lacksSomething = isNeeded() || failure != null && failure.needsNewBase();
        boolean mustShrink = hasGrown() && isAgo(pauseNs(failedInARow.get()));
        if (isScheduled || mustShrink || lacksSomething && mayTry()) {
            runInBackground();
        }
    }

    /** Whether the last attempt is long enough ago. */
    boolean mayTry() {
        return isAgo(RETRY_NS);
    }

    private boolean isAgo(long ns) {
        return runtime.nanoTime() - triedAtNs >= ns;
    }

    /**
     * The time between two attempts to make an AOF smaller that is complete. Each one adds a file, even if it fails,
     * for example since the disk is nearly full.
     */
    static long pauseNs(int failures) {
        return Math.min(MAX_PAUSE_NS, RETRY_NS << Math.min(failures, MAX_DOUBLINGS));
    }

    private boolean hasGrown() {
        int percentage = config.get(Config.REWRITE_PERCENTAGE);
        long bytes = aof.bytes();
        long baseBytes = aof.baseBytes();
        return percentage > 0
                && bytes > config.get(Config.REWRITE_MIN_BYTES)
                && bytes - baseBytes >= Math.max(1, baseBytes) / 100.0 * percentage;
    }

    /** The steps of a rewrite while the AOF is on. From the moment of the snapshot on, effects go to a new file. */
    private final class Rewrite implements SnapshotWriter.Steps {
        private final AofWriter continued;
        private AofFiles.@Nullable Next next;
        private int number;
        private long position = NOT_ROTATED;

        Rewrite(AofWriter continued) {
            this.continued = continued;
        }

        @Override
        public Path begin() throws IOException {
            AofFiles.Next created = files.next();
            next = created;
            return created.base();
        }

        @Override
        public void moment() {
            number = nextBase();
            position = continued.rotate(Objects.requireNonNull(next).increment());
        }

        @Override
        public void end(Path file, SnapshotWriter.Result result) throws IOException, InterruptedException {
            awaitScripts(continued);
            files.replace(Objects.requireNonNull(next));
            continued.baseCovers(position);
            lastBase = number;
            replaced(result, position);
        }

        @Override
        public void failed() {
            if (position == NOT_ROTATED) {
                closeUnused(next);
            }
        }
    }

    /** The steps that start an AOF. */
    private final class Beginning implements SnapshotWriter.Steps {
        private AofFiles.@Nullable Next next;
        private @Nullable AofWriter first;
        private int number;

        @Override
        public Path begin() throws IOException {
            AofFiles.Next created = files.first();
            next = created;
            first = aof.newWriter(created.increment());
            return created.base();
        }

        @Override
        public void moment() {
            number = nextBase();
            aof.writer(first);
        }

        @Override
        public void end(Path file, SnapshotWriter.Result result) throws IOException, InterruptedException {
            awaitScripts(Objects.requireNonNull(first));
            files.replace(Objects.requireNonNull(next));
            lastBase = number;
            replaced(result, 0);
        }

        @Override
        public void failed() {
            aof.writer(null);
            if (first != null) {
                first.close();
            } else {
                closeUnused(next);
            }
        }
    }

    /** Closes the file for the effects, which no writer has got. */
    private static void closeUnused(AofFiles.@Nullable Next next) {
        try {
            if (next != null) {
                next.increment().close();
            }
        } catch (IOException e) {
            log.warn("An unused file of the append-only log could not be closed", e);
        }
    }

    /**
     * Waits until the disk has the ends of the scripts that the new base shows in part. Until then, a restart needs the
     * older files. An AOF that has lost data confirms nothing, and needs the new base in any case.
     */
    private void awaitScripts(AofWriter writer) throws IOException, InterruptedException {
        while (listener.isBaseHalfDone()) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(SCRIPT_POLL_MS));
        }
        if (hasCutScripts && !writer.flush(FLUSH_TIMEOUT)) {
            AofFailure failure = writer.failure();
            if (failure == null || !failure.needsNewBase()) {
                throw new IOException("the disk has not confirmed the end of a script in time");
            }
        }
    }

    /** Called with every slot locked, so nobody else changes the number meanwhile. */
    private int nextBase() {
        int next = beginnings + 1;
        beginnings = next;
        listener.baseBegins();
        hasCutScripts = listener.isBaseHalfDone();
        return next;
    }

    private void replaced(SnapshotWriter.Result result, long position) {
        listener.baseIsInUse();
        aof.beginsAnew(result.bytes(), position);
        log.info("The append-only log begins anew with {} keys in {} bytes", result.keys(), result.bytes());
    }

    // ---- state ----

    public boolean isRunning() {
        return snapshots.present() == Purpose.LOG_BASE;
    }

    /** Whether a rewrite waits for the end of a snapshot. */
    public boolean isScheduled() {
        return isScheduled && config.keepsAof();
    }

    /** Duration of the last rewrite in seconds; -1 if there was none. */
    public long lastSeconds() {
        return tookNs < 0 ? -1 : TimeUnit.NANOSECONDS.toSeconds(tookNs);
    }

    /** Seconds since the rewrite in progress has begun; -1 if there is none. */
    public long presentSeconds() {
        return snapshots.seconds(Purpose.LOG_BASE);
    }

    /** The number of rewrites that were begun in the background. As in Redis, one during the start does not count. */
    public int starts() {
        return starts.get();
    }

    /** Sets {@link #starts} to 0, for CONFIG RESETSTAT. */
    public void resetStarts() {
        starts.set(0);
    }

    /** The number of rewrites that have failed since the last one that succeeded. */
    public int failedInARow() {
        return failedInARow.get();
    }
}
