package dev.rondo.raft.node;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the machine's state of a group equal to the committed log. Confined to the raft thread.
 *
 * <p>A leader executes before the log commits. Its entries that are not committed yet are the <em>tail</em>. The tail
 * can outlive the leadership. Each entry that is committed later is compared with it:
 *
 * <ul>
 *   <li>The same position: the state has this entry already.
 *   <li>Another entry in its place: the state has something that never happened. The machine must restore the newest
 *       checkpoint, and apply all committed entries after it, its own ones too.
 * </ul>
 */
final class Applier {

    private final int number;
    private final RaftGroup group;
    private final StateMachine machine;
    private final Consumer<Runnable> raftThread;
    private final Set<NodeInvariant> invariants;
    private final int maxBytesAtOnce;

    /** The newest checkpoint whose content this node has. */
    private Snapshot checkpoint;
    /** The newest one that a restart would use, and the last one that the machine knows of. */
    private Snapshot stored;

    private @Nullable Snapshot kept;

    private long appliedIndex;
    /** The end of the log when the checkpoint was loaded; -1 once the state has reached it. */
    private long replayEndIndex = -1;

    private final ArrayDeque<Position> tail = new ArrayDeque<>();
    private @Nullable LeaderTerm tailTerm;
    private Object source = new Object();
    /** Whether the state must be replaced by the checkpoint. */
    private boolean isStale;

    private boolean isLoading;
    /** Whether the machine has records that it has not applied yet. The tail is empty meanwhile. */
    private boolean isApplying;
    /** Whether the machine has got all committed entries in this tick. A follower gathers further ones for the next. */
    private boolean isGathering;

    /**
     * @param maxBytesAtOnce the size of the entries that wait for the machine, unless a single one is larger. While it
     *     has not applied them, the others stay in the log
     */
    Applier(
            int number,
            RaftGroup group,
            Snapshot checkpoint,
            StateMachine machine,
            Consumer<Runnable> raftThread,
            Set<NodeInvariant> invariants,
            int maxBytesAtOnce) {
        this.number = number;
        this.group = group;
        this.machine = machine;
        this.raftThread = raftThread;
        this.invariants = invariants;
        this.maxBytesAtOnce = maxBytesAtOnce;
        this.checkpoint = checkpoint;
        this.stored = checkpoint;
        this.appliedIndex = checkpoint.index();
        this.isStale = hasCheckpoint();
    }

    /** False for a newcomer, which must get a checkpoint first. */
    private boolean hasCheckpoint() {
        return checkpoint.index() >= 0;
    }

    Snapshot checkpoint() {
        return checkpoint;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Stands for the state since it was replaced the last time. */
    Object source() {
        return source;
    }

    /** Whether the machine has a state of the group. It can be ahead of the log. */
    boolean isLoaded() {
        return hasCheckpoint() && !isStale && !isLoading;
    }

    /** Whether the machine applies records at the moment. */
    boolean isApplying() {
        return isApplying;
    }

    /** Whether the state has entries that are not committed yet. */
    boolean hasTail() {
        return !tail.isEmpty();
    }

    /** Whether the state is that of the committed log, without a tail. */
    boolean isCurrent() {
        return isLoaded() && tail.isEmpty() && appliedIndex == group.commitIndex();
    }

    /** Whether the committed entries that wait in memory for the machine are larger than this. */
    boolean isBehindBy(int mostBytes) {
        if (group.logBytes() <= mostBytes || !hasCheckpoint()) {
            return false;
        }
        long index = isLoaded() ? appliedIndex : checkpoint.index();
        return group.hasCommittedMoreThan(index, mostBytes);
    }

    /** The index of the last entry that is in the state. It may not be committed yet. */
    long executedIndex() {
        return tail.isEmpty() ? appliedIndex : tail.getLast().index();
    }

    // ---- changes of the state ----

    /** The leader has put records into the log that are in the state already. */
    void executed(LeaderTerm term, Position position) {
        tailTerm = term;
        tail.add(position);
    }

    /** The state has something that is not in the log. */
    void diverged() {
        source = new Object();
        isStale = true;
        tail.clear();
    }

    /** Another leader's checkpoint replaces the state and the log. */
    void replace(Snapshot newer) {
        checkpoint = newer;
        diverged();
    }

    /**
     * Brings the state a step closer to the log.
     *
     * @param mayLoad whether a checkpoint may be loaded now
     * @return whether the next step is possible at once
     */
    boolean advance(boolean mayLoad) {
        if (isLoading || isApplying || !hasCheckpoint()) {
            return false;
        }
        if (isStale) {
            if (mayLoad) {
                load();
            }
            return false;
        }
        List<Entry> entries = group.committedAfter(appliedIndex, maxBytesAtOnce);
        if (entries.isEmpty()) {
            return false; // there are none, or they come from the disk
        }
        if (isGathering && tail.isEmpty() && group.role() == RaftGroup.Role.FOLLOWER && hasRoom(entries)) {
            return false; // no reply waits for a follower, and many records at once cost less each
        }
        List<ByteBuffer> commands = new ArrayList<>();
        long lastIndex = appliedIndex;
        for (Entry entry : entries) {
            if (tail.isEmpty()) {
                switch (entry.content()) {
                    case Entry.Command command -> commands.add(command.bytes());
                    case Entry.TermStart _, Members _ -> {}
                }
            } else if (!isInState(entry)) {
                diverged();
                return true;
            }
            lastIndex = entry.index();
        }
        if (!commands.isEmpty()) {
            apply(Records.of(commands), lastIndex);
            return false;
        }
        appliedUpTo(lastIndex);
        return appliedIndex < group.commitIndex();
    }

    private void appliedUpTo(long index) {
        appliedIndex = index;
        // A new leader may have made the log shorter.
        if (replayEndIndex >= 0 && !isStale && index >= Math.min(replayEndIndex, group.knownLastIndex())) {
            replayEndIndex = -1;
            machine.replayed(number);
        }
    }

    /** Whether these are all entries that wait for the machine, and it could take more at once. */
    private boolean hasRoom(List<Entry> entries) {
        return Entry.sizeBytes(entries) < maxBytesAtOnce && appliedIndex + entries.size() == group.commitIndex();
    }

    /** A tick has passed. Returns whether {@link #advance} may have something to do. */
    boolean tick() {
        boolean hasGathered = isGathering;
        isGathering = false;
        return hasGathered;
    }

    /** Lets the machine apply records in the background. They are those of the entries up to an index. */
    private void apply(Iterable<ByteBuffer> records, long lastIndex) {
        isApplying = true;
        isGathering = lastIndex == group.commitIndex();
        machine.apply(number, records)
                .whenComplete((done, failure) -> raftThread.accept(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("Group " + number + " can't apply a committed entry", failure);
                    }
                    isApplying = false;
                    appliedUpTo(lastIndex);
                }));
    }

    /**
     * Compares a committed entry with the tail. All entries of the tail have the same term. So another term at or
     * before the place of the tail's first entry proves that the tail is lost (log matching, paper 5.3). Other entries
     * of the same term have no records: they are changes of members.
     */
    private boolean isInState(Entry entry) {
        Position next = tail.element();
        boolean isSame = entry.position().equals(next);
        if (isSame || (entry.index() == next.index() && !invariants.contains(NodeInvariant.COMPARE_WITH_COMMITTED))) {
            tail.remove();
            Objects.requireNonNull(tailTerm).commitBatch();
            return true;
        }
        return entry.term() == next.term() || !invariants.contains(NodeInvariant.COMPARE_WITH_COMMITTED);
    }

    // ---- checkpoints ----

    private void load() {
        isStale = false;
        isLoading = true;
        Snapshot loading = checkpoint;
        machine.restore(number, loading)
                .whenComplete((done, failure) -> raftThread.accept(() -> {
                    if (failure != null) {
                        throw new IllegalStateException("Group " + number + " can't restore its checkpoint", failure);
                    }
                    isLoading = false;
                    replayEndIndex = group.knownLastIndex();
                    appliedUpTo(loading.index());
                    keep();
                }));
    }

    /** A checkpoint of another leader is on disk. A restart would begin with it. */
    void stored(Snapshot snapshot) {
        stored = snapshot;
        keep();
    }

    /** The same for a checkpoint of this node's own state. A newer one of another leader may have come meanwhile. */
    void storedOwn(Snapshot snapshot) {
        checkpoint = snapshot.index() > checkpoint.index() ? snapshot : checkpoint;
        stored(snapshot);
    }

    /** Tells the machine which checkpoint it must keep, unless it is reading one that would be deleted. */
    private void keep() {
        if (!isLoading && !stored.equals(kept)) {
            kept = stored;
            machine.keep(number, stored);
        }
    }
}
