package dev.rondo.server.persistence.aof.file;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.metrics.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes commands to the AOF. Thread-safe. {@link #append} only copies commands into memory, so it may be
 * called under a lock. One thread writes them to the file and forces it to disk. With {@link FsyncPolicy#EVERYSEC}, it
 * goes on writing while the disk is busy.
 *
 * <p>An AOF position is the number of bytes that were appended since the start, over all files.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/">Redis persistence</a>
 */
public final class AofWriter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AofWriter.class);

    private static final int NO_DATABASE = -1;

    private static final int MAX_SPARE_BLOCKS = 16;
    /** A write waits for the next sync and for its end. Both together should take at most a second. */
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Usual time between two writes, if no reply waits for them. Each write costs as much as several commands. */
    private static final long GATHER_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** Ticks do not count while the whole process stands still, as a clock would. */
    static final int STALL_TICKS = 300;

    private static final AofFailure STALLED = new AofFailure("the disk has not answered for 30 seconds", false);

    private final NodeRuntime runtime;
    private final long maxUnwrittenBytes;
    private final long periodNs;
    private final Runnable listener;
    private final Worker worker;
    private volatile FsyncPolicy policy;
    private volatile long appended; // changed under the lock
    private volatile boolean isStalled;
    private long doneAtTick; // this field and the next one are confined to the thread that ticks
    private int ticksWithoutProgress;

    private final Object lock = new Object(); // guards the following fields
    private final Deque<Block> full = new ArrayDeque<>();
    private final Deque<Block> spare = new ArrayDeque<>();
    private Block current = new Block();
    private int database = NO_DATABASE;
    private boolean isDiscarding; // from a lost unit until the next file, and from close
    private boolean isIdle; // whether the thread waits for a command
    private boolean isCalled; // whether the thread must not wait now
    private long coveredByBase;
    private long flushUpTo;
    private @Nullable CountDownLatch nextStep; // null unless a caller of flush waits
    private boolean isClosing;
    private volatile boolean isEnded;
    private volatile boolean isComplete; // whether everything was on disk at the end

    private final BlockWriter out; // confined to the writer thread like the following fields, except for its stats
    private final Deque<Block> unwritten = new ArrayDeque<>();
    private final Deque<Block> done = new ArrayDeque<>();
    private boolean isFlushing;
    private long covered; // the writer thread's copy
    private long forcedAtNs;
    private boolean isRetrying;
    private long gatherUntilNs;
    private long retryAtNs;

    private AofWriter(
            NodeRuntime runtime,
            AofFile file,
            FsyncPolicy policy,
            long maxUnwrittenBytes,
            long periodNs,
            Runnable listener)
            throws IOException {
        this.runtime = runtime;
        this.forcedAtNs = runtime.nanoTime();
        this.gatherUntilNs = runtime.nanoTime();
        this.out = new BlockWriter(runtime, file);
        this.policy = policy;
        this.maxUnwrittenBytes = maxUnwrittenBytes;
        this.periodNs = periodNs;
        this.listener = listener;
        this.worker = runtime.start("append-only-log", this::step);
    }

    /**
     * Starts to write at the end of a file.
     *
     * @param maxUnwrittenBytes amount of unwritten commands above which the writer {@linkplain #isBehind is behind}
     * @param listener called after each change of a position, of {@link #isBehind} or of {@link #failure}. Must not
     *     block
     */
    public static AofWriter start(
            NodeRuntime runtime, AofFile file, FsyncPolicy policy, long maxUnwrittenBytes, Runnable listener)
            throws IOException {
        return start(runtime, file, policy, maxUnwrittenBytes, PERIOD_NS, listener);
    }

    /** Like the public method. {@code periodNs} is the time between two attempts, and between two forced writes. */
    static AofWriter start(
            NodeRuntime runtime,
            AofFile file,
            FsyncPolicy policy,
            long maxUnwrittenBytes,
            long periodNs,
            Runnable listener)
            throws IOException {
        return new AofWriter(runtime, file, policy, maxUnwrittenBytes, periodNs, listener);
    }

    /**
     * Appends commands that a reader gets together or not at all. Neither blocks nor fails. If there is no memory for
     * them, the AOF {@linkplain #failure has a failure} until a new base file is written.
     *
     * @return the AOF position after the commands. They are safe on disk as soon as {@link #synced} has reached it
     */
    public long append(AofUnit unit) {
        synchronized (lock) {
            if (isDiscarding) {
                return ++appended;
            }
            if (unit.size() > 0 || unit.note() != null) {
                try {
                    appended += add(unit);
                    if (current.isFull()) {
                        endBlock();
                        worker.wake(); // gathering more would save nothing
                    }
                } catch (RuntimeException | Error e) {
                    discard(e);
                }
                wakeIfIdle();
            }
            return appended;
        }
    }

    /** Ignores all commands until the next file. The AOF then needs a new base file. */
    public void discard(Throwable cause) {
        synchronized (lock) {
            if (!isDiscarding) {
                isDiscarding = true;
                current.lose(cause);
                appended++;
                wakeIfIdle();
            }
        }
    }

    /** Notices a disk that hangs. One thread must call this ten times a second. */
    public void tick() {
        long position = policy == FsyncPolicy.NO ? written() : synced();
        boolean waits = position == doneAtTick && position < appended;
        doneAtTick = position;
        ticksWithoutProgress = waits ? Math.min(STALL_TICKS, ticksWithoutProgress + 1) : 0;
        if (isStalled != (ticksWithoutProgress == STALL_TICKS)) {
            isStalled = !isStalled;
            listener.run();
        }
    }

    /** As the other method, for commands that all run in one database. */
    public long append(int databaseNumber, int count, IntFunction<byte[][]> commands) {
        return append(new AofUnit() {
            @Override
            public int size() {
                return count;
            }

            @Override
            public int database(int index) {
                return databaseNumber;
            }

            @Override
            public byte[][] command(int index) {
                return commands.apply(index);
            }
        });
    }

    /** Returns the size of the unit in bytes. */
    private long add(AofUnit unit) {
        long before = current.size();
        database = current.add(unit, database);
        return current.size() - before;
    }

    private void endBlock() {
        Block next = spare.isEmpty() ? new Block() : spare.pop();
        current.end(appended);
        full.add(current);
        current = next;
    }

    private void wakeIfIdle() {
        if (isIdle) {
            isIdle = false;
            worker.wake();
        }
    }

    private void call() {
        isCalled = true;
        isIdle = false;
        worker.wake();
    }

    /**
     * Continues the AOF in another file. Does not block. Everything appended before is written to the current file,
     * which is then forced to disk and closed. Everything appended later is written to the new file.
     *
     * @param next an empty file, which the manifest already names
     * @return the AOF position at which the new file begins
     */
    public long rotate(AofFile next) {
        synchronized (lock) {
            endBlock();
            current.next(next);
            endBlock();
            database = NO_DATABASE;
            isDiscarding = isClosing;
            call();
            return appended;
        }
    }

    /**
     * Tells the writer that the manifest on disk names a new base file. The base must have all changes up to this
     * position, which {@link #rotate} has returned. This ends a {@linkplain AofFailure#needsNewBase loss of data} in
     * earlier files.
     */
    public void baseCovers(long position) {
        synchronized (lock) {
            coveredByBase = Math.max(coveredByBase, position);
            call();
        }
    }

    /** The position after the last appended command. */
    public long appended() {
        return appended;
    }

    /** The position up to which everything was handed to the operating system. */
    public long written() {
        return out.written();
    }

    /**
     * The position up to which writes may be acknowledged. With {@link FsyncPolicy#ALWAYS}, they survive a power
     * failure. Otherwise they survive the end of the process.
     */
    public long committed() {
        if (isComplete) {
            return Long.MAX_VALUE; // the AOF is off, so later writes need not wait
        }
        return policy == FsyncPolicy.ALWAYS ? out.synced() : out.kept();
    }

    /** Whether {@link #committed} will not grow soon, because the AOF has failed or is closed. */
    public boolean isHalted() {
        return isEnded || failure() != null;
    }

    /** Writes what is appended without gathering more commands, because replies wait. Does not block. */
    public void hurry() {
        synchronized (lock) {
            if (!current.isIdle()) {
                call();
            }
        }
    }

    /** The position up to which everything survives a power failure. */
    public long synced() {
        return out.synced();
    }

    /** Whether so much is unwritten that callers should hold new writes back until the listener is called. */
    public boolean isBehind() {
        return appended - out.written() > maxUnwrittenBytes;
    }

    /** Why the AOF does not accept data now; null if it does. */
    public @Nullable AofFailure failure() {
        AofFailure failure = out.failure();
        return failure == null && isStalled ? STALLED : failure;
    }

    /** Number of failures since the start. Repeated attempts after a failure do not count. */
    public long failures() {
        return out.failures();
    }

    /** The time that the disk has taken to confirm writes, since the start. */
    public Durations fsyncs() {
        return out.fsyncs();
    }

    public FsyncPolicy policy() {
        return policy;
    }

    public void policy(FsyncPolicy newPolicy) {
        synchronized (lock) {
            policy = newPolicy;
            call();
        }
    }

    /**
     * Waits until everything appended before is on disk, whatever the policy.
     *
     * @return false if this did not succeed in time, or needs a new base file
     */
    public boolean flush(Duration timeout) {
        long endNs = runtime.nanoTime() + timeout.toNanos();
        long position;
        synchronized (lock) {
            position = appended;
            flushUpTo = Math.max(flushUpTo, position);
            call();
        }
        try {
            for (CountDownLatch step = nextStepBefore(position); step != null; step = nextStepBefore(position)) {
                if (!runtime.await(step::await, endNs - runtime.nanoTime())) {
                    break;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return out.synced() >= position;
    }

    /** Returns what opens at the writer's next step; null if the position is on disk, or needs a new base file. */
    private @Nullable CountDownLatch nextStepBefore(long position) {
        synchronized (lock) {
            AofFailure failure = out.failure();
            if (out.synced() >= position || isIdle && failure != null && failure.needsNewBase()) {
                return null;
            }
            if (nextStep == null) {
                nextStep = new CountDownLatch(1);
            }
            return nextStep;
        }
    }

    /** Like {@link #close(Duration)}, with a timeout of ten seconds. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Writes everything, forces it to disk and closes the file. Ignores what is appended later. A second call has no
     * effect.
     *
     * @return false if not everything is on disk
     */
    public boolean close(Duration timeout) {
        long endNs = runtime.nanoTime() + timeout.toNanos();
        synchronized (lock) {
            if (isClosing) {
                return isComplete;
            }
            isClosing = true;
            isDiscarding = true;
        }
        boolean isOnDisk = flush(timeout);
        synchronized (lock) {
            isComplete = isOnDisk;
            isEnded = true;
            call();
        }
        boolean hasEnded = worker.awaitEnd(Math.max(TimeUnit.MILLISECONDS.toNanos(1), endNs - runtime.nanoTime()));
        if (!isOnDisk) {
            log.error("The append-only log is closed, but its last {} bytes may not be on disk", appended - synced());
        }
        return isOnDisk && hasEnded;
    }

    private long step() {
        boolean isLast;
        synchronized (lock) {
            if (nextStep != null) {
                nextStep.countDown();
                nextStep = null;
            }
            long waitNs = idleNs();
            if (waitNs > 0 && !isCalled) {
                isIdle = !isRetrying && current.isIdle() && !isGathering();
                return waitNs;
            }
            isIdle = false;
            isCalled = false;
            isLast = isEnded;
        }
        if (isLast) {
            // There may be a change of the file left.
            Guard.run(log, "The append-only file can't be closed", () -> out.close(isComplete && writeAll() == null));
            return Agent.END;
        }
        work();
        return 0;
    }

    private void work() {
        Throwable error = writeAll();
        out.attempted(error);
        isRetrying = error != null;
        long nowNs = runtime.nanoTime();
        gatherUntilNs = nowNs + GATHER_NS;
        retryAtNs = nowNs + periodNs;
        out.takeSync(false);
        if (mustForce()) {
            if (policy != FsyncPolicy.ALWAYS && out.hasUnsynced()) { // replies wait only for the next write
                out.beginForce(this::syncEnded);
            } else {
                out.force();
            }
            forcedAtNs = runtime.nanoTime();
        }
        out.publish(covered);
        Guard.run(log, "The listener of the append-only log has failed", listener);
    }

    private void syncEnded() {
        synchronized (lock) {
            call();
        }
    }

    /**
     * Whether the thread still collects commands after its last write. It then wakes by its timer, so commands need not
     * wake it. False after a failure, because {@link #flush} then waits until the thread is idle.
     */
    private boolean isGathering() {
        return policy != FsyncPolicy.ALWAYS && out.failure() == null && runtime.nanoTime() - gatherUntilNs < 0;
    }

    /** The time until there is something to do, if nobody calls. */
    private long idleNs() {
        if (isRetrying) {
            return retryAtNs - runtime.nanoTime();
        }
        if (!full.isEmpty() || policy == FsyncPolicy.ALWAYS && !current.isIdle()) {
            return 0;
        }
        long gatherNs = gatherUntilNs - runtime.nanoTime();
        if (!current.isIdle() || isGathering()) {
            return gatherNs;
        }
        return policy == FsyncPolicy.EVERYSEC && out.hasUnsynced()
                ? forcedAtNs + periodNs - runtime.nanoTime()
                : Long.MAX_VALUE;
    }

    /** Writes everything that was appended before the call. Returns the error that has prevented it, or null. */
    private @Nullable Throwable writeAll() {
        try {
            takeBlocks();
            while (!unwritten.isEmpty()) {
                Block block = unwritten.element();
                out.write(block, covered);
                unwritten.remove();
                block.clear();
                done.add(block);
            }
            return null;
        } catch (IOException | RuntimeException | Error e) {
            return e;
        }
    }

    private void takeBlocks() {
        synchronized (lock) {
            while (spare.size() < MAX_SPARE_BLOCKS && !done.isEmpty()) {
                spare.push(done.remove());
            }
            done.clear();
            covered = coveredByBase;
            isFlushing = flushUpTo > out.synced();
            if (!current.isIdle()) {
                endBlock();
            }
            unwritten.addAll(full);
            full.clear();
        }
    }

    private boolean mustForce() {
        return switch (policy) {
            case ALWAYS -> true;
            case EVERYSEC -> isFlushing || runtime.nanoTime() - forcedAtNs >= periodNs;
            case NO -> isFlushing;
        };
    }
}
