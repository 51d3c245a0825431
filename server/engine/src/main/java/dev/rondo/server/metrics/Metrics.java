package dev.rondo.server.metrics;

import dev.rondo.server.command.LatencyHistogram;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the metrics of one moment, for Prometheus. The parts of the server add what they count anyway, so metrics
 * cost nothing between two scrapes. Confined to one thread.
 *
 * <p>Names follow the conventions of Prometheus: {@code rondo_} first, then the unit at the end. Counters are declared
 * without the suffix {@code _total}, which the output adds. Labels are given as name, value, name, value...
 *
 * @see <a href="https://prometheus.io/docs/practices/naming/">Metric and label naming</a>
 */
public final class Metrics {
    /** Upper bounds of the buckets for durations of commands. */
    private static final double[] BOUNDS_S = bounds();

    private static final double NS_PER_S = 1e9;

    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    /** 1, 2.5 and 5 microseconds, and so on up to 0.5 s; then infinity. */
    private static double[] bounds() {
        List<Double> bounds = new ArrayList<>();
        for (int exponent = -6; exponent < 0; exponent++) {
            for (String digits : List.of("1", "2.5", "5")) {
                bounds.add(Double.valueOf(digits + "e" + exponent)); // a product would have errors of rounding
            }
        }
        bounds.add(Double.POSITIVE_INFINITY);
        return bounds.stream().mapToDouble(Double::doubleValue).toArray();
    }

    /** Receives the values of one metric, each with other labels. */
    @FunctionalInterface
    public interface Values {
        void add(double value, String... labels);

        /** Numbers above 2^53 lose their last digits, as always in Prometheus. */
        default void add(long value, String... labels) {
            add((double) value, labels);
        }
    }

    /** Receives numbers of events and the total time that they took, each with other labels. */
    @FunctionalInterface
    public interface Times {
        void add(long count, double seconds, String... labels);
    }

    /** Receives the durations of commands, each with other labels. */
    @FunctionalInterface
    public interface Histograms {
        void add(LatencyHistogram durations, long totalNs, String... labels);
    }

    /** Adds a number that only grows, apart from restarts and CONFIG RESETSTAT. */
    public Metrics counter(String name, String help, double value) {
        return counters(name, help, values -> values.add(value));
    }

    /** Like the other method, for whole numbers. */
    public Metrics counter(String name, String help, long value) {
        return counter(name, help, (double) value);
    }

    /** Like {@link #counter}, with several values. */
    public Metrics counters(String name, String help, Consumer<Values> source) {
        CounterSnapshot.Builder metric = CounterSnapshot.builder().name(name).help(help);
        source.accept((value, labels) -> metric.dataPoint(CounterDataPointSnapshot.builder()
                .value(value)
                .labels(Labels.of(labels))
                .build()));
        all.metricSnapshot(metric.build());
        return this;
    }

    /** Adds a number that can fall. */
    public Metrics gauge(String name, String help, double value) {
        return gauges(name, help, values -> values.add(value));
    }

    /** Like the other method, for whole numbers. */
    public Metrics gauge(String name, String help, long value) {
        return gauge(name, help, (double) value);
    }

    /** Adds a state: 1 or 0. */
    public Metrics gauge(String name, String help, boolean value) {
        return gauge(name, help, value ? 1 : 0);
    }

    /** Like {@link #gauge}, with several values. */
    public Metrics gauges(String name, String help, Consumer<Values> source) {
        GaugeSnapshot.Builder metric = GaugeSnapshot.builder().name(name).help(help);
        source.accept((value, labels) -> metric.dataPoint(GaugeDataPointSnapshot.builder()
                .value(value)
                .labels(Labels.of(labels))
                .build()));
        all.metricSnapshot(metric.build());
        return this;
    }

    /** Adds the metric {@code <name>_info}, whose labels say something about the node. */
    public Metrics info(String name, String help, String... labels) {
        all.metricSnapshot(InfoSnapshot.builder()
                .name(name)
                .help(help)
                .dataPoint(InfoDataPointSnapshot.builder()
                        .labels(Labels.of(labels))
                        .build())
                .build());
        return this;
    }

    /** Adds how often something happened and how long it took in all: {@code <name>_count} and {@code <name>_sum}. */
    public Metrics times(String name, String help, Consumer<Times> source) {
        SummarySnapshot.Builder metric = SummarySnapshot.builder().name(name).help(help);
        source.accept((count, seconds, labels) -> metric.dataPoint(SummaryDataPointSnapshot.builder()
                .count(count)
                .sum(seconds)
                .labels(Labels.of(labels))
                .build()));
        all.metricSnapshot(metric.build());
        return this;
    }

    /** Adds histograms of durations. */
    public Metrics histograms(String name, String help, Consumer<Histograms> source) {
        HistogramSnapshot.Builder metric =
                HistogramSnapshot.builder().name(name).help(help);
        source.accept((durations, totalNs, labels) -> metric.dataPoint(HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_S, durations.counts(BOUNDS_S)))
                .sum(totalNs / NS_PER_S)
                .labels(Labels.of(labels))
                .build()));
        all.metricSnapshot(metric.build());
        return this;
    }

    /** Everything that was added. */
    public MetricSnapshots snapshots() {
        return all.build();
    }
}
