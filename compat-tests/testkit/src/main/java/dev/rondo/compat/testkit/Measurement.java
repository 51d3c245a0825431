package dev.rondo.compat.testkit;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The result of one run of redis-benchmark.
 *
 * @param requestsPerSecond throughput
 * @param p50Ms median latency of a request, in milliseconds
 * @param p99Ms 99th percentile of the latency, in milliseconds
 * @param maxMs the latency of the slowest request, in milliseconds
 */
public record Measurement(double requestsPerSecond, double p50Ms, double p99Ms, double maxMs) {
    /** Combines runs with equally many requests. The p50 is the mean of theirs, and the p99 is the worst. */
    public static Measurement combined(List<Measurement> runs) {
        return new Measurement(
                1 / mean(runs, run -> 1 / run.requestsPerSecond),
                mean(runs, Measurement::p50Ms),
                runs.stream().mapToDouble(Measurement::p99Ms).max().orElseThrow(),
                runs.stream().mapToDouble(Measurement::maxMs).max().orElseThrow());
    }

    private static double mean(List<Measurement> runs, ToDoubleFunction<Measurement> figure) {
        return runs.stream().mapToDouble(figure).average().orElseThrow();
    }

    /** The median over all rounds of a figure. */
    public static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        return median(rounds.stream().mapToDouble(figure).toArray());
    }

    /** The median over all rounds of a figure divided by that of another server in the same round. */
    public static <T> double medianRatio(List<T> rounds, List<T> others, ToDoubleFunction<T> figure) {
        return median(IntStream.range(0, rounds.size())
                .mapToDouble(round -> figure.applyAsDouble(rounds.get(round)) / figure.applyAsDouble(others.get(round)))
                .toArray());
    }

    public static double median(double[] values) {
        java.util.Arrays.sort(values);
        int middle = values.length / 2;
        return values.length % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
    }
}
