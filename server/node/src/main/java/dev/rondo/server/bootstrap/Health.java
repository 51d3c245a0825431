package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.process.Housekeeping;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.RaftCluster;
import dev.rondo.server.cluster.status.Readiness;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Listener;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Tells whether a node is fit to serve clients. Any thread may ask. */
final class Health {
    /** Begins the names of event loops. */
    private static final String EVENT_LOOP = "event loop ";

    private final Databases databases;
    private final Listener listener;
    private final Housekeeping housekeeping;
    private final Watchdog watchdog;
    private final @Nullable ClusterService cluster;
    private final @Nullable RaftCluster raft; // null in the other commit modes
    private final BooleanSupplier isClosing;
    private volatile boolean isServing;

    Health(
            Databases databases,
            Listener listener,
            Housekeeping housekeeping,
            Watchdog watchdog,
            @Nullable ClusterService cluster,
            @Nullable RaftCluster raft,
            BooleanSupplier isClosing) {
        this.databases = databases;
        this.listener = listener;
        this.housekeeping = housekeeping;
        this.watchdog = watchdog;
        this.cluster = cluster;
        this.raft = raft;
        this.isClosing = isClosing;
    }

    /** Starts the watchdog, and reports the node as serving. Must be called once, at the end of the start. */
    void startWatching() {
        watchThreads();
        isServing = true;
    }

    private void watchThreads() {
        List<Executor> loops = listener.executors();
        for (int i = 0; i < loops.size(); i++) {
            watchdog.watch(EVENT_LOOP + i, loops.get(i));
        }
        watchdog.watchBackground("housekeeping", task -> housekeeping.after(0, task));
        if (raft != null) {
            raft.watchBy(watchdog);
        }
        watchdog.start(cluster == null ? verdict -> {} : cluster.watchThreads());
    }

    /** The names of the event loops that are stuck. */
    List<String> stalledLoops() {
        return watchdog.stalled().stream()
                .filter(name -> name.startsWith(EVENT_LOOP))
                .toList();
    }

    /** Whether the node was told to stop. */
    boolean isClosing() {
        return isClosing.getAsBoolean();
    }

    /** Whether the node serves clients and was not told to stop. */
    boolean isRunning() {
        return isServing && !isClosing();
    }

    /** Why the node does not serve, as a sentence; null if it does. */
    @Nullable String outage() {
        return outage(true);
    }

    /** Like {@link #outage}, but a node with a failing disk needs traffic while clients read its slots. */
    @Nullable String whyNotReady() {
        return outage(databases.get(0).tally().slots(KeyCounts.Holding.SERVED) == 0);
    }

    private @Nullable String outage(boolean countsDisk) {
        if (isClosing()) {
            return "The node is stopping.";
        }
        if (!isServing) {
            return "The node is starting: it loads its data" + (cluster == null ? "." : " or joins its cluster.");
        }
        List<String> stuck = watchdog.stuck();
        if (!stuck.isEmpty()) {
            return "The node is stuck. These threads make no progress: " + String.join(", ", stuck) + ".";
        }
        String ofDisk = cluster == null ? null : cluster.diskWatch().outage();
        if (countsDisk && ofDisk != null) {
            return ofDisk;
        }
        if (raft != null) {
            return raft.outage();
        }
        return cluster == null ? null : new Readiness(cluster, databases.get(0)).outage();
    }

    /** What the slots and replicas of a serving node still wait for, as a sentence; null if nothing. No probe asks. */
    @Nullable String pendingWork() {
        if (cluster == null) {
            return null;
        }
        return raft != null ? raft.pendingWork() : new Readiness(cluster, databases.get(0)).pendingWork();
    }
}
