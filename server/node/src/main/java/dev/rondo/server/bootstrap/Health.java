package dev.rondo.server.bootstrap;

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

    private final CoreParts core;
    private final Databases databases;
    private final Watchdog watchdog;
    private final FormLifecycle form;
    private final ClientPorts ports;
    private final Listener listener;
    private final BooleanSupplier isClosing;
    private volatile boolean isServing;

    Health(NodeForm form, ClientPorts ports, Listener listener, BooleanSupplier isClosing) {
        this.core = form.core();
        this.databases = core.databases;
        this.watchdog = core.engine.watchdog();
        this.form = form;
        this.ports = ports;
        this.listener = listener;
        this.isClosing = isClosing;
    }

    /** Starts the watchdog, and reports the node as serving. Must be called once, at the end of the start. */
    void startWatching() {
        watchThreads();
        isServing = true;
    }

    private void watchThreads() {
        List<? extends Executor> loops = listener.executors();
        for (int i = 0; i < loops.size(); i++) {
            watchdog.watch(EVENT_LOOP + i, loops.get(i));
        }
        watchdog.watchBackground(
                "housekeeping", task -> core.engine.housekeeping().after(0, task));
        watchdog.start(form.watchThreads());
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
        return outage != null ? outage : form.linkFault();
    }

    /**
     * Why a new client could not even read, as a sentence; null if it could. Unlike {@link #outage}, this does not ask
     * whether other nodes can depend on this one: a node that was replaced, or has a failing disk, needs traffic while
     * it has slots.
     */
    @Nullable String whyNotReady() {
        boolean servesNoSlot = databases.get(0).keyCounts().slots(KeyCounts.Holding.SERVED) == 0;
        String outage = outage(servesNoSlot);
        if (outage != null) {
            return outage;
        }
        String ofRelay = ports.outage();
        if (ofRelay != null) {
            return ofRelay;
        }
        if (core.storage.isLoading() || databases.isReplaying() || databases.isInFullSync()) {
            return "The node loads its keys.";
        }
        if (listener.isFull()) {
            return "The node has as many clients as maxclients allows.";
        }
        return servesNoSlot && form.knowsNoServer() ? "The node serves no slot, and knows no node that does." : null;
    }

    private @Nullable String outage(boolean mustBeDependable) {
        if (isClosing()) {
            return "The node is stopping.";
        }
        if (!isServing) {
            return form.startingSentence();
        }
        List<String> stuck = watchdog.stuck();
        if (!stuck.isEmpty()) {
            return "The node is stuck. These threads make no progress: " + String.join(", ", stuck) + ".";
        }
        return form.outage(mustBeDependable);
    }

    @Nullable String pendingWork() {
        return form.pendingWork();
    }
}
