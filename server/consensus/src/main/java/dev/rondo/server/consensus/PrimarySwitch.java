package dev.rondo.server.consensus;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.replicated.Group;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one orderly switch at a time, on a thread of its own: first the drain, then the transfer. Thread-safe. */
final class PrimarySwitch {
    private static final Logger log = LoggerFactory.getLogger(PrimarySwitch.class);

    /** Each attempt disturbs the clients, so the node waits before it tries again by itself. */
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private final NodeRuntime runtime;
    private final Runnable prepare;
    private final Function<Predicate<NodeId>, Member> transfer;
    private @Nullable CompletableFuture<Member> last; // guarded by this
    private volatile Group.@Nullable Drain clients;
    private volatile boolean isForced;
    private volatile long endedAtNs;

    /**
     * @param prepare runs before the drain, and may wait
     * @param transfer gets the nodes to prefer, waits for the new primary and returns it, or throws
     */
    PrimarySwitch(NodeRuntime runtime, Runnable prepare, Function<Predicate<NodeId>, Member> transfer) {
        this.runtime = runtime;
        this.prepare = prepare;
        this.transfer = transfer;
    }

    void drainBy(Group.Drain drain) {
        clients = drain;
    }

    synchronized boolean isUnderWay() {
        return last != null && !last.isDone();
    }

    /**
     * Begins a switch, or returns the one that is under way.
     *
     * @param forces whether it goes on although requests still run when the drain gives up
     */
    synchronized CompletableFuture<Member> begin(boolean forces) {
        isForced = forces || isForced && isUnderWay();
        if (last == null || last.isDone()) {
            last = CompletableFuture.supplyAsync(this::run, task -> runtime.spawn("primary-switch", task));
        }
        return last.copy();
    }

    /** Forces a switch, unless one has just failed. */
    synchronized void beginWhenRested() {
        if (last == null || !last.isCompletedExceptionally() || runtime.nanoTime() - endedAtNs > PAUSE_NS) {
            begin(true);
        }
    }

    private Member run() {
        prepare.run();
        Group.Drain drain = clients;
        try {
            drain(drain);
            return transfer.apply(node -> drain == null || drain.isPrepared(node));
        } catch (RuntimeException e) {
            log.warn("The switch of the primary has failed: {}", e.getMessage());
            throw e;
        } finally {
            endedAtNs = runtime.nanoTime();
            if (drain != null) {
                Guard.run(log, "Clients can't go on after a switch", drain::end);
            }
        }
    }

    private void drain(Group.@Nullable Drain drain) {
        if (drain == null || drain.begin()) {
            return;
        }
        if (!isForced) {
            throw new IllegalStateException("A request still runs after shutdown-timeout, or the replicas lag.");
        }
        log.warn("The primary changes although a request still runs, or the replicas lag");
    }
}
