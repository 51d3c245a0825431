package dev.rondo.server.cluster.raft.checkpoint;

import dev.rondo.membership.group.RateLimitedWarning;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a checkpoint of a group when its log has grown, or its data has {@linkplain DeletedData shrunk}. Stops the
 * group's writes while its log is far too large and the checkpoint fails or is late. Thread-safe.
 */
public final class Checkpointer {
    private static final Logger log = LoggerFactory.getLogger(Checkpointer.class);
    /** How long writes go on while a log is far too large. A single large write must not cause errors for others. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private final RaftLogBudget heapBudget;
    private final DeletedData deleted;
    private final ServedGroups served;
    private final LongSupplier nanoTime;
    private final RateLimitedWarning fullLogs;
    private final AtomicLongArray withinLimitAtNs = new AtomicLongArray(SlotGroups.GROUPS);
    private final AtomicLongArray logBytes = new AtomicLongArray(SlotGroups.GROUPS); // at the last tick
    /** The size of each group's last checkpoint that this process has written. */
    private final AtomicLongArray fileBytes = new AtomicLongArray(SlotGroups.GROUPS);

    private final CheckpointTransfers transfers;
    private final Databases databases;
    private final CheckpointWriter writer;

    public Checkpointer(
            CheckpointFolder folder,
            CheckpointTransfers transfers,
            Databases databases,
            Executor writer,
            RaftLogBudget budget,
            ServedGroups served,
            LongSupplier nanoTime) {
        NodeRuntime runtime = databases.runtime();
        this.fullLogs = new RateLimitedWarning(
                runtime, log, "Raft logs too full for writes, because a script or the disk delays checkpoints");
        this.served = served;
        this.nanoTime = nanoTime;
        this.heapBudget = budget;
        this.deleted = new DeletedData(databases.get(0), budget.totalBytes() / 2);
        this.transfers = transfers;
        this.databases = databases;
        this.writer = new CheckpointWriter(folder, this::write, writer, nanoTime);
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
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
        databases.memory().usage().logBytes(usedBytes);
        RaftLogBudget budget =
                heapBudget.forMaxmemory(databases.memory().rules().maxBytes());
        boolean mayAwait = budget.mayAwaitVoters(databases.memory().policy().roomForRaftLogsBytes());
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
                limit(group, heapBudget.isFarExceeded(usedBytes, sizes[group]));
                boolean isDue = sizes[group] > maxBytes[group] || sizes[group] > 0 && shrunk.get(group);
                writer.tick(node, group, isDue);
            }
        });
    }

    /** Begins a checkpoint that is not due by the size of the log in memory. */
    public void begin(RaftNode node, int group) {
        writer.tick(node, group, true);
    }

    public long written() {
        return writer.written();
    }

    /** Whether the disk has refused the last checkpoint of any group. */
    public boolean isDiskFailing() {
        return writer.isDiskFailing();
    }

    /** The number of attempts that have ended with an error. */
    public long failures() {
        return writer.failures();
    }

    /** Stops the writes of a group whose log is far too large, if its checkpoint has failed or takes long. */
    private void limit(int group, boolean isTooLarge) {
        long nowNs = nanoTime.getAsLong();
        if (!isTooLarge) {
            withinLimitAtNs.set(group, nowNs);
        }
        boolean isFull = isTooLarge && (writer.hasFailed(group) || nowNs - withinLimitAtNs.get(group) > PATIENCE_NS);
        if (served.markFull(group, isFull) && isFull) {
            fullLogs.happened("group " + group + " with " + logBytes.get(group) + " bytes");
        }
    }

    /** Returns false if a script prevents the checkpoint. The next tick tries again. */
    private boolean write(Checkpoint checkpoint, Path file) throws IOException {
        int group = checkpoint.group();
        long dataBytes = deleted.bytesOf(group);
        if (!SlotsFile.write(SlotGroups.slots(databases.get(0), group), file)) {
            return false;
        }
        fileBytes.set(group, Files.size(file));
        deleted.checkpointed(group, dataBytes);
        return true;
    }
}
