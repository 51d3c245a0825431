package dev.rondo.compat.bench;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what redis-benchmark prints without {@code -q} and {@code --csv}. Stateless.
 *
 * <p>With {@code --cluster}, the program has several threads. Then it notices the end of a test only when the next
 * progress line is due, up to 250 ms late. So the throughput in its summary is too low, and the last progress line has
 * the better figure.
 */
final class RedisBenchmarkOutput {
    /** The latencies are: avg, min, p50, p95, p99, max. */
    private static final Pattern SUMMARY = Pattern.compile("throughput summary: (?<rate>[\\d.]+) requests per second"
            + "[^:]*:[^.]*max(\\s+\\S+){2}\\s+(?<p50>\\S+)\\s+\\S+\\s+(?<p99>\\S+)");

    private static final Pattern PROGRESS = Pattern.compile("rps=\\S+ \\(overall: (\\S+)\\)");

    private RedisBenchmarkOutput() {}

    /**
     * Returns the result of the last test. Earlier tests only prepare data, as LPUSH does for LRANGE.
     *
     * @throws IllegalStateException if there is no result; the message contains the output
     */
    static Measurement parse(String output) {
        Measurement last = null;
        Matcher summary = SUMMARY.matcher(output);
        for (int from = 0; summary.find(); from = summary.end()) {
            last = new Measurement(
                    requestsPerSecond(
                            output.substring(from, summary.start()), Double.parseDouble(summary.group("rate"))),
                    Double.parseDouble(summary.group("p50")),
                    Double.parseDouble(summary.group("p99")));
        }
        if (last == null) {
            throw new IllegalStateException("redis-benchmark printed no result: " + output);
        }
        return last;
    }

    private static double requestsPerSecond(String outputOfTest, double inSummary) {
        List<String> inProgress = PROGRESS.matcher(outputOfTest)
                .results()
                .skip(1) // the first line comes right at the start
                .map(line -> line.group(1))
                .toList();
        if (!outputOfTest.contains("multi-thread: yes") || inProgress.isEmpty()) {
            return inSummary;
        }
        return Math.max(inSummary, Double.parseDouble(inProgress.get(inProgress.size() - 1)));
    }
}
