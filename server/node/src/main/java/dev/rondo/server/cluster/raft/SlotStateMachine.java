package dev.rondo.server.cluster.raft;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointTransfers;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.snapshot.SlotsFile;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.state.SlotStates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the slots equal to the logs of their Raft groups. The slots of a group are served while this node leads it.
 * Otherwise, they have the state up to the last committed change.
 */
public final class SlotStateMachine implements StateMachine {
    /** Receives what concerns more than the slots. */
    public interface Listener {
        /** This node begins or ends to lead a group, or another leader is known. */
        void leaderChanged();

        /** This node begins to serve a slot. Called under the slot's lock, before any request can use the slot. */
        default void serves(Slot slot) {}

        /** See {@link StateMachine#failed}. */
        void failed(Throwable cause);
    }

    private static final Logger log = LoggerFactory.getLogger(SlotStateMachine.class);

    /** This node's part in a group. Guarded by its own lock, which is taken before those of slots. */
    private static final class Part {
        boolean isMember;
        boolean isLoaded;

        /** Whether the state comes from a checkpoint, and still lacks the log after it. So it can be of any age. */
        boolean isReplaying;

        @Nullable NodeId leader;
        /** The last term of this node, if the state has changes of it that may never be committed. */
        @Nullable LeaderTerm uncommitted;
        /** The last task that changes the contents of the slots. Each begins after the one before. */
        CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);
        /** The last task at the last tick, and whether it was the same one as before and still not done. */
        CompletableFuture<?> taskAtTick = lastTask;

        boolean isBehind;
    }

    private final Databases databases;
    private final Keyspace keyspace;
    private final SlotStates states;
    private final SlotChangeCodec changes;
    private final ServedGroups served;
    private final CheckpointFolder checkpoints;
    private final CheckpointTransfers transfers;
    private final Function<MemberId, @Nullable NodeId> nodes;
    private final Consumer<Slot> slotLeft;
    private final Runnable progress;
    private final Executor loader;
    private final Executor replayer;
    private final LongSupplier wallClockMs;
    private final Listener listener;
    private final Part[] parts = new Part[SlotGroups.GROUPS];

    /**
     * @param nodes finds the node of a member; null if it is unknown
     * @param slotLeft called, under the slot's lock, when this node no longer serves the slot
     * @param progress wakes the replies that wait for a majority
     * @param loader runs tasks that read files
     * @param replayer runs the changes of other leaders, which can take long. It gets one task of a group at a time
     */
    public SlotStateMachine(
            Databases databases,
            SlotStates states,
            SlotChangeCodec changes,
            ServedGroups served,
            CheckpointFolder checkpoints,
            CheckpointTransfers transfers,
            Function<MemberId, @Nullable NodeId> nodes,
            Consumer<Slot> slotLeft,
            Runnable progress,
            Executor loader,
            Executor replayer,
            LongSupplier wallClockMs,
            Listener listener) {
        this.databases = databases;
        this.keyspace = databases.get(0);
        this.states = states;
        this.changes = changes;
        this.served = served;
        this.checkpoints = checkpoints;
        this.transfers = transfers;
        this.nodes = nodes;
        this.slotLeft = slotLeft;
        this.progress = progress;
        this.loader = loader;
        this.replayer = replayer;
        this.wallClockMs = wallClockMs;
        this.listener = listener;
        for (int group = 0; group < parts.length; group++) {
            parts[group] = new Part();
        }
    }

    // ---- the state ----

    @Override
    public CompletableFuture<?> restore(int group, Snapshot checkpoint) {
        return change(group, () -> load(group, checkpoint), loader);
    }

    private CompletableFuture<?> change(int group, Runnable task, Executor executor) {
        Part part = parts[group];
        synchronized (part) {
            part.lastTask = part.lastTask.handle((done, failure) -> true).thenRunAsync(task, executor);
            return part.lastTask;
        }
    }

    private void load(int group, Snapshot checkpoint) {
        List<Slot> slots = SlotGroups.slots(keyspace, group);
        isLoaded(group, false);
        slots.forEach(SlotStateMachine::empty);
        if (checkpoint.index() > 0) {
            Path file = checkpoints.file(group, checkpoint);
            try {
                SlotsFile.read(file, databases, slots, wallClockMs.getAsLong());
            } catch (IOException e) {
                throw new UncheckedIOException(CheckpointFolder.damaged(file, e));
            }
            slots.forEach(slot ->
                    locked(slot, () -> slot.forEach(entry -> slot.listeners().touched(entry.key()))));
        }
        isLoaded(group, true);
    }

    private void isLoaded(int group, boolean yes) {
        synchronized (parts[group]) {
            parts[group].isMember = true;
            parts[group].isLoaded = yes;
            parts[group].isReplaying = true;
            parts[group].uncommitted = null;
            follow(group);
        }
    }

    @Override
    public void replayed(int group) {
        synchronized (parts[group]) {
            parts[group].isReplaying = false;
            if (served.of(group) == null) {
                follow(group);
            }
        }
    }

    /** Drops the replica and its checkpoints in the background. */
    @Override
    public void leave(int group) {
        transfers.leave(group);
        Runnable drop = () -> {
            synchronized (parts[group]) {
                parts[group].isMember = false;
                parts[group].isLoaded = false;
                follow(group);
            }
            SlotGroups.slots(keyspace, group).forEach(SlotStateMachine::empty);
        };
        change(group, drop, loader);
    }

    private static void empty(Slot slot) {
        locked(slot, () -> {
            slot.displace(); // a script that reads this replica must not see two states
            slot.clear();
            slot.reset(0, 0);
        });
    }

    /** A slot's lock can be held for seconds, by a change or by a reader. So the raft thread does not take it here. */
    @Override
    public CompletableFuture<?> apply(int group, Iterable<byte[]> records) {
        return change(group, () -> apply(records), replayer);
    }

    private void apply(Iterable<byte[]> records) {
        for (byte[] change : records) {
            Slot slot = keyspace.slot(SlotChangeCodec.slotOf(change));
            locked(slot, () -> {
                slot.displace(); // a script that reads this replica must not see two states
                changes.apply(slot, change);
            });
        }
    }

    private static void locked(Slot slot, Runnable action) {
        slot.lock();
        try {
            action.run();
        } finally {
            slot.unlock();
        }
    }

    // ---- roles ----

    @Override
    public void leads(int group, LeaderTerm term) {
        served.begin(group, term);
        synchronized (parts[group]) {
            parts[group].uncommitted = null;
            parts[group].isReplaying = false;
            parts[group].leader = null;
            for (Slot slot : SlotGroups.slots(keyspace, group)) {
                locked(slot, () -> {
                    slot.displace();
                    states.of(slot).replicate(Phase.PRIMARY, null);
                    listener.serves(slot);
                });
            }
        }
        log.debug("This node serves group {} in term {}", group, term.term());
        listener.leaderChanged();
    }

    @Override
    public void follows(int group, long term, @Nullable MemberId leader) {
        LeaderTerm ended = served.of(group);
        synchronized (parts[group]) {
            Part part = parts[group];
            part.leader = leader == null ? null : nodes.apply(leader);
            if (ended != null) {
                part.uncommitted = ended; // writes go on until each slot is locked, so none may be read before that
            }
            if (follow(group) && ended != null) {
                ended.diverged();
            }
            if (ended != null && ended.isAllCommitted()) {
                part.uncommitted = null;
                follow(group);
            }
        }
        served.end(group);
        if (ended != null) {
            log.debug("This node does not serve group {} any more", group);
        }
        listener.leaderChanged();
    }

    /**
     * Makes this node a follower in all slots of a group. Returns whether a script has lost a slot that this node
     * served. The script may have changed it, and its changes are not in the log.
     */
    private boolean follow(int group) {
        Part part = parts[group];
        Phase phase = phase(part);
        boolean isCut = false;
        for (Slot slot : SlotGroups.slots(keyspace, group)) {
            slot.lock();
            try {
                boolean wasServed = slot.isServed();
                isCut |= slot.isHalfDone();
                SlotState state = states.of(slot);
                state.replicate(phase, phase == Phase.IN_SYNC ? part.leader : null);
                if (wasServed) {
                    slot.displace();
                    slotLeft.accept(slot);
                }
            } finally {
                slot.unlock();
            }
        }
        return isCut;
    }

    /**
     * Notices slow changes, and lets clients read a replica again once its last changes are committed. Must be
     * called several times a second.
     */
    void tick() {
        for (int group = 0; group < parts.length; group++) {
            Part part = parts[group];
            synchronized (part) {
                part.isBehind = part.lastTask == part.taskAtTick && !part.lastTask.isDone();
                part.taskAtTick = part.lastTask;
                LeaderTerm ended = parts[group].uncommitted;
                boolean isCommitted = ended != null && ended.isAllCommitted();
                if (isCommitted && parts[group].lastTask.isDone()) { // a change under way can have a slot's lock
                    parts[group].uncommitted = null;
                    follow(group);
                }
            }
        }
    }

    private static Phase phase(Part part) {
        if (!part.isLoaded || part.isReplaying || part.uncommitted != null) {
            return part.isMember ? Phase.MISSING : Phase.ABSENT;
        }
        return part.leader == null ? Phase.ORPHANED : Phase.IN_SYNC;
    }

    // ---- checkpoints ----

    @Override
    public CompletableFuture<Snapshot> fetch(int group, MemberId leader, Snapshot wanted) {
        return wanted.index() == 0 ? CompletableFuture.completedFuture(wanted) : transfers.fetch(group, leader, wanted);
    }

    @Override
    public void keep(int group, Snapshot checkpoint) {
        transfers.offer(group, checkpoint);
    }

    /** The groups whose state is loaded and almost current, a bit for each. */
    long loaded() {
        long loaded = 0;
        for (int group = 0; group < parts.length; group++) {
            synchronized (parts[group]) {
                loaded |= parts[group].isLoaded && !parts[group].isBehind ? 1L << group : 0;
            }
        }
        return loaded;
    }

    /** The memory that the keys of a group take. */
    long bytes(int group) {
        return SlotGroups.bytes(keyspace, group);
    }

    // ---- events ----

    @Override
    public void progressed() {
        progress.run();
    }

    @Override
    public void failed(Throwable cause) {
        for (int group = 0; group < parts.length; group++) {
            follows(group, 0, null);
        }
        listener.failed(cause);
    }
}
