package dev.rondo.server.cluster.raft.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.runtime.Guard;
import dev.rondo.server.cluster.raft.GroupParts;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.metrics.Watchdog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all databases equal to the log of the one Raft group. The raft thread takes no lock of a slot here. All work on
 * keys runs in the background, and changes them only while no script runs.
 */
final class GroupStateMachine implements StateMachine {
    static final int GROUP = 0;

    /** A node is behind when one batch of records has taken this many ticks, which is about a second. */
    private static final int MAX_BUSY_TICKS = 10;

    /** For so many ticks, a leader that needs a repair looks for a node that needs none. */
    private static final int MAX_DECLINING_TICKS = 20;

    /** A successor must have said within this time that it is ready. */
    private static final long MAX_HEARTBEAT_AGE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Logger logger = LoggerFactory.getLogger(GroupStateMachine.class);

    private final GroupParts parts;
    private final GroupState state;
    private final GroupLog log;
    private final Scripts scripts;
    private final Watchdog watchdog;
    private final Runnable progress;
    private final LongAdder droppedRecords = new LongAdder();
    private final LongAdder loads = new LongAdder();
    /** The state has at least the entries up to this index. Used only between scripts. */
    private long coveredIndex;

    private volatile boolean isBehind;

    // The fields below belong to the raft thread.
    private CompletableFuture<?> lastTask = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> taskAtTick = lastTask;
    private CompletableFuture<?> lastRestore = lastTask;
    private @Nullable MemberId leader;
    private int busyTicks;
    private @Nullable LeaderTerm unservedTerm; // in which this node leads, but needs a repair
    private int decliningTicks; // since it last needed none
    private boolean awaitsReload;

    /** @param progress wakes the replies that wait */
    GroupStateMachine(
            GroupParts parts, GroupState state, Scripts scripts, Watchdog watchdog, Runnable progress) {
        this.parts = parts;
        this.state = state;
        this.log = state.log();
        this.scripts = scripts;
        this.watchdog = watchdog;
        this.progress = progress;
    }

    // ---- the state ----

    /** Keeps a state that is not older than the checkpoint. It then skips the records that it has. */
    @Override
    public CompletableFuture<?> restore(int group, Snapshot checkpoint) {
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
        Path file = parts.checkpoints().file(GROUP, checkpoint);
        loads.increment();
        parts.databases().replaying(true);
        try {
            state.load(checkpoint.index() == 0 ? null : file, parts.clock().nowMs());
        } catch (IOException e) {
            throw new UncheckedIOException(CheckpointFolder.damaged(file, e));
        }
        coveredIndex = checkpoint.index();
    }

    @Override
    public CompletableFuture<?> apply(int group, Iterable<byte[]> records) {
        return inOrder(parts.replayer(), () -> {
            Iterator<byte[]> rest = records.iterator();
            while (rest.hasNext()) {
                byte[] record = rest.next();
                if (record[0] == LogRecord.DIGESTS) { // they change no key, so they are no reason to kill a script
                    applyOne(record);
                } else {
                    aheadOfScripts(() -> {
                        applyOne(record);
                        rest.forEachRemaining(this::applyOne);
                    });
                }
            }
        });
    }

    private void applyOne(byte[] record) {
        watchdog.beginWork();
        try {
            state.apply(record);
        } finally {
            watchdog.endWork();
        }
    }

    @Override
    public void replayed(int group) {
        parts.databases().replaying(false);
    }

    @Override
    public void leave(int group) {
        parts.transfers().leave(group);
        change(parts.loader(), state::clear);
    }

    private CompletableFuture<?> change(Executor executor, Runnable task) {
        return inOrder(executor, () -> aheadOfScripts(task));
    }

    private CompletableFuture<?> inOrder(Executor executor, Runnable task) {
        lastTask = lastTask.handle((done, failure) -> true).thenRunAsync(task, executor);
        return lastTask;
    }

    private void aheadOfScripts(Runnable task) {
        try {
            scripts.aheadOfScripts(task);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void betweenScripts(Runnable task) {
        try {
            scripts.betweenScripts(task);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static CompletionException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CompletionException(e);
    }

    // ---- roles ----

    @Override
    public void leads(int group, LeaderTerm term) {
        leader = null;
        parts.clock().leads();
        replayed(group);
        unservedTerm = term;
        if (!state.repair().isNeeded()) {
            serve(term);
        }
    }

    private void serve(LeaderTerm term) {
        if (log.lead(term)) {
            unservedTerm = null;
            parts.served().begin(GROUP, term);
            parts.listener().leaderChanged();
        }
    }

    @Override
    public void follows(int group, long term, @Nullable MemberId newLeader) {
        leader = newLeader;
        unservedTerm = null;
        parts.served().end(group);
        log.follow();
        parts.listener().leaderChanged();
    }

    /** Brings a repair a step further. Must be called several times a second, on the raft thread. */
    void tick(RaftNode node) {
        busyTicks = lastTask == taskAtTick && !lastTask.isDone() ? busyTicks + 1 : 0;
        isBehind = busyTicks >= MAX_BUSY_TICKS;
        taskAtTick = lastTask;
        log.trimTail();
        RepairReceiver repair = state.repair();
        repair.tick();
        if (log.contents() == GroupLog.Contents.INVALID) {
            if (!awaitsReload && lastRestore.isDone()) {
                awaitsReload = true;
                node.reload(GROUP);
            }
        } else if (repair.isReceiving()) {
            if ((repair.isStalled() || unservedTerm != null)
                    && lastTask.isDone()
                    && !parts.databases().isReplaying()) {
                change(parts.replayer(), this::endRepair);
            }
        } else if (unservedTerm != null) {
            decline(node, unservedTerm);
        } else if (!repair.isNeeded()) {
            decliningTicks = 0;
        } else if (leader != null && repair.mayAsk() && !parts.databases().isReplaying()) {
            NodeId primary = parts.peers().node(leader);
            if (primary != null) {
                parts.sender().send(primary, PeerSender.Kind.REPAIR, repair.request());
            }
        }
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
            List<MemberId> ready = parts.peers().loaded(GROUP, MAX_HEARTBEAT_AGE_NS);
            node.<@Nullable MemberId>execute(GROUP, raft -> raft.caughtUpVoter(ready))
                    .thenAccept(successor -> {
                        if (successor != null) {
                            node.transfer(GROUP, successor);
                        }
                    });
        } else if (log.isClean()) {
            serve(term);
        } else {
            log.invalidate("no other node can become the primary and help it roll back");
        }
    }

    // ---- checkpoints ----

    /** See {@code CheckpointWriter.Content}. */
    boolean write(Checkpoint checkpoint, Path file) throws IOException {
        AtomicReference<GroupState.@Nullable Cut> taken = new AtomicReference<>();
        betweenScripts(() -> {
            taken.set(state.cut());
            coveredIndex = Math.max(coveredIndex, checkpoint.snapshot().index());
        });
        GroupState.Cut cut = taken.get();
        if (cut != null) {
            cut.write(file);
        }
        return cut != null;
    }

    @Override
    public CompletableFuture<Snapshot> fetch(int group, MemberId owner, Snapshot wanted) {
        return parts.transfers().fetch(group, owner, wanted);
    }

    @Override
    public void keep(int group, Snapshot checkpoint) {
        parts.transfers().offer(group, checkpoint);
    }

    // ---- events and stats ----

    @Override
    public void progressed() {
        progress.run();
    }

    @Override
    public void failed(Throwable cause) {
        follows(GROUP, 0, null);
        parts.listener().failed(cause);
    }

    /** Whether this node could serve without delay. */
    boolean isReady() {
        return log.isClean()
                && !state.repair().isNeeded()
                && !isBehind
                && !parts.databases().isReplaying();
    }

    /** The number of records that this node has made as the primary, and rolled back. */
    long droppedRecords() {
        return droppedRecords.sum();
    }

    /** How often this node has replaced all its keys by a checkpoint, including at its start. */
    long loads() {
        return loads.sum();
    }
}
