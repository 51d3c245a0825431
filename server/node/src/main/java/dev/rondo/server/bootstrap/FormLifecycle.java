package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.config.StartException;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Listener;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The steps of the start and the stop, and the reasons not to serve, that depend on the form of a node. */
interface FormLifecycle {

    // ---- the start, in this order ----

    /** Runs when the users are loaded, before the directives take effect. */
    default void prepare(ConfiguredUsers users) throws StartException {}

    /** Loads what is on disk, joins the other nodes, and binds the ports for clients. */
    void start(Listener listener) throws StartException, IOException, InterruptedException;

    /** Runs when the node serves clients. */
    default void markStarted() {}

    /** Begins the regular tasks of the form. */
    default void startTasks() {}

    /** Adds the threads of the form to the watchdog, and returns the listener for its verdicts. */
    default Consumer<Watchdog.Verdict> watchThreads() {
        return verdict -> {};
    }

    /** Names the node in its log. */
    String describe();

    // ---- health; any thread may ask ----

    /** What the node does while it starts, as a sentence. */
    String startingSentence();

    /**
     * Why a node that has started does not serve, as a sentence; null if it does.
     *
     * @param mustBeDependable whether {@link Replicator#whyUndependable} counts too
     */
    default @Nullable String outage(boolean mustBeDependable) {
        return null;
    }

    /** See {@link Replicator#linkFault}. */
    default @Nullable String linkFault() {
        return null;
    }

    /** Whether no node that this one reaches serves a slot. */
    default boolean knowsNoServer() {
        return false;
    }

    /** See {@link Replicator#pendingWork}. */
    default @Nullable String pendingWork() {
        return null;
    }

    // ---- the stop, in this order ----

    /** Ends the waits of a handover, also those that have not begun. Any thread, at any time. */
    default void skipHandover() {}

    /**
     * The steps that let other nodes take over, while clients are still served.
     *
     * @param isOrderly false if the node stops because of a failure
     */
    default List<Runnable> handoverSteps(Listener listener, boolean isOrderly) {
        return List.of();
    }

    /** Called when a signal asks for a last snapshot. A node with peers has none. */
    default void saveAtEnd() {}

    /** Runs when no client gets an answer any more. */
    default void stopSharing() {}

    /**
     * The steps that end the links to other nodes. A step that has failed can be repeated.
     *
     * @param drainTimeoutMs how long to wait until the replicas have the last writes
     * @param isCrash whether the other nodes are not told
     */
    default List<Runnable> leaveSteps(long drainTimeoutMs, boolean isCrash) {
        return List.of();
    }
}
