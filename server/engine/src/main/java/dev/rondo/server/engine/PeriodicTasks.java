package dev.rondo.server.engine;

import static dev.rondo.server.engine.Housekeeping.TICK_MS;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.admin.NodeInfo;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.ClientEvictor;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.ExpiredKeys;
import dev.rondo.server.dispatch.MemoryStats;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.keyspace.Expirer;
import dev.rondo.server.keyspace.Reclaimer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The work that a node repeats at regular times. All of it runs on the thread of {@link Housekeeping}. */
final class PeriodicTasks {
    private static final int IDLE_CHECK_MS = 1000;

    /** Maximum duration of one round of background eviction. */
    private static final long EVICTION_NS = TimeUnit.MILLISECONDS.toNanos(25);
    /** The same for freeing and compacting slabs. */
    private static final long RECLAIM_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private final NodeRuntime runtime;
    private final Node node;
    private final Config config;
    private final Housekeeping housekeeping;
    private final HeapMeter heap;
    private final NodeInfo nodeInfo;
    private final LiveConfig liveConfig;
    private final AtomicBoolean activeExpiry;

    private final Clock clock;
    private final PauseGate pauseGate;
    private final Scripts scripts;

    PeriodicTasks(
            Node node,
            Config config,
            Housekeeping housekeeping,
            HeapMeter heap,
            NodeInfo nodeInfo,
            LiveConfig liveConfig,
            AtomicBoolean activeExpiry) {
        this.runtime = node.runtime();
        this.node = node;
        this.config = config;
        this.housekeeping = housekeeping;
        this.heap = heap;
        this.nodeInfo = nodeInfo;
        this.liveConfig = liveConfig;
        this.activeExpiry = activeExpiry;

        this.clock = node.clock();
        this.pauseGate = node.pauseGate();
        this.scripts = node.scripts();
    }

    /** Must be called once, when the node serves. The tasks end when the housekeeping is closed. */
    void start() {
        heap.start();
        Evictor evictor = node.newEvictor();
        ClientEvictor clientEvictor = new ClientEvictor(node, config);
        node.databases().memory().reservations().whenClientsMustGiveWay(clientEvictor::makeRoomFor);
        housekeeping.every(TICK_MS, () -> {
            pauseGate.tick(clock.nowMs());
            MemoryStats.measure(node);
            heap.tick();
            clientEvictor.run();
            evictor.makeRoom(EVICTION_NS);
            scripts.tick();
            node.storage().tick();
            node.databases().tracking().shrink(node.databases());
            nodeInfo.sample();
        });
        Reclaimer reclaimer = new Reclaimer(node.databases().memory(), runtime::nanoTime);
        housekeeping.every(TICK_MS, () -> reclaimer.run(RECLAIM_NS));
        Expirer expirer = newExpirer();
        housekeeping.every(this::expiryPeriodMs, () -> expire(expirer));
        housekeeping.every(IDLE_CHECK_MS, () -> liveConfig.checkClients(clock.nowMs()));
    }

    /** See {@link ClientService#catchUpWithClock}. */
    void catchUpWithClock() {
        pauseGate.tick(clock.nowMs());
        if (expiresActively()) {
            newExpirer().runToEnd();
        }
        Dispatcher.remindBlockedClients(node);
    }

    private Expirer newExpirer() {
        return new Expirer(node.databases(), () -> node.databases().expiryTimeMs(clock.nowMs()), new ExpiredKeys(node));
    }

    private boolean expiresActively() {
        return activeExpiry.get() && !config.get(Config.IMPORT_MODE);
    }

    private long expiryPeriodMs() {
        return 1000 / config.get(Config.HZ);
    }

    /** Active expiry runs hz times a second, and takes at most a quarter of the time. */
    private void expire(Expirer expirer) {
        if (expiresActively()) {
            long budgetNs = TimeUnit.MILLISECONDS.toNanos(expiryPeriodMs()) / 4;
            long beganNs = runtime.nanoTime();
            expirer.run(budgetNs);
            nodeInfo.expired(runtime.nanoTime() - beganNs, budgetNs);
        }
    }
}
