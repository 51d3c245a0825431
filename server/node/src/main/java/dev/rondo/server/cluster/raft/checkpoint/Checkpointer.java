package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.membership.group.RateLimitedWarning;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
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
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a checkpoint of a group when its log has grown, or its data has {@linkplain DeletedData shrunk}. Stops the
 * group's writes while its log is far too large and the checkpoint fails or is late. Thread-safe.
 */
public final class Checkpointer {
    private static final Logger log = LoggerFactory.getLogger(Checkpointer.class);
    /** The time without a further attempt after a checkpoint has failed. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(5);
    /** How long writes go on while a log is far too large. A single large write must not cause errors for others. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** The number of checkpoints that are written at the same time. */
    private static final int MAX_WRITING = 2;

    private final RaftLogBudget budget;
    private final DeletedData deleted;
    private final ServedGroups served;
    private final LongSupplier nanoTime;
    private final RateLimitedWarning fullLogs = new RateLimitedWarning(
            log, "Raft logs too full for writes, because a script or the disk delays checkpoints");
    private final Set<Integer> failed = ConcurrentHashMap.newKeySet(); // groups whose last attempt has failed
    private final Set<Integer> unwritable = ConcurrentHashMap.newKeySet(); // those for which the disk was the cause
    private final LongAdder failures = new LongAdder();
    private final AtomicLongArray withinLimitAtNs = new AtomicLongArray(SlotGroups.GROUPS);
    private final AtomicLongArray pausedUntilNs = new AtomicLongArray(SlotGroups.GROUPS);
    private final AtomicLongArray logBytes = new AtomicLongArray(SlotGroups.GROUPS); // at the last tick
    /** The size of each group's last checkpoint that this process has written. */
    private final AtomicLongArray fileBytes = new AtomicLongArray(SlotGroups.GROUPS);

    private final CheckpointFolder folder;
    private final CheckpointTransfers transfers;
    private final Databases databases;
    private final Executor writer;
    private final BitSet busy = new BitSet(); // groups with a checkpoint under way; guarded by itself
    private final Queue<Integer> waiting = new ArrayDeque<>(); // busy groups that have not begun; guarded by busy
    private int writing; // the same

    public Checkpointer(
            CheckpointFolder folder,
            CheckpointTransfers transfers,
            Databases databases,
            Executor writer,
            RaftLogBudget budget,
            ServedGroups served,
            LongSupplier nanoTime) {
        this.served = served;
        this.nanoTime = nanoTime;
        this.budget = budget;
        this.deleted = new DeletedData(databases.get(0), budget.totalBytes() / 2);
        this.transfers = transfers;
        this.folder = folder;
        this.databases = databases;
        this.writer = writer;
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            pausedUntilNs.set(group, nanoTime.getAsLong());
            withinLimitAtNs.set(group, nanoTime.getAsLong());
        }
    }

    /**
     * Begins the checkpoints that are due. Must be called several times a second.
     *
     * @param awaitsVoter whether a voter of a group will need its log. After a checkpoint, it would need all keys
     */
    public void tick(RaftNode node, IntPredicate awaitsVoter) {
        long usedBytes =
                IntStream.range(0, SlotGroups.GROUPS).mapToLong(logBytes::get).sum();
        databases.memory().logBytes(usedBytes);
        boolean mayAwait = budget.mayAwaitVoters(databases.memory().heapRoomBytes());
        long[] maxBytes = new long[SlotGroups.GROUPS];
        Arrays.setAll(
                maxBytes,
                group -> budget.maxGroupBytes(
                        usedBytes,
                        transfers.isBeingSent(group) || mayAwait && awaitsVoter.test(group),
                        fileBytes.get(group)));
        BitSet shrunk = deleted.dueGroups();
        node.logBytes().thenAccept(sizes -> {
            for (int group = 0; group < sizes.length; group++) {
                logBytes.set(group, sizes[group]);
                limit(group, budget.isFarExceeded(usedBytes, sizes[group]));
                boolean isDue = sizes[group] > maxBytes[group]
                        || sizes[group] > 0 && shrunk.get(group)
                        || unwritable.contains(group);
                if (isDue && !isPaused(group) && begin(group)) {
                    writeNext(node);
                }
            }
        });
    }

    /** Whether the disk has refused the last checkpoint of any group. */
    public boolean isDiskFailing() {
        return !unwritable.isEmpty();
    }

    /** The number of attempts that have ended with an error. */
    public long failures() {
        return failures.sum();
    }

    /** Stops the writes of a group whose log is far too large, if its checkpoint has failed or takes long. */
    private void limit(int group, boolean isTooLarge) {
        long nowNs = nanoTime.getAsLong();
        if (!isTooLarge) {
            withinLimitAtNs.set(group, nowNs);
        }
        boolean isFull = isTooLarge && (failed.contains(group) || nowNs - withinLimitAtNs.get(group) > PATIENCE_NS);
        if (served.markFull(group, isFull) && isFull) {
            fullLogs.happened("group " + group + " with " + logBytes.get(group) + " bytes");
        }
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

    /** Returns false if the group needs no checkpoint, or if a script prevents it. */
    private boolean write(int group, @Nullable Checkpoint checkpoint) {
        if (checkpoint == null) {
            unwritable.remove(group);
            return false;
        }
        Path temporary = folder.temporary(group, "own");
        long dataBytes = deleted.bytesOf(group);
        try {
            if (!SlotsFile.write(SlotGroups.slots(databases.get(0), group), temporary)) {
                failed.add(group);
                return false; // a script runs; the next tick tries again
            }
            fileBytes.set(group, Files.size(temporary));
            folder.finish(temporary, group, checkpoint.snapshot());
            deleted.checkpointed(group, dataBytes);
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
