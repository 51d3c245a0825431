package dev.rondo.server.persistence.aof;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.config.Config;
import dev.rondo.server.metrics.Durations;
import dev.rondo.server.persistence.aof.file.AofEnd;
import dev.rondo.server.persistence.aof.file.AofFailure;
import dev.rondo.server.persistence.aof.file.AofFile;
import dev.rondo.server.persistence.aof.file.AofReader;
import dev.rondo.server.persistence.aof.file.AofUnit;
import dev.rondo.server.persistence.aof.file.AofWriter;
import dev.rondo.server.persistence.aof.file.FsyncPolicy;
import dev.rondo.server.persistence.snapshot.BaseListener;
import dev.rondo.server.persistence.snapshot.SnapshotWriter;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The AOF of a node: a snapshot, and the effects of all writes since then. {@link AofRewrites} replaces
 * both from time to time. Holds writes back while the disk is too slow. Thread-safe.
 */
public final class Aof implements AofJournal.Target {
    private static final Logger log = LoggerFactory.getLogger(Aof.class);
    /** Bytes of effects that may wait for the disk before writes are held back. */
    private static final long MAX_UNWRITTEN_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final AofFailure NOT_STARTED = new AofFailure("its first base file could not be written", true);
    private static final byte[] FUNCTION = Ascii.bytes("FUNCTION");
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long ROOM_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeRuntime runtime;
    private final Config config;
    private final SnapshotWriter snapshots;
    private final AofFiles files;
    private final AofRewrites rewrites;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private final Consumer<Boolean> backpressure;
    private volatile boolean isHoldingBack;

    private volatile @Nullable AofWriter writer; // null while the AOF is off
    private volatile boolean isInUse; // whether a restart would load what the writer writes
    private volatile boolean isOver; // the node stops

    private volatile long baseBytes; // size of the AOF after the last rewrite or load
    private volatile long basePosition; // of the writer at that moment

    /**
     * Creates an AOF that is off.
     *
     * @param folder the data folder of the node
     * @param backpressure called with true when the disk is too slow, so that writes must wait, and later with false.
     *     It must not block
     */
    public Aof(
            NodeRuntime runtime, Config config, Path folder, SnapshotWriter snapshots, Consumer<Boolean> backpressure) {
        this.runtime = runtime;
        this.backpressure = backpressure;
        this.config = config;
        this.snapshots = snapshots;
        this.files = new AofFiles(config, folder);
        this.rewrites = new AofRewrites(runtime, config, this, files, snapshots);
    }

    /** Adds an action that runs when the AOF has made progress, or has failed. It must not block. */
    public void whenChanged(Runnable action) {
        listeners.add(action);
    }

    // ---- writes ----

    /**
     * Appends the effects of a write. Called under the locks of its slots, so the order of conflicting writes is right.
     * Neither blocks nor fails.
     */
    public void append(Effects effects) {
        if (effects.isIncomplete()) {
            requireNewBase();
        }
        append(new Written(effects));
    }

    /** The effects of a write on a server without a cluster. */
    private record Written(Effects effects) implements AofUnit {
        @Override
        public int size() {
            return effects.size();
        }

        @Override
        public int database(int index) {
            return effects.database(index);
        }

        @Override
        public byte[][] command(int index) {
            return effects.commandWithGap(index);
        }

        @Override
        public BorrowedValue borrowed() {
            return effects.borrowed();
        }
    }

    /** As the other method, for commands in the form of the AOF. */
    @Override
    public void append(AofUnit unit) {
        AofWriter present = writer;
        if (present == null) {
            return;
        }
        present.append(unit);
        if (!isHoldingBack && present.isBehind()) {
            if (present.failure() == null) {
                balance();
            } else { // clients are refused, but the changes of other nodes go on and must not pile up
                present.discard(new IOException("too many changes have waited for the disk"));
            }
        }
    }

    /** The position after everything that was appended; 0 if the AOF is off. */
    public long position() {
        AofWriter present = writer;
        return present == null ? 0 : present.appended();
    }

    @Override
    public int requireNewBase() {
        return rewrites.requireNewBase();
    }

    @Override
    public boolean hasBase(int number) {
        return rewrites.hasBase(number);
    }

    @Override
    public int beginnings() {
        return rewrites.beginnings();
    }

    @Override
    public void onNewBase(BaseListener listener) {
        rewrites.onNewBase(listener);
    }

    /**
     * Waits while the disk is too slow, but not for long. For those who bring changes from other nodes, and must not
     * hold a lock.
     */
    public void awaitRoom() {
        long endNs = runtime.nanoTime() + MAX_WAIT_NS;
        while (isHoldingBack && runtime.nanoTime() < endNs) {
            runtime.pause(ROOM_POLL_NS);
        }
    }

    /** Called after progress, a failure or the end of the AOF. Must not block, since the writer's thread calls it. */
    private void changed() {
        balance(); // also if nobody is held back: an append may be about to do so
        listeners.forEach(Runnable::run);
    }

    /** Holds writes back, or lets them go on, if that has to change. Nobody waits for a disk that has failed. */
    private void balance() {
        synchronized (backpressure) {
            AofWriter present = writer;
            boolean isBehind = present != null && present.isBehind() && present.failure() == null;
            if (isBehind != isHoldingBack) {
                isHoldingBack = isBehind;
                backpressure.accept(isBehind);
            }
        }
    }

    /**
     * Appends a change of a function library.
     *
     * @param version the version of the change in a cluster; otherwise 0
     * @param code null if the library was deleted
     */
    public void library(byte[] name, long version, byte @Nullable [] code) {
        AofWriter present = writer;
        if (present == null) {
            return;
        }
        byte[][] command = code == null
                ? new byte[][] {FUNCTION, Ascii.bytes("DELETE"), name}
                : new byte[][] {FUNCTION, Ascii.bytes("LOAD"), Ascii.bytes("REPLACE"), code};
        present.append(new AofUnit() {
            @Override
            public int size() {
                return 1;
            }

            @Override
            public int database(int index) {
                return 0;
            }

            @Override
            public byte[][] command(int index) {
                return command;
            }

            @Override
            public long version(int index) {
                return version;
            }
        });
    }

    /** Waits until all that was appended is on disk, whatever the policy. Returns false if it is not. */
    public boolean flush() {
        AofWriter present = writer;
        return present == null || present.flush(TIMEOUT);
    }

    /** The position up to which everything is on disk. If the AOF is off, nobody has to wait. */
    public long synced() {
        AofWriter present = writer;
        return present == null ? Long.MAX_VALUE : present.synced();
    }

    /** Why the AOF can't be written now; null if it can. */
    public @Nullable AofFailure failure() {
        if (hasFailedToBegin()) {
            return NOT_STARTED;
        }
        AofWriter present = writer;
        return present == null ? null : present.failure();
    }

    /** Applies a changed configuration. Must not be called before the start. */
    public void follow() {
        AofWriter present = writer;
        FsyncPolicy policy = policy();
        if (present != null && present.policy() != policy) {
            present.policy(policy);
        }
        if (!isOver && config.keepsAof() != (present != null)) {
            if (present == null) {
                rewrites.runInBackground();
            } else {
                runtime.spawn("append-only-end", this::closeIfOff);
            }
        }
    }

    private FsyncPolicy policy() {
        return FsyncPolicy.valueOf(config.get(Config.APPEND_FSYNC).toUpperCase(Locale.ROOT));
    }

    /** Called ten times a second. Starts what is due. */
    public void tick() {
        AofWriter present = writer;
        if (present != null) {
            present.tick();
        }
        if (isOver || snapshots.present() != null) {
            return;
        }
        if (config.keepsAof() != isOn()) {
            if (rewrites.isScheduled() || rewrites.mayTry()) {
                follow(); // the AOF could not be started, or its end was ordered during its start
            }
        } else if (isOn()) {
            rewrites.runIfDue();
        }
    }

    // ---- for the rewrites ----

    /** The present writer; null while the AOF is off. */
    @Nullable AofWriter writer() {
        return writer;
    }

    /** Switches the AOF on or off. A restart does not use a new AOF before {@link #beginsAnew}. */
    void writer(@Nullable AofWriter next) {
        isInUse = false;
        writer = next;
    }

    /** Starts a writer that follows the configuration. */
    AofWriter newWriter(AofFile file) throws IOException {
        return AofWriter.start(runtime, file, policy(), MAX_UNWRITTEN_BYTES, this::changed);
    }

    /** Notes that the AOF now begins with a snapshot of this size, which has everything before the position. */
    void beginsAnew(long bytes, long position) {
        baseBytes = bytes;
        basePosition = position;
        isInUse = true;
        changed();
    }

    // ---- the start and the end ----

    /** Opens the folder. Returns whether it contains an AOF. */
    public boolean open() throws IOException {
        return files.open();
    }

    /** The snapshot that the AOF begins with; null if there is none. */
    public @Nullable Path base() {
        return files.base();
    }

    /** Cuts off the incomplete end of a base file with commands, if it is the last file. */
    public void cutBase(AofEnd torn) throws IOException {
        files.cutBase(torn);
    }

    /**
     * Reads the effects after the snapshot, and then goes on writing the AOF. The AOF stays off if the last process
     * has noted a failure of the disk in it. Then it needs a rewrite.
     *
     * @throws IOException if a file is damaged; the message names the file and the offset
     */
    public void replay(AofReader.Consumer consumer) throws IOException {
        if (files.read(consumer)) {
            writer = newWriter(files.last());
            beginsAnew(files.bytes(), 0);
        } else {
            log.warn("The append-only log had a failure before the node ended, so it is written anew");
        }
    }

    /** Ends the AOF for good. */
    public void end() {
        isOver = true;
        close();
    }

    /** Does nothing if the configuration has changed again meanwhile: the present AOF may be a new one. */
    private synchronized void closeIfOff() {
        if (!config.keepsAof()) {
            close();
        }
    }

    /** Writes everything to disk, and switches the AOF off. */
    private synchronized void close() {
        AofWriter last = writer;
        writer(null);
        if (last != null && !last.close(TIMEOUT)) {
            log.error("The last writes may not be in the append-only log");
        }
        changed();
    }

    // ---- state ----

    public AofRewrites rewrites() {
        return rewrites;
    }

    @Override
    public boolean isOn() {
        return writer != null;
    }

    /** Whether the AOF is on, or the configuration asks for one that has not begun yet. */
    public boolean isEnabled() {
        return isOn() || config.keepsAof();
    }

    /** Whether the AOF lacks some or all keys until it gets a new base file. */
    public boolean awaitsBase() {
        return isBeginning() || isOn() && rewrites.isNeeded();
    }

    /** Whether the configuration asks for an AOF that has no base file yet. A restart would not find the keys. */
    public boolean isBeginning() {
        return config.keepsAof() && !(isInUse && isOn());
    }

    /** Whether the first base file could not be written. Then {@link #tick} tries again from time to time. */
    public boolean hasFailedToBegin() {
        return rewrites.failedInARow() > 0 && isBeginning();
    }

    /** Whether the AOF can't be written now. */
    public boolean hasFailed() {
        return failure() != null;
    }

    /** Size of the AOF in bytes. */
    public long bytes() {
        AofWriter present = writer;
        return present == null ? 0 : baseBytes + present.appended() - basePosition;
    }

    /** Size of the AOF in bytes after the last rewrite, or at the start. */
    public long baseBytes() {
        return baseBytes;
    }

    /** The time that the disk has taken to confirm writes, since the AOF was switched on. */
    public Durations fsyncs() {
        AofWriter present = writer;
        return present == null ? new Durations() : present.fsyncs();
    }

    /** Bytes that wait to be written. */
    public long unwrittenBytes() {
        AofWriter present = writer;
        return present == null ? 0 : present.appended() - present.written();
    }
}
