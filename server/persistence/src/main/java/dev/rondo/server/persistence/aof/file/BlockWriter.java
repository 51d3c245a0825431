package dev.rondo.server.persistence.aof.file;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.file.FileFormat;
import dev.rondo.server.metrics.Durations;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes blocks to the current file, and handles the faults of the disk. Confined to the writer thread, except for the
 * stats that say so.
 *
 * <p>An error of a write is repaired by a later attempt. An error of {@link AofFile#force} is not: the operating system
 * may have dropped the data, and a second call would succeed without it. So the file is never forced again, and no
 * later position counts as synced until a new base file replaces it.
 */
final class BlockWriter {
    private static final Logger log = LoggerFactory.getLogger(BlockWriter.class);
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final long NO_LOSS = 0;
    private static final String FORCE_FAILED = "the append-only file could not be forced to disk";

    private final NodeRuntime runtime;
    private AofFile file;
    private long size; // end of the last complete block
    private long syncedSize;
    private boolean hasPartialBlock;
    private boolean isLossy; // whether the current file has lost data, and may not be forced again
    private boolean isMarked; // whether the current file has its first header; see mark()
    private boolean followsLoss; // whether an earlier file has lost data that no base had when this one began

    private @Nullable Sync sync; // in progress, or over and not taken yet
    private long forced; // AOF position up to which the files were forced
    private long lossEnds = NO_LOSS; // AOF position up to which a new base must reach; unknown until the next file
    private @Nullable AofFailure loss;
    private @Nullable AofFailure writeFailure;

    /** A sync on another thread, of everything that was written before it. */
    private final class Sync {
        final long size;
        final long position;
        final long startNs = runtime.nanoTime();
        final CompletableFuture<Void> end;

        Sync(AofFile file, long size, long position) {
            this.size = size;
            this.position = position;
            this.end = CompletableFuture.runAsync(
                    () -> {
                        try {
                            file.force();
                        } catch (IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    work -> runtime.spawn("append-only-sync", work));
        }
    }

    private volatile long written;
    private volatile long kept;
    private volatile long synced;
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable AofFailure failure;
    private final Durations fsyncs = new Durations();

    /** Continues a file, whose content is forced to disk first. */
    BlockWriter(NodeRuntime runtime, AofFile file) throws IOException {
        this.runtime = runtime;
        this.file = file;
        file.force();
        begin(file, file.size());
    }

    private void begin(AofFile newFile, long newSize) {
        file = newFile;
        size = newSize;
        syncedSize = newSize;
        hasPartialBlock = false;
        isLossy = false;
        isMarked = false;
    }

    /** The AOF position up to which everything was written. Any thread may call it. */
    long written() {
        return written;
    }

    /** The AOF position up to which everything survives the end of the process. Any thread may call it. */
    long kept() {
        return kept;
    }

    /** The AOF position up to which everything is safe on disk. Any thread may call it. */
    long synced() {
        return synced;
    }

    /** Any thread may call it. */
    @Nullable AofFailure failure() {
        return failure;
    }

    /** Number of failures since the start. Any thread may call it. */
    long failures() {
        return failures.get();
    }

    /** The time that the disk has taken to confirm writes. Any thread may call it. */
    Durations fsyncs() {
        return fsyncs;
    }

    boolean hasUnsynced() {
        return size > syncedSize && !isLossy;
    }

    /**
     * Writes the block, and changes to the next file if the block says so. After an exception, the call must be
     * repeated with the same block.
     *
     * @param coveredByBase AOF position up to which a base file has all changes, so that nobody needs them here
     */
    void write(Block block, long coveredByBase) throws IOException {
        boolean isCovered = block.end() <= coveredByBase;
        if (block.size() > 0 && !isCovered) {
            if (!isMarked) {
                writeLine(FileFormat.AOF.label()); // also in the middle: another program may have begun the file
                write(followsLoss ? BlockHeader.AFTER_LOSS : mark());
                force();
                isMarked = true;
            }
            beginWrite();
            endWrite(block.writeTo(file, size, size - syncedSize));
        }
        block.clearCommands(); // so that a repeated call does not write them again
        Throwable cause = block.loss();
        if (cause != null && !isCovered && !isLossy) {
            force();
            lose("changes could not be added to the log", cause);
        }
        written = block.end();
        AofFile next = block.next();
        if (next != null) {
            if (!isCovered) {
                finish();
            }
            closeQuietly();
            lossEnds = isLossy ? block.end() : lossEnds;
            followsLoss = lossEnds > coveredByBase;
            begin(next, 0);
        }
    }

    /**
     * A header without commands. It tells a reader that everything before it was forced to disk. So the reader can tell
     * damage from data that did not reach the disk before a power failure.
     */
    private BlockHeader mark() {
        return new BlockHeader(0, 0, size - syncedSize);
    }

    private void write(BlockHeader header) throws IOException {
        writeLine(Ascii.bytes(header.line(size)));
    }

    private void writeLine(byte[] line) throws IOException {
        beginWrite();
        Block.write(file, line, 0, line.length);
        endWrite(line.length);
    }

    private void beginWrite() throws IOException {
        if (hasPartialBlock) {
            cut();
        }
        hasPartialBlock = true;
    }

    private void endWrite(long bytes) {
        size += bytes;
        hasPartialBlock = false;
    }

    private void cut() throws IOException {
        file.truncate(size);
        hasPartialBlock = false;
    }

    /** Forces the current file to disk for the last time, with a mark that says so. */
    private void finish() throws IOException {
        force();
        if (isMarked && !isLossy) {
            write(mark());
            force();
        }
    }

    private void closeQuietly() {
        takeSync(true);
        try {
            file.close();
        } catch (IOException e) {
            log.warn("A file of the append-only log could not be closed", e);
        }
    }

    /**
     * Begins to force everything written to disk. More blocks can be written meanwhile, so that they survive the end of
     * the process even if the disk is slow. Does nothing while the last call has work left.
     *
     * @param whenDone called on another thread. Then {@link #takeSync} must be called
     */
    void beginForce(Runnable whenDone) {
        if (sync == null && hasUnsynced()) {
            try {
                Sync begun = new Sync(file, size, written);
                sync = begun;
                begun.end.whenComplete((nothing, error) -> whenDone.run());
            } catch (RuntimeException | Error e) {
                log.warn("No other thread can force the append-only file to disk, so writes wait meanwhile", e);
                force();
            }
        }
    }

    /** Takes the result of {@link #beginForce} if it is over, or if the caller {@code waits}. */
    void takeSync(boolean waits) {
        Sync last = sync;
        if (last == null || !waits && !last.end.isDone()) {
            return;
        }
        sync = null;
        try {
            runtime.join(last.end);
            fsyncs.add(runtime.nanoTime() - last.startNs);
            syncedSize = last.size;
            forced = last.position;
        } catch (CompletionException e) {
            lose(FORCE_FAILED, e.getCause() == null ? e : e.getCause());
        }
    }

    /** Waits until everything written is on disk, unless the file has lost data. */
    void force() {
        takeSync(true);
        if (!isLossy) {
            try {
                if (size > syncedSize) {
                    long startNs = runtime.nanoTime();
                    file.force();
                    fsyncs.add(runtime.nanoTime() - startNs);
                }
                syncedSize = size;
                forced = written;
            } catch (IOException | RuntimeException | Error e) {
                lose(FORCE_FAILED, e);
            }
        }
    }

    private void lose(String what, Throwable cause) {
        isLossy = true;
        lossEnds = UNKNOWN;
        loss = new AofFailure(what + ": " + reason(cause), true);
        failures.incrementAndGet();
        log.error("The append-only log has lost data until a new base file is written: {}", what, cause);
        try {
            write(BlockHeader.AFTER_LOSS); // the next process would not get the error again, and would trust the file
        } catch (IOException | RuntimeException | Error e) {
            log.warn("The loss could not be noted in the append-only file", e);
        }
    }

    private static String reason(Throwable cause) {
        return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
    }

    /** Notes the outcome of an attempt to write: null if it succeeded. Only the first of several errors is logged. */
    void attempted(@Nullable Throwable error) {
        if (error == null) {
            if (writeFailure != null) {
                writeFailure = null;
                log.info("The append-only file can be written again");
            }
            return;
        }
        if (hasPartialBlock) {
            try {
                cut();
            } catch (IOException e) {
                error.addSuppressed(e); // the next attempt begins with it
            }
        }
        if (writeFailure == null) {
            writeFailure = new AofFailure("the append-only file could not be written: " + reason(error), false);
            failures.incrementAndGet();
            log.error("The append-only file can't be written. This is tried again twice a second", error);
        }
    }

    /** Makes the new state visible to other threads. */
    void publish(long coveredByBase) {
        if (loss != null && lossEnds <= coveredByBase) {
            loss = null;
            log.info("A new base file has replaced the append-only file that had lost data");
        }
        failure = loss != null ? loss : writeFailure;
        if (loss == null) {
            kept = Math.max(written, coveredByBase);
            synced = Math.max(synced, Math.max(forced, coveredByBase));
        }
    }

    /** Closes the current file. If everything was written, forces it to disk first. */
    void close(boolean isComplete) {
        try {
            if (isComplete && !hasPartialBlock) {
                finish();
            } else if (hasPartialBlock) {
                cut();
            }
        } catch (IOException e) {
            log.warn("The append-only file could not be finished", e);
        }
        closeQuietly();
    }
}
