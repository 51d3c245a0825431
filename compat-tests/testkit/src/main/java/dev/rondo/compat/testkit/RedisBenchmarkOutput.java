package dev.rondo.compat.testkit;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what redis-benchmark prints without {@code -q} and {@code --csv}. Stateless.
 *
 * <p>With {@code --cluster}, the program has several threads. Then it notices the end of a test only when the next
 * progress line is due, up to 250 ms late. So the throughput in its summary is too low, and the last progress line is
 * more accurate.
 */
final class RedisBenchmarkOutput {
    /** The latencies are: avg, min, p50, p95, p99, max. */
    private static final Pattern SUMMARY = Pattern.compile("throughput summary: (?<rate>[\\d.]+) requests per second"
            + "[^:]*:[^.]*max(\\s+\\S+){2}\\s+(?<p50>\\S+)\\s+\\S+\\s+(?<p99>\\S+)\\s+(?<max>\\S+)");

    private static final Pattern PROGRESS = Pattern.compile("rps=\\S+ \\(overall: (\\S+)\\)");

    private RedisBenchmarkOutput() {}

    /**
     * Returns the result of a test. The output can have other tests too, as LPUSH comes before LRANGE.
     *
     * @throws IllegalStateException if there is no result; the message contains the output
     */
    static Measurement parse(String output, String test) {
        String heading = "====== " + test.toUpperCase(Locale.ROOT) + " ";
        Matcher summary = SUMMARY.matcher(output);
        for (int from = 0; summary.find(); from = summary.end()) {
            String outputOfTest = output.substring(from, summary.start());
            if (outputOfTest.contains(heading)) {
                return new Measurement(
                        requestsPerSecond(outputOfTest, Double.parseDouble(summary.group("rate"))),
                        Double.parseDouble(summary.group("p50")),
                        Double.parseDouble(summary.group("p99")),
                        Double.parseDouble(summary.group("max")));
            }
        }
        throw new IllegalStateException("redis-benchmark printed no result for " + test + ": " + output);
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
        return Math.max(inSummary, Double.parseDouble(inProgress.getLast()));
    }
}
