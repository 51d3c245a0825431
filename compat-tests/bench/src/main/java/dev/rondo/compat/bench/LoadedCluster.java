package dev.rondo.compat.bench;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** A cluster that a {@link Contest} measures, and the results of all rounds by test. For one thread. */
final class LoadedCluster {
    /** Limits the memory of a run, which keeps the latency of each request. */
    private static final int MAX_REQUESTS = 20_000_000;

    private static final double US_PER_S = 1e6;
    private static final int WARM_UP_STEP_S = 5;

    /** Sends a number of requests to the cluster, and measures them. */
    @FunctionalInterface
    interface Load {
        Measurement run(String test, int requests);
    }

    /**
     * The result of one run.
     *
     * @param serverUs processor time of all nodes for each request, in microseconds
     * @param loadProcessors processors that the load generator kept busy
     */
    record Result(Measurement measurement, double serverUs, double loadProcessors) {}

    private final String name;
    private final List<ServerProcess> nodes;
    private final Load load;
    private final Map<String, List<Result>> results = new HashMap<>();
    private final Map<String, Double> latestSpeeds = new HashMap<>();

    LoadedCluster(String name, List<ServerProcess> nodes, Load load) {
        this.name = name;
        this.nodes = nodes;
        this.load = load;
    }

    String name() {
        return name;
    }

    /**
     * Runs a test without keeping its result. Later runs need its speed.
     *
     * @param requests how many requests to send at first
     * @param seconds how long to go on
     */
    void warmUp(String test, int requests, double seconds) {
        long beginNs = System.nanoTime();
        int next = requests;
        do {
            double speed = load.run(test, next).requestsPerSecond();
            latestSpeeds.put(test, speed);
            next = (int) (speed * WARM_UP_STEP_S);
        } while (System.nanoTime() - beginNs < seconds * 1e9);
    }

    /** Runs a test that takes about so many seconds, if the cluster is as fast as before. */
    void measure(String test, double seconds) {
        int requests = (int) Math.max(1, Math.min(MAX_REQUESTS, requireNonNull(latestSpeeds.get(test)) * seconds));
        double serverSeconds = ProcessorTime.secondsOf(nodes);
        double loadSeconds = ProcessorTime.secondsOfLoad();
        long beginNs = System.nanoTime();
        Measurement measurement = load.run(test, requests);
        double elapsed = (System.nanoTime() - beginNs) / 1e9;
        latestSpeeds.put(test, measurement.requestsPerSecond());
        results.computeIfAbsent(test, key -> new ArrayList<>())
                .add(new Result(
                        measurement,
                        (ProcessorTime.secondsOf(nodes) - serverSeconds) / requests * US_PER_S,
                        (ProcessorTime.secondsOfLoad() - loadSeconds) / elapsed));
    }

    /** Median over all rounds. */
    double median(String test, ToDoubleFunction<Result> figure) {
        return Measurement.median(requireNonNull(results.get(test)), figure);
    }

    /** Median over all rounds of the throughput of this cluster divided by that of the other one. */
    double ratioTo(LoadedCluster other, String test) {
        return Measurement.medianRatio(
                requireNonNull(results.get(test)),
                requireNonNull(other.results.get(test)),
                result -> result.measurement.requestsPerSecond());
    }
}
