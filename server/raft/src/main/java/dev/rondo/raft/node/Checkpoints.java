package dev.rondo.raft.node;

import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.wal.GroupStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the checkpoints that the machine writes count. Confined to the raft thread.
 *
 * <p>The content comes from a state that changes meanwhile. On a leader it can contain records that are not committed.
 * So a written checkpoint waits until all that was executed before its end is committed. It is abandoned if the machine
 * has to replace its state before that.
 */
final class Checkpoints {
    /**
     * @param index of the last entry that may be in the content
     */
    private record Written(Checkpoint checkpoint, long index, CompletableFuture<Boolean> answer) {}

    private final int number;
    private final RaftGroup group;
    private final Applier applier;
    private final BiConsumer<GroupStore.Change, Runnable> writer;
    private final Set<NodeInvariant> invariants;
    private final long keptLogBytes;
    /** Written checkpoints since the last review. */
    private final List<Written> fresh = new ArrayList<>();

    private List<Written> waiting = new ArrayList<>();
    private final List<Written> storing = new ArrayList<>();
    /** The index of the last one that was passed to the store. */
    private long storedIndex;

    /**
     * @param writer writes a record to the store and then runs an action, unless the group has ended before
     */
    Checkpoints(
            int number,
            RaftGroup group,
            Applier applier,
            BiConsumer<GroupStore.Change, Runnable> writer,
            Set<NodeInvariant> invariants,
            long keptLogBytes) {
        this.number = number;
        this.group = group;
        this.applier = applier;
        this.writer = writer;
        this.invariants = invariants;
        this.keptLogBytes = keptLogBytes;
    }

    /** Returns null if the machine has no state at the moment, or if nothing has changed since the last checkpoint. */
    @Nullable Checkpoint begin() {
        boolean isUseful = applier.isLoaded() && isNewer(applier.appliedIndex());
        return isUseful ? new Checkpoint(number, group.snapshotAt(applier.appliedIndex()), applier.source()) : null;
    }

    private boolean isNewer(long index) {
        return index > applier.checkpoint().index() && index > storedIndex;
    }

    /**
     * The content is on disk.
     *
     * @param answer gets whether the checkpoint counts, when that is on disk too
     */
    void end(Checkpoint checkpoint, CompletableFuture<Boolean> answer) {
        fresh.add(new Written(checkpoint, Long.MAX_VALUE, answer));
    }

    /** Whether all records that the machine has proposed must be in the log before the next {@link #review}. */
    boolean needsAllRecords() {
        return !fresh.isEmpty();
    }

    /** Decides what can be decided. */
    void review() {
        if (fresh.isEmpty() && waiting.isEmpty()) {
            return;
        }
        fresh.forEach(each -> waiting.add(new Written(each.checkpoint, applier.executedIndex(), each.answer)));
        fresh.clear();
        List<Written> undecided = new ArrayList<>();
        for (Written each : waiting) {
            if (isObsolete(each.checkpoint)) {
                each.answer.complete(false);
            } else if (each.index <= applier.appliedIndex()
                    || !invariants.contains(NodeInvariant.COUNT_COMMITTED_CHECKPOINTS)) {
                store(each);
            } else {
                undecided.add(each);
            }
        }
        waiting = undecided;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isObsolete(Checkpoint checkpoint) {
        boolean isReplaced = checkpoint.source() != applier.source()
                && invariants.contains(NodeInvariant.ABANDON_CHECKPOINTS_OF_REPLACED_STATES);
        return isReplaced || !isNewer(checkpoint.snapshot().index());
    }

    private void store(Written written) {
        Snapshot snapshot = written.checkpoint.snapshot();
        storing.add(written);
        storedIndex = snapshot.index();
        writer.accept(new GroupStore.Checkpoint(number, snapshot), () -> {
            storing.remove(written);
            applier.storedOwn(snapshot);
            group.cutLog(snapshot.index(), keptLogBytes);
            written.answer.complete(true);
        });
    }

    /** Whether a checkpoint is being stored. It will replace the last one, whose content must not be loaded now. */
    boolean isStoring() {
        return !storing.isEmpty();
    }

    /** The node leaves the group. The answers are cancelled and not false, since a crash could still undo that. */
    void abandon() {
        for (List<Written> some : List.of(fresh, waiting, storing)) {
            some.forEach(each -> each.answer.cancel(false));
        }
    }
}
