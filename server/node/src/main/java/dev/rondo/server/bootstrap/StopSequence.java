package dev.rondo.server.bootstrap;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ThreadOptions;
import dev.rondo.runtime.Waits;
import dev.rondo.server.backup.node.BackupSchedule;
import dev.rondo.server.bootstrap.process.DataDirectory;
import dev.rondo.server.bootstrap.process.HeapWatch;
import dev.rondo.server.client.SlowReplyExecutor;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.SignalOptions;
import dev.rondo.server.console.Console;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.engine.HeapMeter;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.net.Listener;
import dev.rondo.server.persistence.Storage;
import dev.rondo.server.psync.ReplicaOf;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the parts of a node in order. Any thread may ask for the stop at any time, also during the start. The parts are
 * stopped only once.
 */
final class StopSequence {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private static final long DRAIN_TIMEOUT_MS = 5_000;
    private static final long REFUSED_STOP_TIMEOUT_S = 30;

    /**
     * If a step lacks memory so often, those who wait for the stop go on. They may be able to free some. This is no
     * time, because a single collection of a large heap takes seconds.
     */
    private static final int MAX_TRIES_WITHOUT_MEMORY = 4;

    private static final String STEP_FAILED = "A part of the node did not end in order";

    private final NodeRuntime runtime;
    private final Config config;
    private final DataDirectory directory;
    private final Scripts scripts;
    private final Storage storage;
    private final Listener listener;
    private final @Nullable Console console; // null without a port for it
    private final @Nullable Monitoring monitoring; // null without a port for it
    private final FormLifecycle form;
    private final Housekeeping housekeeping;
    private final SlowReplyExecutor slowReplies;
    private final BackupSchedule backups;
    private final ReplicaOf replicaOf;
    private final HeapMeter heap;
    private final HeapWatch heapWatch;
    private final Watchdog watchdog;
    private final Departure departure;
    private final SnapshotBeforeStop lastSnapshot;
    // Both are made in advance, while there is memory.
    private final Runnable outOfHeapNotice;
    private final Runnable[] outOfHeapSteps;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile boolean closing;
    private volatile Runnable afterwards = () -> {};
    private volatile Supplier<@Nullable String> restartRefusal = () -> "It runs inside another program.";
    private volatile int exitCode;
    private volatile @Nullable String stopReason; // null unless the node has stopped by itself

    StopSequence(
            NodeForm form, Ports ports, SlowReplyExecutor slowReplies, BackupSchedule backups, ReplicaOf replicaOf) {
        CoreParts core = form.core();
        this.runtime = core.runtime;
        this.config = core.config;
        this.directory = core.setup.directory();
        this.scripts = core.engine.scripts();
        this.storage = core.storage;
        this.listener = ports.listener();
        this.console = ports.console();
        this.monitoring = ports.monitoring();
        this.form = form;
        this.housekeeping = core.engine.housekeeping();
        this.slowReplies = slowReplies;
        this.backups = backups;
        this.replicaOf = replicaOf;
        this.heap = core.engine.heap();
        this.heapWatch = new HeapWatch(runtime, core.databases.memory(), this::stopOutOfHeap);
        this.watchdog = core.engine.watchdog();
        this.departure = new Departure(runtime, this::close);
        this.lastSnapshot = new SnapshotBeforeStop(core);
        this.outOfHeapNotice = () -> log.error(HeapWatch.SENTENCE);
        this.outOfHeapSteps = steps(0, /* isCrash= */ true).toArray(Runnable[]::new);
    }

    /** Whether the stop has begun. */
    boolean isClosing() {
        return closing || heapWatch.isEnding();
    }

    /** Returns true for the first caller. An AtomicBoolean would need memory for its first use. */
    private synchronized boolean beginClosing() {
        boolean isFirst = !closing;
        closing = true;
        return isFirst;
    }

    /** Why the node has stopped by itself, as a sentence; null if it has not. */
    @Nullable String reason() {
        return stopReason;
    }

    /** Sets an action that runs when the node has stopped and released its data folder. */
    void whenStopped(Runnable action) {
        afterwards = action;
    }

    /** Like {@link #stop}, for a node that can't go on. Its exit code reports a failure. */
    void stopRefused(String sentence) {
        stopReason = sentence;
        exitCode = 1;
        stop();
    }

    /** Stops the node when it runs out of heap. The caller starts it. */
    HeapWatch heapWatch() {
        return heapWatch;
    }

    /**
     * Stops the node without a handover, which would need memory. The JVM goes on. A step that lacks memory is repeated
     * until it has some. Otherwise the node would keep its ports and threads for ever.
     */
    private void stopOutOfHeap() {
        stopReason = HeapWatch.SENTENCE;
        exitCode = 1;
        boolean isFirst = beginClosing();
        endWithMemory(outOfHeapNotice);
        if (isFirst) {
            for (Runnable step : outOfHeapSteps) {
                endWithMemory(step);
            }
            stopped.countDown();
        }
    }

    private void endWithMemory(Runnable step) {
        try {
            for (int tries = 1; !heapWatch.tryToRun(step); tries++) {
                if (tries == MAX_TRIES_WITHOUT_MEMORY) {
                    stopped.countDown();
                }
            }
        } catch (RuntimeException | Error e) {
            Guard.tell(log, STEP_FAILED, e);
        }
    }

    /** Stops the node on a new thread, because the stop may wait for the thread of the caller. */
    void stop() {
        runtime.spawn(ThreadOptions.keepingJvm("stop"), this::close);
    }

    /** Whether the stop, or the handover before a restart or leave, has begun. */
    boolean isStopping() {
        return departure.hasBegun() || isClosing();
    }

    /** See {@link NodeLifecycle#allowRestart}. */
    void allowRestart(Supplier<@Nullable String> refusal) {
        restartRefusal = refusal;
    }

    @Nullable String restartRefusal() {
        return restartRefusal.get();
    }

    /**
     * Like {@link #stop}, and asks the owner of the node to start it again.
     *
     * @param isForced see {@link #leave}
     */
    void restart(ClusterNode node, boolean isForced) {
        log.info("The node restarts, as an operator has asked");
        departure.restart(node, isForced);
    }

    boolean wantsRestart() {
        return departure.wantsRestart();
    }

    /**
     * Like {@link #stop}, for a node that will not return. Other nodes first take its places.
     *
     * @param isForced whether the node stops after leave-timeout although slots still depend on it
     */
    void leave(ClusterNode node, boolean isForced) {
        departure.leave(node, isForced);
    }

    /** Like {@link #stop}, but does not hand over the node's slots, and ends a handover that has already begun. */
    void stopNow() {
        form.skipHandover();
        stop();
    }

    /** Waits until the node has stopped and returns the exit code of its process. */
    int awaitStop() throws InterruptedException {
        runtime.await(stopped::await, Waits.FOREVER);
        return exitCode;
    }

    /** Like {@link #close}. Sets exit code 1, unless the node was already stopping. */
    void closeAfterFailedStart() {
        exitCode = closing ? exitCode : 1;
        close();
        try {
            // A node that was refused stops on another thread. The caller may want to use its folder and ports.
            if (stopReason != null
                    && !runtime.await(stopped::await, TimeUnit.SECONDS.toNanos(REFUSED_STOP_TIMEOUT_S))) {
                log.warn("The node has not stopped yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** See {@link NodeLifecycle#closeAfterSignal}. */
    void closeAfterSignal(SignalOptions options) {
        if (options.skipsHandover()) {
            form.skipHandover();
        }
        if (isClosing()) {
            return; // SHUTDOWN has decided about the snapshot
        }
        if (options.skipsSaving()) {
            storage.endWithoutSaving();
        } else if (options.saves()) {
            form.saveAtEnd();
        }
        if (!options.isForced() && storage.savesAtEnd() && !storage.aof().isEnabled()) {
            lastSnapshot.saveUntilDone(this::isClosing);
        }
        close();
    }

    /** See {@link NodeLifecycle#close}. */
    void close() {
        departure.overrule(); // so the handover below is never taken back
        if (!beginClosing()) {
            return;
        }
        try {
            form.handoverSteps(listener, exitCode == 0).forEach(StopSequence::end);
            steps(DRAIN_TIMEOUT_MS, /* isCrash= */ false).forEach(StopSequence::end);
        } finally {
            stopped.countDown();
        }
    }

    /** See {@link NodeLifecycle#crash}. */
    void crash(long drainTimeoutMs) {
        departure.overrule();
        form.skipHandover(); // also that of a stop that has begun
        if (beginClosing()) {
            try {
                steps(drainTimeoutMs, /* isCrash= */ true).forEach(StopSequence::end);
            } finally {
                stopped.countDown();
            }
        }
    }

    /** The steps that every stop has, in order. A step that has failed can be repeated. */
    private List<Runnable> steps(long drainTimeoutMs, boolean isCrash) {
        List<Runnable> steps = new ArrayList<>();
        steps.add(departure::overrule);
        steps.add(form::skipHandover); // the thread of a departure may still wait
        if (console != null) {
            steps.add(console::close);
        }
        steps.add(listener::close); // no client gets an answer from here on
        steps.add(replicaOf::close);
        steps.add(slowReplies::close);
        steps.add(form::stopSharing);
        steps.add(backups::close);
        steps.add(this::endScripts);
        steps.addAll(form.leaveSteps(drainTimeoutMs, isCrash));
        steps.add(this::saveLast); // only now, since other nodes have handed over slots and writes until here
        steps.add(housekeeping::close);
        steps.add(heap::close);
        steps.add(heapWatch::close);
        steps.add(watchdog::close);
        if (monitoring != null) {
            steps.add(monitoring::close);
        }
        steps.add(() -> release(directory));
        steps.add(() -> afterwards.run());
        steps.add(() -> log.info("Stopped"));
        return steps;
    }

    private void endScripts() {
        boolean saves = storage.savesAtEnd();
        if (!scripts.close(Duration.ofSeconds(saves ? config.get(Config.SHUTDOWN_TIMEOUT) : 0)) && saves) {
            storage.endWithoutSaving();
            exitCode = 1;
            log.error("No snapshot is saved, since a script has written and did not end within shutdown-timeout");
        }
    }

    private void saveLast() {
        try {
            storage.close();
        } catch (IOException | RuntimeException | Error e) {
            exitCode = 1;
            log.error("The keys could not be saved, and the changes since the last snapshot are lost", e);
        }
    }

    /** Releases the data folder. A failure is only logged. */
    static void release(DataDirectory directory) {
        try {
            directory.close();
        } catch (IOException e) {
            log.warn("Releasing the data folder failed", e);
        }
    }

    /** Runs one step of the stop. If the step fails, the error is logged, and the next steps run nevertheless. */
    private static void end(Runnable part) {
        Guard.run(log, STEP_FAILED, part);
    }
}
