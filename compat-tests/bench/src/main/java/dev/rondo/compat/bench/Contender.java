package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A server or a cluster that redis-benchmark measures.
 *
 * @param processes all of its nodes. The benchmark connects to the first one
 */
record Contender(String name, List<ServerProcess> processes) {

    /** redis-benchmark draws its keys at random. This leaves less than one in a hundred unwritten. */
    private static final int WRITES_PER_KEY = 5;
    /** In a cluster, redis-benchmark uses the given number of keys on each primary. */
    private static final int PRIMARIES = 3;

    private static final int FILL_DEPTH = 16;

    /**
     * The result of one run.
     *
     * @param serverUs processor time of all nodes for each request, in microseconds
     * @param loadCores the number of cores that the load generator has used
     */
    record Result(Measurement measurement, double serverUs, double loadCores) {}

    Contender(String name, ServerProcess process) {
        this(name, List.of(process));
    }

    boolean isCluster() {
        return processes.size() > 1;
    }

    /** Runs a workload once. */
    Result run(Workload load) {
        Round round = new Round(this, load);
        round.takeTurn();
        return round.end();
    }

    /** Writes the data that a workload needs for itself. Returns a function that runs the workload once. */
    Supplier<Measurement> prepare(Workload load) {
        if (load.test().equals(PipelinedLoad.MIX)) {
            return prepareMix(load);
        }
        return () -> new RedisBenchmark(load.clients(), load.dataBytes(), load.keys())
                .run(processes.get(0).port(), isCluster(), load.test(), load.depth(), load.requests());
    }

    /** redis-benchmark can't mix commands. The other generator checks each reply, so it needs its own values. */
    private Supplier<Measurement> prepareMix(Workload load) {
        ServerProcess only = processes.get(0);
        String value = "x".repeat(load.dataBytes());
        Pipelines.fill(only, load.keys(), FILL_DEPTH, number -> List.of("SET", PipelinedLoad.key(number), value));
        PipelinedLoad.Target all = new PipelinedLoad.Target(
                only.port(), IntStream.range(0, load.keys()).toArray());
        PipelinedLoad mix = new PipelinedLoad(List.of(all), load.clients(), load.depth(), load.dataBytes());
        return () -> mix.run(load.test(), load.requests());
    }

    /** Replaces all keys by those of a workload, so that GET finds values of the right size. */
    void fill(Workload load) {
        processes.forEach(process -> process.ask("FLUSHALL")); // replicas refuse it, and get it from their primaries
        int requests = WRITES_PER_KEY * load.keys() * Math.min(processes.size(), PRIMARIES);
        run(new Workload("SET", FILL_DEPTH, load.clients(), load.dataBytes(), load.keys(), requests));
    }
}
