package dev.rondo.server.bootstrap;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.server.cluster.shard.GracefulLeave;
import dev.rondo.server.cluster.raft.RaftCluster;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handover before a restart or leave that an operator has asked for. Unlike a stop, it is taken back if the other
 * nodes can't take all slots. Thread-safe.
 */
final class Departure {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private final NodeRuntime runtime;
    private final @Nullable RaftCluster raft; // null in the other commit modes
    private final @Nullable GracefulLeave gracefulLeave; // null without a cluster
    private final LongSupplier leaveTimeoutMs;
    private final Runnable stop;
    /** Stands for the newest request. Changed under the monitor of this. */
    private volatile @Nullable Object newest;

    private volatile boolean wantsRestart;
    private boolean isOverruled; // guarded by this

    Departure(
            NodeRuntime runtime,
            @Nullable RaftCluster raft,
            @Nullable GracefulLeave gracefulLeave,
            LongSupplier leaveTimeoutMs,
            Runnable stop) {
        this.runtime = runtime;
        this.raft = raft;
        this.gracefulLeave = gracefulLeave;
        this.leaveTimeoutMs = leaveTimeoutMs;
        this.stop = stop;
    }

    boolean hasBegun() {
        return newest != null;
    }

    boolean wantsRestart() {
        return wantsRestart;
    }

    /** Called when the node stops in any case. From then on, no handover is taken back. */
    synchronized void overrule() {
        isOverruled = true;
    }

    void restart(boolean isForced) {
        depart(() -> isForced || raft != null || requireNonNull(gracefulLeave).handOverAll(), true);
    }

    void leave(boolean isForced) {
        depart(() -> retire(isForced), false);
    }

    private boolean retire(boolean isForced) {
        GracefulLeave handover = requireNonNull(gracefulLeave);
        long timeoutMs = isForced ? leaveTimeoutMs.getAsLong() : Long.MAX_VALUE;
        boolean isFree = raft != null ? raft.retire(timeoutMs) : handover.leave(timeoutMs);
        if (!isFree && isForced) {
            log.warn("The node is forced to leave while slots depend on it");
            handover.hurry();
        }
        return isFree || isForced;
    }

    /** Runs a handover on a new thread. The node stops if it returns true, and otherwise takes its places back. */
    private synchronized void depart(BooleanSupplier handover, boolean restarts) {
        Object request = new Object();
        runtime.spawn(ThreadOptions.keepingJvm("leave"), () -> {
            if (end(request, handover.getAsBoolean(), restarts)) {
                stop.run();
            }
        });
        newest = request;
    }

    /** Returns whether the caller must stop the node. A newer request, or a stop, overrules the caller's request. */
    private synchronized boolean end(Object request, boolean mayStop, boolean restarts) {
        if (isOverruled || !request.equals(newest)) {
            return false;
        }
        if (mayStop) {
            wantsRestart = restarts;
            return true;
        }
        log.warn("The node stays in the cluster, because slots still depend on it");
        if (raft != null) {
            raft.stay();
        } else {
            requireNonNull(gracefulLeave).stay();
        }
        newest = null;
        return false;
    }
}
