package dev.rondo.server.bootstrap;

import dev.rondo.server.bootstrap.process.Housekeeping;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.RaftCluster;
import dev.rondo.server.cluster.status.Readiness;
import dev.rondo.server.cluster.status.SlotCoverage;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeyCounts;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Listener;
import dev.rondo.server.persistence.Storage;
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
    private final @Nullable GroupPorts groupPorts; // null unless the server is replicated
    private final Storage storage;
    private final BooleanSupplier isClosing;
    private volatile boolean isServing;

    Health(
            Databases databases,
            Listener listener,
            Housekeeping housekeeping,
            Watchdog watchdog,
            @Nullable ClusterService cluster,
            @Nullable RaftCluster raft,
            @Nullable GroupPorts groupPorts,
            Storage storage,
            BooleanSupplier isClosing) {
        this.databases = databases;
        this.listener = listener;
        this.housekeeping = housekeeping;
        this.watchdog = watchdog;
        this.cluster = cluster;
        this.raft = raft;
        this.groupPorts = groupPorts;
        this.storage = storage;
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
        String outage = outage(true);
        return outage != null || raft == null ? outage : raft.linkFault();
    }

    /**
     * Why a new client could not even read, as a sentence; null if it could. Unlike {@link #outage}, this does not ask
     * whether other nodes can depend on this one: a node that was replaced, or has a failing disk, needs traffic while
     * it has slots.
     */
    @Nullable String whyNotReady() {
        boolean servesNoSlot = databases.get(0).tally().slots(KeyCounts.Holding.SERVED) == 0;
        String outage = outage(servesNoSlot);
        if (outage != null) {
            return outage;
        }
        String ofRelay = whyNotRelaying();
        if (ofRelay != null) {
            return ofRelay;
        }
        if (storage.isLoading() || databases.isReplaying() || databases.isInFullSync()) {
            return "The node loads its keys.";
        }
        if (listener.isFull()) {
            return "The node has as many clients as maxclients allows.";
        }
        return cluster != null
                        && servesNoSlot
                        && SlotCoverage.of(cluster.table(), cluster.reachable()).isEmpty()
                ? "The node serves no slot, and knows no node that does."
                : null;
    }

    /** Relayed requests take the same links as Raft's entries. A sharded node only redirects its clients. */
    private @Nullable String whyNotRelaying() {
        if (groupPorts == null || raft == null) {
            return null;
        }
        String linkFault = raft.linkFault();
        return linkFault != null ? linkFault : groupPorts.outage();
    }

    private @Nullable String outage(boolean mustBeDependable) {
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
        if (mustBeDependable && ofDisk != null) {
            return ofDisk;
        }
        if (raft != null) {
            return raft.outage();
        }
        return cluster == null ? null : new Readiness(cluster, databases.get(0)).outage(mustBeDependable);
    }

    /** What the slots and replicas of a serving node still wait for, as a sentence; null if nothing. No probe asks. */
    @Nullable String pendingWork() {
        if (cluster == null) {
            return null;
        }
        return raft != null ? raft.pendingWork() : new Readiness(cluster, databases.get(0)).pendingWork();
    }
}
