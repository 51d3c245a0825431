package dev.rondo.server.cluster;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.server.config.StartException;
import dev.rondo.server.metrics.Watchdog;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of one of the two ways to replicate: streams that follow the coordinator's slot tables, or Raft
 * groups. A start calls {@link #load}, {@link #join}, {@link #start} and {@link #markStarted} in this order.
 * Thread-safe.
 */
public interface Replicator extends AutoCloseable {

    /** Loads what the node has on disk. This runs commands, so the node must be complete and configured. */
    void load() throws StartException;

    /**
     * Joins the cluster, or founds one. Returns when this node is a member, however long this takes.
     *
     * @param seam wraps the listener for the membership's events; only tests use it
     * @throws IOException with one sentence for the user if this node can't join
     */
    void join(BusConfig config, UnaryOperator<ClusterListener> seam) throws IOException, InterruptedException;

    /** Returns when the node knows who serves each slot, or when this seems to take long. */
    default void start() throws InterruptedException {}

    /** Must be called when the node serves clients. Before that, it gets no slots of other nodes. */
    void markStarted();

    /** Adds the threads that the replicas depend on to the watchdog. */
    void watchBy(Watchdog watchdog);

    /** Why this node does not serve all commands, as a sentence; null if it does. */
    @Nullable String outage();

    /** Why others can't depend on this node, although it may still serve some slots; null if they can. */
    default @Nullable String whyUndependable() {
        return null;
    }

    /** Why this node may not lead, as a sentence; null if its links are not known to be faulty. */
    default @Nullable String linkFault() {
        return null;
    }

    /** What the slots and replicas still wait for, as a sentence; null if they are at rest. */
    @Nullable String pendingWork();

    /** Moves what must not be away during a restart, and returns whether that has succeeded. */
    default boolean prepareRestart() {
        return true;
    }

    /**
     * Has other nodes take the places of this one for good. Meanwhile, clients are still served.
     *
     * @return false if slots still depend on this node after the timeout, or when nothing moves any more
     */
    boolean retire(long timeoutMs);

    /** Undoes {@link #prepareRestart} and {@link #retire}. */
    void stay();

    /**
     * Lets other nodes serve the slots of this one, which is about to stop. Meanwhile, clients are still served.
     *
     * @param timeoutMs the time for moving data; with 0, only what needs no data is handed over
     * @return what is left of this time for redirecting clients
     */
    long handOver(long timeoutMs);

    /** Waits until writes that were answered early are committed, but at most {@code timeoutMs}. */
    default void drain(long timeoutMs) {}

    @Override
    void close();
}
