package dev.rondo.server.consensus.checkpoint;

import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes checkpoints through their steps in the background, and repeats those that the disk refuses. Thread-safe. */
public final class CheckpointWriter {
    /** Writes the state of a group. */
    @FunctionalInterface
    public interface Content {
        /** Returns true when the file is on disk, or false if there is no state to write now. */
        boolean write(Checkpoint checkpoint, Path file) throws IOException;
    }

    private static final Logger log = LoggerFactory.getLogger(CheckpointWriter.class);
    /** The time without a further attempt after a checkpoint has failed. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    /** The number of checkpoints that are written at the same time. */
    private static final int MAX_WRITING = 2;

    private final Content content;
    private final LongSupplier nanoTime;
    private final CheckpointFolder folder;
    private final Set<Integer> failed = ConcurrentHashMap.newKeySet(); // groups with a failed last attempt
    private final Set<Integer> unwritable = ConcurrentHashMap.newKeySet(); // those for which the disk was the cause
    private final LongAdder successes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final AtomicLongArray pausedUntilNs = new AtomicLongArray(SlotGroups.GROUPS);
    private final Executor writer;
    private final BitSet busy = new BitSet(); // groups with a checkpoint under way; guarded by itself
    private final Queue<Integer> waiting = new ArrayDeque<>(); // busy groups that have not begun; guarded by busy
    private int writing; // the same

    public CheckpointWriter(CheckpointFolder folder, Content content, Executor writer, LongSupplier nanoTime) {
        this.folder = folder;
        this.content = content;
        this.writer = writer;
        this.nanoTime = nanoTime;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            pausedUntilNs.set(group, nanoTime.getAsLong());
        }
    }

    /** Begins a checkpoint of a group if it is due or must be repeated, unless one is under way. */
    public void tick(RaftNode node, int group, boolean isDue) {
        if ((isDue || unwritable.contains(group)) && !isPaused(group) && begin(group)) {
            writeNext(node);
        }
    }

    /** Whether the last attempt for a group has failed. */
    public boolean hasFailed(int group) {
        return failed.contains(group);
    }

    /** Whether the disk has refused the last checkpoint of any group. */
    public boolean isDiskFailing() {
        return !unwritable.isEmpty();
    }

    /** The number of attempts that have ended with an error. */
    public long failures() {
        return failures.sum();
    }

    /** The number of checkpoints that have reached the disk. */
    public long written() {
        return successes.sum();
    }

    private boolean isPaused(int group) {
        return nanoTime.getAsLong() - pausedUntilNs.get(group) < 0;
    }

    private boolean begin(int group) {
        synchronized (busy) {
            boolean isFree = !busy.get(group);
            if (isFree) {
                waiting.add(group);
            }
            busy.set(group);
            return isFree;
        }
    }

    private void end(int group) {
        synchronized (busy) {
            busy.clear(group);
        }
    }

    /** A checkpoint gets its index only in its turn. So it also cuts what the log has gained while it waited. */
    private void writeNext(RaftNode node) {
        int group;
        synchronized (busy) {
            if (writing == MAX_WRITING || waiting.isEmpty()) {
                return;
            }
            writing++;
            group = waiting.remove();
        }
        write(node, group);
    }

    private void endTurn(RaftNode node) {
        synchronized (busy) {
            writing--;
        }
        writeNext(node);
    }

    private void write(RaftNode node, int group) {
        node.beginCheckpoint(group)
                .thenApplyAsync(checkpoint -> write(group, checkpoint) ? checkpoint : null, writer)
                .whenComplete((written, failure) -> endTurn(node))
                .thenCompose(written -> written == null
                        ? CompletableFuture.completedFuture(true)
                        : node.endCheckpoint(written).thenApplyAsync(counts -> counts || delete(written), writer))
                .whenComplete((done, failure) -> {
                    try {
                        if (failure != null && !node.isStopped()) { // a node that stops says why
                            fail(group, failure);
                        }
                    } finally {
                        end(group);
                    }
                });
    }

    /** Handles the failure of any step. A file that has its name stays, because a restart may need it. */
    private void fail(int group, Throwable failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure); // a future wraps it
        if (cause instanceof CancellationException) {
            return; // the node has left the group
        }
        pausedUntilNs.set(group, nanoTime.getAsLong() + PAUSE_NS);
        failed.add(group);
        if (cause instanceof IOException) {
            unwritable.add(group);
        }
        failures.increment();
        log.error("The checkpoint of group {} can't be written; it is tried again later: {}", group, cause.toString());
    }

    /** Returns false if the group needs no checkpoint, or has no state to write now. */
    private boolean write(int group, @Nullable Checkpoint checkpoint) {
        if (checkpoint == null) {
            unwritable.remove(group);
            return false;
        }
        Path temporary = folder.temporary(group, "own");
        try {
            if (!content.write(checkpoint, temporary)) {
                failed.add(group);
                return false;
            }
            folder.finish(temporary, group, checkpoint.snapshot());
            successes.increment();
            failed.remove(group);
            unwritable.remove(group);
            return true;
        } catch (IOException | RuntimeException | Error e) {
            delete(temporary); // it may have taken the last free space
            throw new CompletionException(e);
        }
    }

    private boolean delete(Checkpoint abandoned) {
        return delete(folder.file(abandoned.group(), abandoned.snapshot()));
    }

    private static boolean delete(Path abandoned) {
        try {
            return Files.deleteIfExists(abandoned);
        } catch (IOException e) {
            log.warn("An abandoned checkpoint can't be deleted", e);
            return false;
        }
    }
}
