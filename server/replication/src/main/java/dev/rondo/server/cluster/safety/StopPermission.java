package dev.rondo.server.cluster.safety;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.proto.SafetyProtos.Request;
import dev.rondo.server.cluster.proto.SafetyProtos.Status.Intent;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Decides whether this node stops when an operator asks for it. Thread-safe; no method blocks.
 *
 * <p>Two nodes never both get the permission to stop. Each shows its intent in its own report before it reads the
 * reports of the others. So at least one of them sees the other's intent.
 */
final class StopPermission {
    /**
     * For this time, a refusal is checked again. Its reason may be a handover, or a node that asks at the same time.
     */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A node without slots stops at once, so its reply gets a head start. */
    private static final long REPLY_MS = 200;

    private final NodeRuntime runtime;
    private final Supplier<Member> self;
    private final LocalNode local;
    private final Supplier<CompletableFuture<SafetyCheck.Result>> surveys;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean asksToStop = new AtomicBoolean();

    StopPermission(
            NodeRuntime runtime,
            Supplier<Member> self,
            LocalNode local,
            Supplier<CompletableFuture<SafetyCheck.Result>> surveys,
            ScheduledExecutorService thread) {
        this.runtime = runtime;
        this.self = self;
        this.local = local;
        this.surveys = surveys;
        this.thread = thread;
    }

    /** What this node's report says. */
    Intent intent() {
        boolean asks = asksToStop.get(); // read first, because it ends only after the stop has begun
        return local.isStopping() ? Intent.STOPS : asks ? Intent.ASKS_TO_STOP : Intent.STAYS;
    }

    /** The result is the refusal, or empty if the node begins to stop. */
    CompletableFuture<String> stop(Request request) {
        if (local.isStopping()) {
            boolean overrules = request.getForced() && request.getKind() == Request.Kind.LEAVE;
            return CompletableFuture.completedFuture(
                    overrules ? beginStop(request) : self.get().address() + " is stopping already.");
        }
        if (!asksToStop.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(self.get().address() + " was asked to stop already.");
        }
        CompletableFuture<String> permission = request.getForced()
                ? CompletableFuture.completedFuture("")
                : permission(request.getKind(), runtime.nanoTime() + MAX_WAIT_NS);
        return permission
                .thenApplyAsync(refusal -> refusal.isEmpty() ? beginStop(request) : refusal, thread)
                .whenComplete((refusal, failure) -> {
                    if (!"".equals(refusal)) {
                        asksToStop.set(false);
                    }
                });
    }

    private CompletableFuture<String> permission(Request.Kind kind, long deadlineNs) {
        return surveys.get().thenCompose(result -> {
            Safety.NodeVerdict verdict = result.safety().of(self.get());
            String refusal = kind == Request.Kind.LEAVE ? verdict.leaveRefusal() : verdict.stopRefusal();
            boolean isFinal = refusal == null || mustYield(result.survey()) || runtime.nanoTime() - deadlineNs > 0;
            return isFinal
                    ? CompletableFuture.completedFuture(Objects.requireNonNullElse(refusal, ""))
                    : permission(kind, deadlineNs);
        });
    }

    /** Whether another node stops first. Of the nodes that ask at the same time, the one with the lowest id goes on. */
    private boolean mustYield(Survey survey) {
        return survey.reports().entrySet().stream()
                .anyMatch(each -> each.getValue().intent() == Intent.STOPS
                        || each.getValue().intent() == Intent.ASKS_TO_STOP
                                && each.getKey().compareTo(self.get().id()) < 0);
    }

    private String beginStop(Request request) {
        if (request.getKind() == Request.Kind.LEAVE) {
            afterReply(() -> local.leave(request.getForced()));
            return "";
        }
        String refusal = local.isStopping() ? "It is stopping already." : local.restartRefusal();
        if (refusal != null) {
            return self.get().address() + " would not start again. " + refusal;
        }
        afterReply(() -> local.restart(request.getForced()));
        return "";
    }

    private void afterReply(Runnable stop) {
        thread.schedule(
                () -> {
                    stop.run();
                    asksToStop.set(false); // the node may stay, and be asked again
                },
                REPLY_MS,
                TimeUnit.MILLISECONDS);
    }
}
