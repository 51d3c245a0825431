package dev.rondo.server.consensus.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.Waits;
import dev.rondo.server.consensus.checkpoint.CheckpointFolder;
import dev.rondo.server.consensus.checkpoint.CheckpointWriter;
import dev.rondo.server.consensus.peer.PeerSender;
import dev.rondo.server.keyspace.Prefetcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the keys of one group equal to its log. The raft thread calls the methods unless they say otherwise. All work
 * on keys runs in the background, one task of the group at a time.
 */
final class GroupStateMachine {
    /** A node is behind when one batch of records has taken this many ticks, which is about a second. */
    private static final int MAX_BUSY_TICKS = 10;

    /** For so many ticks, a leader that needs a repair looks for a node that needs none. */
    private static final int MAX_DECLINING_TICKS = 20;

    /** A successor must have said within this time that it is ready. */
    private static final long MAX_HEARTBEAT_AGE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Logger logger = LoggerFactory.getLogger(GroupStateMachine.class);

    private final int group;
    private final GroupParts parts;
    private final GroupReplica state;
    private final GroupLog log;
    private final ClientAccess access;
    private final LongAdder droppedRecords = new LongAdder();
    private final LongAdder loads = new LongAdder();

    /** Lets one task use the state at a time. Fair, so that a busy follower still gets to its checkpoint. */
    private final Semaphore turn = new Semaphore(1, true);

    /** The state has at least the entries up to this index. Guarded by {@link #turn}. */
    private long coveredIndex;

    private volatile boolean isBehind;
    private volatile boolean isLoading;

    // The fields below belong to the raft thread.
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> taskAtTick = lastTask;
    private CompletableFuture<?> lastRestore = lastTask;
    private CompletableFuture<?> lastUpdate = lastTask;
    private @Nullable MemberId leader;
    private int busyTicks;
    private @Nullable LeaderTerm unservedTerm; // in which this node leads, but needs a repair
    private int decliningTicks; // since it last needed none
    private boolean awaitsReload;

    GroupStateMachine(int group, GroupParts parts, GroupReplica state) {
        this.group = group;
        this.parts = parts;
        this.state = state;
        this.log = state.log();
        this.access = state.access();
    }

    GroupReplica state() {
        return state;
    }

    // ---- the state ----

    /** Keeps a state that is not older than the checkpoint. It then skips the records that it has. */
    CompletableFuture<?> restore(Snapshot checkpoint) {
        awaitsReload = false;
        lastRestore = change(parts.loader(), () -> {
            int dropped = log.dropTail();
            if (dropped > 0) {
                droppedRecords.add(dropped);
                logger.warn("This node rolls back its last {} writes, because no majority has confirmed them", dropped);
            }
            if (log.contents() != GroupLog.Contents.VALID || checkpoint.index() > coveredIndex) {
                load(checkpoint);
            }
        });
        return lastRestore;
    }

    private void load(Snapshot checkpoint) {
        Path file = parts.checkpoints().file(group, checkpoint);
        loads.increment();
        try {
            state.load(checkpoint.index() == 0 ? null : file, parts.clock().nowMs());
        } catch (IOException e) {
            throw new UncheckedIOException(CheckpointFolder.damaged(file, e));
        }
        coveredIndex = checkpoint.index();
    }

    CompletableFuture<?> apply(Iterable<ByteBuffer> records) {
        return inOrder(parts.replayer(), () -> {
            Iterator<ByteBuffer> rest = records.iterator();
            while (rest.hasNext()) {
                ByteBuffer record = rest.next();
                if (LogRecord.kindOf(record) == LogRecord.Kind.DIGESTS) { // they are no reason to kill a script
                    inTurn(() -> applyOne(record));
                } else {
                    aheadOfScripts(() -> applyAll(record, rest));
                }
            }
        });
    }

    private void applyAll(ByteBuffer first, Iterator<ByteBuffer> rest) {
        List<ByteBuffer> next = new ArrayList<>(List.of(first));
        do {
            while (next.size() < Prefetcher.MAX_KEYS && rest.hasNext()) {
                next.add(rest.next());
            }
            state.prefetch(next);
            next.forEach(this::applyOne);
            next.clear();
        } while (rest.hasNext());
    }

    /** Lets the watchdog see an effect that does not end. A long log is no stall, because each record is progress. */
    private void applyOne(ByteBuffer record) {
        parts.watchdog().beginWork();
        try {
            state.apply(record);
        } finally {
            parts.watchdog().endWork();
        }
    }

    void replayed() {
        log.replayed();
        updateAccess();
    }

    private void updateAccess() {
        if (access.isOutdated() && lastUpdate.isDone()) {
            lastUpdate = inOrder(parts.replayer(), access::update);
        }
    }

    void leave() {
        parts.transfers().leave(group);
        change(parts.loader(), () -> state.clear(false));
    }

    // ---- tasks ----

    private CompletableFuture<?> change(Executor executor, Runnable task) {
        return inOrder(executor, () -> aheadOfScripts(task));
    }

    private CompletableFuture<?> inOrder(Executor executor, Runnable task) {
        lastTask = lastTask.handle((done, failure) -> true).thenRunAsync(task, executor);
        return lastTask;
    }

    private void aheadOfScripts(Runnable task) {
        try {
            access.aheadOfScripts(() -> inTurn(task));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Runs a task that reads the state, on the calling thread. That must not be the raft thread. */
    void betweenScripts(Runnable task) {
        try {
            access.betweenScripts(() -> inTurn(task));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void inTurn(Runnable task) {
        try {
            parts.runtime().await(turn::tryAcquire, Waits.FOREVER);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        try {
            task.run();
        } finally {
            turn.release();
        }
    }

    private static CompletionException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CompletionException(e);
    }

    // ---- roles ----

    void leads(LeaderTerm term) {
        leader = null;
        parts.listener().leads();
        log.replayed();
        unservedTerm = term;
        if (!state.repair().isNeeded()) {
            serve(term);
        }
    }

    private void serve(LeaderTerm term) {
        if (log.lead(term)) {
            unservedTerm = null;
            parts.served().begin(group, term);
            access.lead();
            parts.listener().leaderChanged();
        }
    }

    void follows(@Nullable MemberId newLeader) {
        leader = newLeader;
        unservedTerm = null;
        access.follow(
                newLeader == null ? null : parts.peers().node(newLeader),
                () -> log.invalidate("a script has lost a slot that it had changed"));
        parts.served().end(group);
        log.follow();
        parts.listener().leaderChanged();
    }

    /** Brings a repair a step further. Must be called ten times a second. */
    @SuppressWarnings("ReferenceEquality")
    void tick(RaftNode node) {
        busyTicks = lastTask == taskAtTick && !lastTask.isDone() ? busyTicks + 1 : 0;
        isBehind = busyTicks >= MAX_BUSY_TICKS;
        taskAtTick = lastTask;
        KeysState now = log.state();
        isLoading = (now == KeysState.LOADING || now == KeysState.REPLAYING) && (leader != null || !lastTask.isDone());
        RepairReceiver repair = state.repair();
        repair.tick();
        if (log.contents() == GroupLog.Contents.INVALID) {
            if (!awaitsReload && lastRestore.isDone()) {
                awaitsReload = true;
                node.reload(group);
            }
        } else if (repair.isReceiving()) {
            if ((repair.isStalled() || unservedTerm != null) && lastTask.isDone() && !log.isReplaying()) {
                change(parts.replayer(), this::endRepair);
            }
        } else if (unservedTerm != null) {
            decline(node, unservedTerm);
        } else if (!repair.isNeeded()) {
            decliningTicks = 0;
        } else if (leader != null && repair.mayAsk() && !log.isReplaying()) {
            NodeId primary = parts.peers().node(leader);
            if (primary != null) {
                parts.sender().send(primary, PeerSender.Kind.REPAIR, repair.request(group));
            }
        }
        updateAccess();
    }

    private void endRepair() {
        if (!Guard.run(logger, "The writes that have waited for a repair can't be applied", state.repair()::end)) {
            log.invalidate("it lacks some writes");
        }
    }

    /**
     * Lets a node lead that can repair this one. If there is none, the checkpoint brings dirty keys back. Nothing
     * brings the values of quarantined keys back, so this node then serves without them.
     */
    private void decline(RaftNode node, LeaderTerm term) {
        if (decliningTicks++ < MAX_DECLINING_TICKS) {
            List<MemberId> ready = parts.peers().loaded(group, MAX_HEARTBEAT_AGE_NS);
            node.<@Nullable MemberId>execute(group, raft -> raft.caughtUpVoter(ready))
                    .thenAccept(successor -> {
                        if (successor != null) {
                            node.transfer(group, successor);
                        }
                    });
        } else if (log.isClean()) {
            serve(term);
        } else {
            log.invalidate("no other node can become the primary and help it roll back");
        }
    }

    // ---- for any thread ----

    /** See {@link CheckpointWriter.Content}. */
    boolean write(Checkpoint checkpoint, Path file) throws IOException {
        AtomicReference<GroupReplica.@Nullable Cut> taken = new AtomicReference<>();
        betweenScripts(() -> {
            taken.set(state.cut());
            coveredIndex = Math.max(coveredIndex, checkpoint.snapshot().index());
        });
        GroupReplica.Cut cut = taken.get();
        if (cut != null) {
            cut.write(file);
        }
        return cut != null;
    }

    /** Whether this node could serve without delay. */
    boolean isReady() {
        KeysState now = log.state();
        return (now == KeysState.REPLICA || now == KeysState.PRIMARY)
                && !state.repair().isNeeded()
                && !isBehind;
    }

    /** Whether this node was loading the keys at the last tick. A replay that only waits for a leader is no work. */
    boolean isLoading() {
        return isLoading;
    }

    /** The number of records that this node has made as the primary, and rolled back. */
    long droppedRecords() {
        return droppedRecords.sum();
    }

    /** How often this node has replaced the keys by a checkpoint, including at its start. */
    long loads() {
        return loads.sum();
    }
}
