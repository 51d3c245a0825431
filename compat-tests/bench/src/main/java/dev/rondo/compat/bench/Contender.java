package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.compat.testkit.RedisBenchmark;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;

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

    /** Runs a workload once. */
    Result run(Workload load) {
        Round round = new Round(this, load);
        round.takeTurn();
        return round.end();
    }

    /** Runs a workload once, without a look at the processor time. */
    Measurement measure(Workload load) {
        return new RedisBenchmark(load.clients(), load.dataBytes(), load.keys())
                .run(processes.get(0).port(), processes.size() > 1, load.test(), load.depth(), load.requests());
    }

    /** Replaces all keys by those of a workload, so that GET finds values of the right size. */
    void fill(Workload load) {
        processes.forEach(process -> process.ask("FLUSHALL")); // replicas refuse it, and get it from their primaries
        int requests = WRITES_PER_KEY * load.keys() * Math.min(processes.size(), PRIMARIES);
        run(new Workload("SET", FILL_DEPTH, load.clients(), load.dataBytes(), load.keys(), requests));
    }
}
