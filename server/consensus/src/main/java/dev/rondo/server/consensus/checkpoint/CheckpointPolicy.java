package dev.rondo.server.consensus.checkpoint;

import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.wal.GroupStore;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.consensus.placement.ServedGroups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a group writes a checkpoint. A checkpoint has all keys of its group. So it is due when the log is larger
 * than the keys, which bounds its cost for each write. Small logs wait until all logs together are worth the trouble.
 * Thread-safe.
 */
public final class CheckpointPolicy {
    /** The groups of a node. */
    public interface Groups extends CheckpointWriter.Content {
        int count();

        /** The memory that all keys take. */
        long dataBytes();

        /** The memory that the keys of a group take. */
        long dataBytes(int group);

        /** Whether the keys are in a state that a checkpoint could have. */
        boolean isClean(int group);
    }

    private static final Logger log = LoggerFactory.getLogger(CheckpointPolicy.class);

    /** No checkpoint is due while all logs together are smaller. */
    private static final int MIN_LOG_BYTES = 64 << 20;

    /** Checkpoints are also due after so many entries, because the index of the WAL is on the heap. */
    private static final long MAX_LOG_ENTRIES = 1_000_000;

    /** How much longer a log may get while another node needs it. After a checkpoint, that node needs all keys. */
    private static final int TIMES_WHILE_NEEDED = 4;

    /** Writes are refused if checkpoints fail until the log is so many times too long. */
    private static final int TIMES_WHEN_FULL = 8;

    /** A restart may need this part of the heap for data that was deleted since the last checkpoints. */
    static final int DELETED_HEAP_FRACTION = 16;

    private static final GroupStore.Size EMPTY = new GroupStore.Size(0, 0);

    private final Groups groups;
    private final ServedGroups served;
    private final CheckpointWriter writer;
    private final DeletedData deleted;
    private final int minLogBytes;

    public CheckpointPolicy(
            NodeRuntime runtime, Groups groups, CheckpointFolder folder, Executor executor, ServedGroups served) {
        this.groups = groups;
        this.served = served;
        this.writer = new CheckpointWriter(folder, this::write, executor, runtime::nanoTime);
        this.deleted = new DeletedData(
                groups.count(), groups::dataBytes, Runtime.getRuntime().maxMemory() / DELETED_HEAP_FRACTION);
        this.minLogBytes = runtime.limit("checkpoint-log-bytes", MIN_LOG_BYTES, 16 << 10);
    }

    /**
     * Begins the checkpoints that are due. Must be called several times a second, by one thread.
     *
     * @param isLogNeeded whether another node will need the log of a group
     */
    public void tick(RaftNode node, IntPredicate isLogNeeded) {
        Map<Integer, GroupStore.Size> sizes = node.storedLogs();
        long allBytes =
                sizes.values().stream().mapToLong(GroupStore.Size::bytes).sum();
        long allEntries =
                sizes.values().stream().mapToLong(GroupStore.Size::entries).sum();
        GroupStore.Size all = new GroupStore.Size(allEntries, allBytes);
        BitSet shrunk = deleted.dueGroups(groups.dataBytes(), allBytes);
        for (int group = 0; group < groups.count(); group++) {
            GroupStore.Size own = sizes.getOrDefault(group, EMPTY);
            long times = timesTooLong(group, own, all);
            boolean isDue = times >= (isLogNeeded.test(group) ? TIMES_WHILE_NEEDED : 1)
                    || shrunk.get(group) && own.entries() > 0;
            writer.tick(node, group, isDue && groups.isClean(group));

            boolean isFull = times >= TIMES_WHEN_FULL && writer.hasFailed(group);
            if (served.markFull(group, isFull) && isFull) {
                log.warn(
                        "Writes are refused, because checkpoints fail and the Raft log of group {} has {} bytes",
                        group,
                        own.bytes());
            }
        }
    }

    /** A log is too long if all logs are, and it has more than an equal part of their limit. */
    private long timesTooLong(int group, GroupStore.Size own, GroupStore.Size all) {
        long byEntries = Math.min(all.entries(), own.entries() * groups.count()) / MAX_LOG_ENTRIES;
        long byBytes = Math.min(all.bytes(), own.bytes() * groups.count()) / minLogBytes;
        if (byBytes > 0) { // measuring the keys can take some time
            byBytes = Math.min(byBytes, own.bytes() / Math.max(1, groups.dataBytes(group)));
        }
        return Math.max(byEntries, byBytes);
    }

    /** Begins a checkpoint to make room on the disk, although another node may still need the log. */
    public void begin(RaftNode node, int group) {
        writer.tick(node, group, groups.isClean(group));
    }

    private boolean write(Checkpoint checkpoint, Path file) throws IOException {
        long dataBytes = groups.dataBytes(checkpoint.group());
        boolean isWritten = groups.write(checkpoint, file);
        if (isWritten) {
            deleted.checkpointed(checkpoint.group(), dataBytes);
        }
        return isWritten;
    }

    /** The number of checkpoints that have reached the disk. */
    public long written() {
        return writer.written();
    }

    /** The number of attempts that have ended with an error. */
    public long failures() {
        return writer.failures();
    }

    /** Whether the disk has refused the last checkpoint of any group. */
    public boolean isDiskFailing() {
        return writer.isDiskFailing();
    }
}
