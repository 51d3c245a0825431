package dev.rondo.server.bootstrap;

import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.PageServer;
import dev.rondo.server.net.PageServer.Answer;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a node for Prometheus and for the probes of Kubernetes:
 *
 * <ul>
 *   <li>{@code /metrics} has all metrics. They are collected at most once a second, however many programs ask.
 *   <li>{@code /live} fails while an event loop is stuck, so that only a restart may help.
 *   <li>{@code /ready} fails while the node does not serve, or while one of its slots lacks a replica.
 * </ul>
 */
final class Monitoring implements AutoCloseable {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;
    private static final long MAX_AGE_NS = 1_000_000_000;

    private final List<Consumer<Metrics>> parts;
    private final Supplier<List<String>> stalledLoops;
    private final Supplier<@Nullable String> obstacle;
    private final ExpositionFormatWriter openMetrics = OpenMetricsTextFormatWriter.create();
    private final ExpositionFormatWriter plainText = PrometheusTextFormatWriter.create();
    private final PageServer server =
            new PageServer(Map.of("/metrics", this::metrics, "/live", accept -> live(), "/ready", accept -> ready()));

    // All three belong to the thread of the server.
    private final Map<String, Answer> latest = new HashMap<>(); // by type
    private long collectedAtNs = System.nanoTime() - MAX_AGE_NS;
    private MetricSnapshots collected = new MetricSnapshots();

    /**
     * Prepares the pages.
     *
     * @param parts add their metrics
     * @param stalledLoops returns the names of event loops that are stuck
     * @param obstacle returns why the node is not ready, as a sentence; null if it is
     */
    Monitoring(
            List<Consumer<Metrics>> parts, Supplier<List<String>> stalledLoops, Supplier<@Nullable String> obstacle) {
        this.parts = parts;
        this.stalledLoops = stalledLoops;
        this.obstacle = obstacle;
    }

    void open(List<String> addresses, int port) throws IOException {
        server.open(addresses, port);
    }

    private Answer metrics(@Nullable String accept) {
        long nowNs = System.nanoTime();
        if (nowNs - collectedAtNs >= MAX_AGE_NS) {
            collected = collect();
            collectedAtNs = nowNs;
            latest.clear();
        }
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

    private MetricSnapshots collect() {
        Metrics metrics = new Metrics();
        parts.forEach(part -> part.accept(metrics));
        metrics.counter(
                "rondo_monitoring_refused_requests",
                "Requests to this port that were refused or did not come in time",
                server.refused());
        return metrics.snapshots();
    }

    private Answer live() {
        List<String> stalled = stalledLoops.get();
        return stalled.isEmpty()
                ? Answer.text(OK, "All event loops answer.")
                : Answer.text(UNAVAILABLE, "Stuck for more than 5 s: " + String.join(", ", stalled) + ".");
    }

    private Answer ready() {
        String reason = obstacle.get();
        return reason == null ? Answer.text(OK, "Ready.") : Answer.text(UNAVAILABLE, reason);
    }

    @Override
    public void close() {
        server.close();
    }
}
