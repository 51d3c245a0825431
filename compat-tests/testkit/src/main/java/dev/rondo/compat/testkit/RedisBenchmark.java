package dev.rondo.compat.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Runs the program redis-benchmark. Each run has a fixed number of requests and a time limit. */
public final class RedisBenchmark {
    private static final int TIMEOUT_S = 120;

    /** A rate limiter. */
    private static final String SCRIPT =
            "local n = redis.call('INCR', KEYS[1]) if n == 1 then redis.call('EXPIRE', KEYS[1], 3600) end return n";

    private final int clients;
    private final int dataBytes;
    private final int keys;
    private final int timeoutS;

    /**
     * Uses the given number of connections, bytes per value and distinct keys. The time limit of a run is two minutes.
     */
    public RedisBenchmark(int clients, int dataBytes, int keys) {
        this(clients, dataBytes, keys, TIMEOUT_S);
    }

    /** Like the other constructor, with a time limit of {@code timeoutS} seconds per run. */
    public RedisBenchmark(int clients, int dataBytes, int keys, int timeoutS) {
        this.clients = clients;
        this.dataBytes = dataBytes;
        this.keys = keys;
        this.timeoutS = timeoutS;
    }

    /**
     * Runs one test.
     *
     * @param test name of a test of redis-benchmark, such as "SET" or "LRANGE_100"; or "EVAL" for a short script
     * @param depth requests in flight on each connection
     * @throws IllegalStateException if redis-benchmark fails (the message contains its output) or exceeds the time
     *     limit. It loops forever after a leaving node has closed one of its connections.
     */
    public Measurement run(int port, boolean cluster, String test, int depth, int requests) {
        return run(port, cluster ? List.of("--cluster") : List.of(), test, depth, requests);
    }

    /** Like {@link #run}, with a new connection for each request. */
    public Measurement runWithNewConnections(int port, String test, int requests) {
        return run(port, List.of("-k", "0"), test, 1, requests);
    }

    private Measurement run(int port, List<String> options, String test, int depth, int requests) {
        boolean cluster = options.contains("--cluster");
        List<String> command = new ArrayList<>(List.of("redis-benchmark", "-h", "127.0.0.1", "-p", text(port)));
        command.addAll(List.of("-t", test.toLowerCase(Locale.ROOT), "-c", text(clients), "-P", text(depth)));
        command.addAll(List.of("-d", text(dataBytes), "-r", text(keys), "-n", text(requests)));
        command.addAll(options);
        if (test.equalsIgnoreCase("EVAL")) { // a command replaces the tests of redis-benchmark
            command.addAll(List.of("EVAL", SCRIPT, "1", cluster ? "limit:{tag}:__rand_int__" : "limit:__rand_int__"));
        }
        return RedisBenchmarkOutput.parse(Program.output(command, timeoutS), test);
    }

    private static String text(int number) {
        return Integer.toString(number);
    }
}
