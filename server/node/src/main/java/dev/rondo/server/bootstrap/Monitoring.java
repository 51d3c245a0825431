package dev.rondo.server.bootstrap;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.safety.Safety;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.PageServer;
import dev.rondo.server.net.PageServer.Answer;
import dev.rondo.server.net.PageServer.Query;
import dev.rondo.server.net.Sockets;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a node for Prometheus and for the probes of Kubernetes:
 *
 * <ul>
 *   <li>{@code /metrics} has all metrics. They are collected at most once a second, however many programs ask.
 *   <li>{@code /live} fails while an event loop is stuck, so that only a restart may help.
 *   <li>{@code /ready} fails while the node does not serve. Traffic follows only this probe.
 *   <li>{@code /safe} fails while the cluster can't lose a node or a zone, or the rest would not fit.
 *   <li>{@code /stoppable} fails while this node must not be stopped. {@code ?wait=SECONDS} waits for a yes.
 * </ul>
 */
final class Monitoring implements AutoCloseable {
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int UNAVAILABLE = 503;
    private static final long RECHECK_MS = 500;
    private static final long SURVEY_WAIT_MS = 500;
    private static final long MAX_AGE_NS = 1_000_000_000;
    private static final Answer NO_CLUSTER = Answer.text(UNAVAILABLE, "A server without a cluster has no replicas.");

    private final List<Consumer<Metrics>> parts;
    private final Health health;
    private final @Nullable SafetyCheck check;
    private final ExpositionFormatWriter openMetrics = OpenMetricsTextFormatWriter.create();
    private final ExpositionFormatWriter plainText = PrometheusTextFormatWriter.create();
    private final PageServer server;
    private final NodeRuntime runtime;

    private volatile @Nullable Safety lastSafety;

    // All three belong to the thread of the server.
    private final Map<String, Answer> latest = new HashMap<>(); // by type
    private long collectedAtNs;
    private MetricSnapshots collected = new MetricSnapshots();

    /**
     * Prepares the pages.
     *
     * @param parts add their metrics
     * @param check null without a cluster
     */
    Monitoring(Sockets sockets, List<Consumer<Metrics>> parts, Health health, @Nullable SafetyCheck check) {
        this.runtime = sockets.runtime();
        this.collectedAtNs = runtime.nanoTime() - MAX_AGE_NS;
        this.server = new PageServer(
                sockets,
                Map.of(
                        "/metrics",
                        this::metrics,
                        "/live",
                        query -> completedFuture(live()),
                        "/ready",
                        query -> completedFuture(ready()),
                        "/safe",
                        query -> safe(),
                        "/stoppable",
                        this::stoppable));
        this.parts = parts;
        this.health = health;
        this.check = check;
    }

    void open(List<String> addresses, int port) throws IOException {
        server.open(addresses, port);
    }

    private CompletableFuture<Answer> metrics(Query query) {
        boolean isCached = runtime.nanoTime() - collectedAtNs < MAX_AGE_NS;
        if (isCached) {
            return completedFuture(page(query.accept()));
        }
        if (check == null || !health.isRunning()) { // what a starting node sees would cause an alarm
            return completedFuture(metrics(query.accept(), metrics -> {}));
        }
        Member self = check.self();
        return recentSafety(check)
                .thenApplyAsync(
                        safety -> metrics(query.accept(), metrics -> safety.addTo(metrics, self)), server.executor());
    }

    /** A hung node delays each survey by seconds. A scrape then gets the result of the previous one. */
    private CompletableFuture<Safety> recentSafety(SafetyCheck source) {
        Safety previous = lastSafety;
        CompletableFuture<Safety> fresh = source.check();
        fresh.thenAccept(safety -> lastSafety = safety);
        return previous == null
                ? fresh
                : runtime.completeOnTimeout(fresh.copy(), previous, TimeUnit.MILLISECONDS.toNanos(SURVEY_WAIT_MS));
    }

    private Answer metrics(@Nullable String accept, Consumer<Metrics> safety) {
        long nowNs = runtime.nanoTime();
        if (nowNs - collectedAtNs >= MAX_AGE_NS) {
            collected = collect(safety);
            collectedAtNs = nowNs;
            latest.clear();
        }
        return page(accept);
    }

    private Answer page(@Nullable String accept) {
        ExpositionFormatWriter writer = openMetrics.accepts(accept) ? openMetrics : plainText;
        return latest.computeIfAbsent(writer.getContentType(), type -> new Answer(OK, type, text(writer)));
    }

    private byte[] text(ExpositionFormatWriter writer) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            writer.write(text, collected);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }

    private MetricSnapshots collect(Consumer<Metrics> safety) {
        Metrics metrics = new Metrics();
        parts.forEach(part -> part.accept(metrics));
        safety.accept(metrics);
        metrics.counter(
                "rondo_monitoring_refused_requests",
                "Requests to this port that were refused or did not come in time",
                server.refused());
        return metrics.snapshots();
    }

    private Answer live() {
        List<String> stalled = health.stalledLoops();
        return stalled.isEmpty()
                ? Answer.text(OK, "All event loops answer.")
                : Answer.text(UNAVAILABLE, "Stuck for more than 5 s: " + String.join(", ", stalled) + ".");
    }

    private Answer ready() {
        String reason = health.whyNotReady();
        return reason == null ? Answer.text(OK, "Ready.") : Answer.text(UNAVAILABLE, reason);
    }

    private CompletableFuture<Answer> safe() {
        if (check == null) {
            return completedFuture(NO_CLUSTER);
        }
        return check.check()
                .thenApply(safety ->
                        Answer.text(safety.isSafe() ? OK : UNAVAILABLE, String.join("\n", safety.sentences())));
    }

    private CompletableFuture<Answer> stoppable(Query query) {
        String waitS = query.parameters().getOrDefault("wait", List.of("0")).get(0);
        if (!waitS.matches("[0-9]{1,5}")) {
            return completedFuture(Answer.text(BAD_REQUEST, "wait must be a number of seconds, up to 99999."));
        }
        if (check == null) {
            return completedFuture(NO_CLUSTER);
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        awaitStoppable(check, runtime.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(waitS)), answer);
        return answer;
    }

    private void awaitStoppable(SafetyCheck check, long deadlineNs, CompletableFuture<Answer> answer) {
        check.check().thenAccept(safety -> {
            Safety.NodeVerdict verdict = safety.of(check.self());
            String refusal = verdict.stopRefusal();
            if (refusal == null) {
                String warning = verdict.stopWarning() == null ? "" : "\nWarning: " + verdict.stopWarning();
                answer.complete(Answer.text(OK, "The node may be stopped." + warning));
            } else if (answer.isCancelled() || runtime.nanoTime() - deadlineNs >= 0) {
                answer.complete(Answer.text(UNAVAILABLE, refusal));
            } else {
                runtime.after(
                        TimeUnit.MILLISECONDS.toNanos(RECHECK_MS), () -> awaitStoppable(check, deadlineNs, answer));
            }
        });
    }

    @Override
    public void close() {
        server.close();
    }
}
