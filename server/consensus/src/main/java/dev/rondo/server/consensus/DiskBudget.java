package dev.rondo.server.consensus;

import dev.rondo.raft.wal.WriteRetry;
import dev.rondo.server.cluster.routing.DiskReport;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.file.Folders;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps room on the disk for the next checkpoints, because only they can shorten the WAL. The WAL may take the rest:
 *
 * <ul>
 *   <li>At half of it, checkpoints are due, even if another node still needs the entries.
 *   <li>At all of it, the disk counts as full. See {@link DiskLimits} for what follows.
 *   <li>If the disk refuses a write anyway, the WAL uses the {@link DiskReserve}, and then waits.
 * </ul>
 *
 * <p>The thread that writes the WAL calls {@link #measure} and {@link #awaitRoom}. So the WAL can't grow while a
 * measurement hangs. Any thread may call the other methods.
 */
final class DiskBudget implements WriteRetry {
    private static final Logger log = LoggerFactory.getLogger(DiskBudget.class);
    private static final long MB = 1 << 20;

    /** Stays free for the writes that are under way when the disk becomes full. */
    private static final long MARGIN_BYTES = 64 * MB;

    /** A full disk needs this much room to count as usable again. Otherwise it would change with each write. */
    private static final long RECOVERY_BYTES = 16 * MB;

    /** The data is on disk as the old and the new checkpoint, and as the log before and during the new one. */
    private static final int NEEDED_TIMES_DATA = 4;

    /** For the margin, the reserve, and the segments that even a small WAL has. */
    private static final long NEEDED_BASE_BYTES = 512 * MB;

    /** The part of that which no checkpoint can free. */
    private static final long LEAST_BASE_BYTES = 200 * MB;

    /** A file system can take this long to count the room of a deleted file as free. */
    private static final long FREEING_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Sizes(long freeBytes, long logBytes, CheckpointFolder.Usage checkpoints, long reserveBytes) {
        /** What the disk has for this node. */
        long totalBytes() {
            return freeBytes + logBytes + checkpoints.bytes() + reserveBytes;
        }
    }

    private final RaftFolder folder;
    private final DiskReserve reserve;
    private final LongSupplier freeBytes;
    private final LongSupplier nanoTime;
    private final LongConsumer pauseNs;
    private final AtomicReference<@Nullable Runnable> probe = new AtomicReference<>();

    private volatile Sizes sizes;
    private volatile boolean isFull;
    private volatile boolean isClosing;

    /** The recent peak of the checkpoint files that are about to go. */
    private long peakPassingBytes;

    private long peakAtNs;

    DiskBudget(RaftFolder folder, LongSupplier freeBytes, LongSupplier nanoTime, LongConsumer pauseNs) {
        this.folder = folder;
        this.reserve = new DiskReserve(folder.reserve());
        this.freeBytes = freeBytes;
        this.nanoTime = nanoTime;
        this.pauseNs = pauseNs;
        this.sizes = readSizes();
    }

    private Sizes readSizes() {
        long logBytes = Folders.listOrEmpty(folder.wal()).stream()
                .mapToLong(Folders::sizeOrZero)
                .sum();
        return new Sizes(
                freeBytes.getAsLong(), logBytes, CheckpointFolder.usage(folder.checkpoints()), reserve.bytes());
    }

    /**
     * Decides whether the disk is full, and returns whether checkpoints must shorten the WAL now.
     *
     * @param dataBytes the size of all keys in memory, which stands for the size of their checkpoints
     */
    boolean measure(long dataBytes) {
        Sizes now = readSizes();
        sizes = now;
        long keptBytes = MARGIN_BYTES + Math.max(0, dataBytes - passingBytes(now));
        long roomBytes = now.freeBytes - keptBytes;
        if (roomBytes <= 0) {
            markFull(now.freeBytes / MB + " MB are free, and " + keptBytes / MB + " MB must stay free for checkpoints");
        } else if (roomBytes > RECOVERY_BYTES) {
            reserve.grow(now.logBytes);
            if (isFull) {
                isFull = false;
                log.info("The disk has room again: {} MB are free", now.freeBytes / MB);
            }
        }
        return isFull || now.logBytes > roomBytes;
    }

    /** The room that the next checkpoints have taken already, or that the replaced ones give back. */
    private long passingBytes(Sizes now) {
        long bytes = now.checkpoints.passingBytes();
        if (bytes >= peakPassingBytes || isFull || nanoTime.getAsLong() - peakAtNs > FREEING_NS) {
            peakPassingBytes = bytes;
            peakAtNs = nanoTime.getAsLong();
        }
        return peakPassingBytes;
    }

    private void markFull(String reason) {
        if (!isFull) {
            isFull = true;
            log.error(
                    "The disk of {} is full: {}. This node takes no writes until there is room", folder.path(), reason);
        }
    }

    @Override
    public boolean awaitRoom(IOException refusal) {
        if (Thread.currentThread().isInterrupted() || !Folders.isOutOfRoom(folder.path(), refusal)) {
            return false;
        }
        markFull(String.valueOf(refusal.getMessage()));
        if (reserve.shrink()) {
            return true;
        }
        sizes = readSizes();
        answerProbe();
        pauseNs.accept(RETRY_NS);
        return !isClosing;
    }

    /** The thread of the WAL as the watchdog sees it. That thread is not stuck while it waits for room. */
    Executor watched(Executor writer) {
        return task -> {
            probe.set(task);
            writer.execute(this::answerProbe);
        };
    }

    private void answerProbe() {
        Runnable task = probe.getAndSet(null);
        if (task != null) {
            task.run();
        }
    }

    /** From now on, a write without room fails, so that the node can stop. */
    void stopWaiting() {
        isClosing = true;
    }

    /** The most data with which the disk is not full: it must hold two checkpoints. */
    long capacityBytes() {
        return Math.max(0, sizes.totalBytes() - LEAST_BASE_BYTES) / 2;
    }

    boolean isFull() {
        return isFull;
    }

    /** @param plannedBytes the size of the data that the disk should be large enough for */
    DiskReport report(long plannedBytes) {
        Sizes now = sizes;
        long neededBytes = NEEDED_TIMES_DATA * plannedBytes + NEEDED_BASE_BYTES;
        return new DiskReport(
                now.logBytes + now.reserveBytes,
                now.checkpoints.bytes(),
                now.freeBytes,
                now.totalBytes(),
                neededBytes,
                isFull);
    }
}
