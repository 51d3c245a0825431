package dev.rondo.server.bootstrap;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.server.config.Config;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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

    private final Runnable stop;
    /** Stands for the newest request. Changed under the monitor of this. */
    private volatile @Nullable Object newest;

    private volatile boolean wantsRestart;
    private boolean isOverruled; // guarded by this

    Departure(NodeRuntime runtime, Runnable stop) {
        this.runtime = runtime;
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

    void restart(ClusterNode node, boolean isForced) {
        depart(node, () -> isForced || node.replicator().prepareRestart(), true);
    }

    void leave(ClusterNode node, boolean isForced) {
        depart(node, () -> retire(node, isForced), false);
    }

    private static boolean retire(ClusterNode node, boolean isForced) {

        long timeoutMs = isForced ? TimeUnit.SECONDS.toMillis(node.config.get(Config.LEAVE_TIMEOUT)) : Long.MAX_VALUE;
        boolean isFree = node.replicator().retire(timeoutMs);
        if (!isFree && isForced) {
            log.warn("The node is forced to leave while slots depend on it");
            node.skipHandover();
        }
        return isFree || isForced;
    }

    /** Runs a handover on a new thread. The node stops if it returns true, and otherwise takes its places back. */
    private synchronized void depart(ClusterNode node, BooleanSupplier handover, boolean restarts) {
        Object request = new Object();
        runtime.spawn(ThreadOptions.keepingJvm("leave"), () -> {
            if (end(node, request, handover.getAsBoolean(), restarts)) {
                stop.run();
            }
        });
        newest = request;
    }

    /** Returns whether the caller must stop the node. A newer request, or a stop, overrules the caller's request. */
    private synchronized boolean end(ClusterNode node, Object request, boolean mayStop, boolean restarts) {
        if (isOverruled || !request.equals(newest)) {
            return false;
        }
        if (mayStop) {
            wantsRestart = restarts;
            return true;
        }
        log.warn("The node stays in the cluster, because slots still depend on it");
        node.replicator().stay();
        newest = null;
        return false;
    }
}
