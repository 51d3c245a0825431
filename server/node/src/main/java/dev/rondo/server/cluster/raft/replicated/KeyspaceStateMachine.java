package dev.rondo.server.cluster.raft.replicated;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.RaftGroup;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.node.Checkpoint;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.RaftNode;
import dev.rondo.raft.node.StateMachine;
import dev.rondo.server.cluster.raft.GroupParts;
import dev.rondo.server.cluster.raft.checkpoint.CheckpointFolder;
import dev.rondo.server.cluster.raft.peer.PeerSender;
import dev.rondo.server.dispatch.ScriptLanes;
import dev.rondo.server.jvm.Guard;
import dev.rondo.server.metrics.Watchdog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps all databases equal to the log of the one Raft group. The raft thread takes no lock of a slot here. All work on
 * keys runs in the background, while no script runs.
 */
final class KeyspaceStateMachine implements StateMachine {
    static final int GROUP = 0;

    /** A node is behind when one batch of records has taken this many ticks, which is about a second. */
    private static final int MAX_BUSY_TICKS = 10;

    private static final Logger logger = LoggerFactory.getLogger(KeyspaceStateMachine.class);

    private final GroupParts parts;
    private final ReplicatedState state;
    private final KeyspaceLog log;
    private final ScriptLanes scripts;
    private final Watchdog watchdog;
    private final Runnable progress;
    private final AtomicBoolean isAnswering = new AtomicBoolean();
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
    private boolean leadsWithDirtyKeys;
    private boolean hasDeclined; // since the keys were last clean
    private boolean awaitsReload;

    /** @param progress wakes the replies that wait */
    KeyspaceStateMachine(
            GroupParts parts, ReplicatedState state, ScriptLanes scripts, Watchdog watchdog, Runnable progress) {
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
            if (log.contents() != KeyspaceLog.Contents.VALID || checkpoint.index() > coveredIndex) {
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
        return change(parts.replayer(), () -> {
            for (byte[] record : records) {
                watchdog.beginWork();
                try {
                    state.apply(record);
                } finally {
                    watchdog.endWork();
                }
            }
        });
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
        lastTask = lastTask.handle((done, failure) -> true)
                .thenRunAsync(
                        () -> {
                            try {
                                scripts.aheadOfScripts(task);
                            } catch (InterruptedException e) {
                                throw interrupted(e);
                            }
                        },
                        executor);
        return lastTask;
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
        leadsWithDirtyKeys = !log.lead(term);
        if (!leadsWithDirtyKeys) {
            parts.served().begin(group, term);
            parts.listener().leaderChanged();
        }
    }

    @Override
    public void follows(int group, long term, @Nullable MemberId newLeader) {
        leader = newLeader;
        leadsWithDirtyKeys = false;
        parts.served().end(group);
        log.follow();
        parts.listener().leaderChanged();
    }

    /** Brings keys that are not clean a step further. Must be called several times a second, on the raft thread. */
    void tick(RaftNode node) {
        busyTicks = lastTask == taskAtTick && !lastTask.isDone() ? busyTicks + 1 : 0;
        isBehind = busyTicks >= MAX_BUSY_TICKS;
        taskAtTick = lastTask;
        if (log.isClean()) {
            hasDeclined = false;
            log.trimTail();
        } else if (log.contents() == KeyspaceLog.Contents.INVALID) {
            if (!awaitsReload && lastRestore.isDone()) {
                awaitsReload = true;
                node.reload(GROUP);
            }
        } else if (leadsWithDirtyKeys) {
            decline(node);
        } else if (leader != null && !log.dirtyKeys().isEmpty()) {
            NodeId primary = parts.peers().node(leader);
            if (primary != null) {
                parts.sender()
                        .send(
                                primary,
                                PeerSender.Kind.ROLLBACK,
                                state.rollback().request());
            }
        }
    }

    /** Lets another node lead, so that this one can fetch its dirty keys. It tries once, since all may have some. */
    private void decline(RaftNode node) {
        if (hasDeclined) {
            log.invalidate("no other node can become the primary and help it roll back");
            return;
        }
        hasDeclined = true;
        node.<@Nullable MemberId>execute(GROUP, RaftGroup::readySuccessor).thenAccept(successor -> {
            if (successor != null) {
                node.transfer(GROUP, successor);
            }
        });
    }

    /** Takes the request of a node that rolls back, on any thread. That node repeats a request that is dropped. */
    void rollbackRequested(byte[] request) {
        if (log.term() != null && !isAnswering.getAndSet(true)) {
            parts.replayer().execute(() -> {
                Guard.run(
                        logger,
                        "The keys for a rollback can't be sent",
                        () -> betweenScripts(() -> state.rollback().answer(request)));
                isAnswering.set(false);
            });
        }
    }

    // ---- checkpoints ----

    /** See {@code CheckpointWriter.Content}. */
    boolean write(Checkpoint checkpoint, Path file) throws IOException {
        AtomicReference<ReplicatedState.@Nullable Cut> taken = new AtomicReference<>();
        betweenScripts(() -> {
            taken.set(state.cut());
            coveredIndex = Math.max(coveredIndex, checkpoint.snapshot().index());
        });
        ReplicatedState.Cut cut = taken.get();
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
        return log.isClean() && !isBehind && !parts.databases().isReplaying();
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
