package dev.rondo.compat.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * The result of one run of redis-benchmark.
 *
 * @param requestsPerSecond throughput
 * @param p50Ms median latency of a request, in milliseconds
 * @param p99Ms 99th percentile of the latency, in milliseconds
 */
public record Measurement(double requestsPerSecond, double p50Ms, double p99Ms) {
    private static final int COLUMNS = 8;

    /**
     * Reads the line of a test from the output of {@code redis-benchmark --csv}:
     * "test","rps","avg","min","p50","p95","p99","max". Some test names have a remark in parentheses.
     */
    static Measurement parse(String output, String test) {
        for (String line : output.split("[\r\n]+")) {
            String[] columns = line.replace("\"", "").split(",");
            int extra = columns.length - COLUMNS; // the name of a test with a script has commas
            if (extra >= 0 && columns[0].replaceFirst(" .*", "").equalsIgnoreCase(test)) {
                return new Measurement(
                        Double.parseDouble(columns[extra + 1]),
                        Double.parseDouble(columns[extra + 4]),
                        Double.parseDouble(columns[extra + 6]));
            }
        }
        throw new IllegalStateException("redis-benchmark printed no line for " + test + ": " + output);
    }

    /** The median over all rounds of a figure. */
    static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        return median(rounds.stream().mapToDouble(figure).toArray());
    }

    /** The median over all rounds of a figure divided by that of another server in the same round. */
    static <T> double medianRatio(List<T> rounds, List<T> others, ToDoubleFunction<T> figure) {
        return median(IntStream.range(0, rounds.size())
                .mapToDouble(round -> figure.applyAsDouble(rounds.get(round)) / figure.applyAsDouble(others.get(round)))
                .toArray());
    }

    static double median(double[] values) {
        java.util.Arrays.sort(values);
        int middle = values.length / 2;
        return values.length % 2 == 1 ? values[middle] : (values[middle - 1] + values[middle]) / 2;
    }
}
