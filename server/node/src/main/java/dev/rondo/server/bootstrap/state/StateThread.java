package dev.rondo.server.bootstrap.state;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.state.Requirement;
import dev.rondo.server.state.StateDocument;
import dev.rondo.server.state.StateFile;
import dev.rondo.server.state.StateMembers;
import dev.rondo.server.state.StateReplicator;
import dev.rondo.server.state.StateStore;
import dev.rondo.server.state.proto.StateProtos.StateStatus;
import dev.rondo.server.transport.Purpose;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link StateReplicator} on a thread of its own, with the disk and transport of the node. Thread-safe. */
final class StateThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StateThread.class);
    private static final long TICK_MS = 100;
    private static final long CATCH_UP_POLL_MS = 10;
    private static final long REMINDER_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long SAVE_RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_TIMEOUT_S = 5;

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final Path folder;
    private final StateStore store;
    private final BiConsumer<StateDocument, Boolean> merge;
    private final Supplier<Map<String, String>> configured;
    private final StateReplicator replicator;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean isWorkDue = new AtomicBoolean();
    private final LongAdder saveErrors = new LongAdder();
    private volatile int behind;

    // Confined to the thread.
    private final KnownMembers members;
    private StateFile written;
    private boolean isDiskFailing;
    private long failedAtNs;

    /**
     * @param merge see {@link StateReplicator.Environment#merge}
     * @param configured supplies {@link StateFile#configured}, under the monitor of the store
     */
    StateThread(
            ClusterService cluster,
            Path folder,
            StateFile stored,
            StateStore store,
            BiConsumer<StateDocument, Boolean> merge,
            Supplier<Map<String, String>> configured) {
        this.runtime = cluster.runtime();
        this.thread = runtime.newScheduler("cluster-state");
        this.cluster = cluster;
        this.folder = folder;
        this.written = stored;
        this.store = store;
        this.merge = merge;
        this.configured = configured;
        this.members = new KnownMembers(cluster, stored.members());
        this.replicator = new StateReplicator(Identity.of(cluster.self()), store, new RealEnvironment());
    }

    /** The cluster must have admitted this node. */
    void start() throws IOException {
        call(() -> thread.scheduleWithFixedDelay(this::work, 0, TICK_MS, TimeUnit.MILLISECONDS));
        cluster.transport().receive(Purpose.STATE, this::received);
    }

    /** Waits for the thread, so that the transport reads no more than it can handle. */
    private void received(Identity from, byte[] message, int length) throws IOException {
        StateStatus status = StateStatus.parser().parseFrom(message, 0, length);
        if (!thread.isShutdown()) {
            call(() -> {
                replicator.received(from, status);
                wake();
                return true;
            });
        }
    }

    private <T> T call(Callable<T> task) throws IOException {
        try {
            return runtime.get(thread.submit(task));
        } catch (RejectedExecutionException | CancellationException e) {
            throw new IOException("stopped while it got the cluster's state", e);
        } catch (ExecutionException e) {
            throw new IOException("the cluster's state can't be applied: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while it got the cluster's state", e);
        }
    }

    private void wake() {
        if (!isWorkDue.getAndSet(true)) {
            try {
                thread.execute(this::work);
            } catch (RejectedExecutionException e) {
                log.debug("The node stops", e);
            }
        }
    }

    private void work() {
        isWorkDue.set(false);
        Guard.run(log, "The cluster's state can't be replicated", () -> {
            replicator.work(runtime.nanoTime());
            behind = replicator.behind();
        });
    }

    /** Waits until this node has the state of the other members, however long this takes. */
    void catchUp() throws IOException, InterruptedException {
        long startNs = runtime.nanoTime();
        long remindedAtNs = startNs;
        Callable<Boolean> attempt = () -> {
            replicator.work(runtime.nanoTime());
            return replicator.catchUp(runtime.nanoTime() - startNs);
        };
        while (!call(attempt)) {
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(CATCH_UP_POLL_MS));
            if (runtime.nanoTime() - remindedAtNs > REMINDER_NS) {
                remindedAtNs = runtime.nanoTime();
                log.warn("This node does not serve yet: it waits for the cluster's users and settings. Check that"
                        + " the nodes reach one another at the bus port + 100");
            }
        }
    }

    /** See {@link StateReplicator#confirm}. The result comes even if the disk hangs. */
    CompletableFuture<String> confirm(Requirement requirement) {
        CompletableFuture<String> outcome = replicator.confirm(requirement, runtime.nanoTime());
        wake();
        return runtime.completeOnTimeout(
                outcome, "this node's disk does not answer", 2 * StateReplicator.CONFIRM_TIMEOUT_NS);
    }

    /** See {@link StateReplicator#behind}. */
    int behind() {
        return behind;
    }

    long saveErrors() {
        return saveErrors.sum();
    }

    /** Lets the pending work finish, so that nothing is written after the data folder is released. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!runtime.await(thread::awaitTermination, TimeUnit.SECONDS.toNanos(CLOSE_TIMEOUT_S))) {
                log.warn("The last changes of the cluster's state may not be on disk");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class RealEnvironment implements StateReplicator.Environment {
        @Override
        public StateMembers members() {
            return members.now();
        }

        @Override
        public void send(NodeId to, StateStatus status) {
            byte[] bytes = status.toByteArray();
            cluster.transport().send(to, Purpose.STATE, bytes, bytes.length);
        }

        @Override
        public void merge(StateDocument document, boolean isLate) {
            merge.accept(document, isLate);
        }

        @Override
        public boolean save(StateMembers present) {
            StateFile next;
            synchronized (store) {
                next = new StateFile(store.document(), configured.get(), present.addresses());
            }
            if (!next.equals(written) && (!isDiskFailing || runtime.nanoTime() - failedAtNs > SAVE_RETRY_NS)) {
                write(next);
            }
            if (!next.equals(written)) {
                return false;
            }
            written = next; // the same objects are quick to compare
            return true;
        }

        private void write(StateFile next) {
            try {
                next.write(folder);
                written = next;
                isDiskFailing = false;
            } catch (IOException e) {
                if (!isDiskFailing) {
                    log.error("The cluster's users and settings can't be written to disk; trying again", e);
                }
                saveErrors.increment();
                isDiskFailing = true;
                failedAtNs = runtime.nanoTime();
            }
        }
    }
}
