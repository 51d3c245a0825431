package dev.rondo.compat.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Measures SET and GET on clusters in turns, so that all see the same drift in the speed of the machine.
 *
 * @param seconds how long a measurement takes
 * @param warmUpSeconds how long each cluster gets load before
 * @param firstRequests the number of requests in the first run. Its speed determines the size of the next run
 */
record Contest(int rounds, double seconds, double warmUpSeconds, int firstRequests) {
    private static final List<String> TESTS = List.of("SET", "GET");

    /** Prints a Markdown table, with ratios to the first cluster. Each round begins with another cluster. */
    void run(List<LoadedCluster> clusters, PrintStream out) {
        for (String test : TESTS) {
            clusters.forEach(cluster -> cluster.warmUp(test, firstRequests, warmUpSeconds / TESTS.size()));
        }
        for (int round = 0; round < rounds; round++) {
            List<LoadedCluster> order = new ArrayList<>(clusters);
            Collections.rotate(order, round);
            for (String test : TESTS) {
                order.forEach(cluster -> cluster.measure(test, seconds));
            }
        }
        out.println("| Three nodes | | req/s | p50 ms | p99 ms | server time, us | load, cores | ratio |\n"
                + "|---|---|---|---|---|---|---|---|");
        TESTS.forEach(test -> clusters.forEach(cluster -> print(out, test, cluster, clusters.get(0))));
    }

    private static void print(PrintStream out, String test, LoadedCluster cluster, LoadedCluster first) {
        out.printf(
                "| %s | %s | %,.0f | %.2f | %.2f | %.1f | %.2f | %s |%n",
                test,
                cluster.name(),
                cluster.median(test, result -> result.measurement().requestsPerSecond()),
                cluster.median(test, result -> result.measurement().p50Ms()),
                cluster.median(test, result -> result.measurement().p99Ms()),
                cluster.median(test, LoadedCluster.Result::serverUs),
                cluster.median(test, LoadedCluster.Result::loadProcessors),
                cluster == first ? "" : "**%.2f**".formatted(cluster.ratioTo(first, test)));
    }
}
