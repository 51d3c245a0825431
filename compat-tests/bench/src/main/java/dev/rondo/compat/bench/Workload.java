package dev.rondo.compat.bench;

/**
 * One run of redis-benchmark.
 *
 * @param test the name of one of its tests, such as "SET"
 * @param depth requests in flight on each connection
 * @param clients the number of connections
 * @param dataBytes the size of a value
 * @param keys the number of different keys
 */
record Workload(String test, int depth, int clients, int dataBytes, int keys, int requests) {
    private static final int REQUESTS_AT_DEPTH_1 = 150_000;
    private static final int MAX_REQUESTS = 2_000_000;
    /** The most that all values of a run take, and all stored values. */
    private static final long MAX_SENT_BYTES = 2L << 30;

    private static final long MAX_STORED_BYTES = 256L << 20;

    /** A run of a few seconds. With large values, it has fewer requests and perhaps fewer keys. */
    static Workload ofSeconds(String test, int depth, int clients, int dataBytes, int keys) {
        long requests = Math.min(MAX_REQUESTS, (long) REQUESTS_AT_DEPTH_1 * Math.max(1, depth / 2));
        long oneEach = (long) clients * depth; // redis-benchmark sends these in any case
        return new Workload(
                test, depth, clients, dataBytes, (int) Math.max(1, Math.min(keys, MAX_STORED_BYTES / dataBytes)), (int)
                        Math.max(oneEach, Math.min(requests, MAX_SENT_BYTES / dataBytes)));
    }

    /** A shorter run, with no more keys than requests. */
    Workload withAtMost(int maxRequests) {
        int fewer = Math.min(requests, Math.max(maxRequests, clients * depth));
        return new Workload(test, depth, clients, dataBytes, Math.min(keys, maxRequests), fewer);
    }

    /** This workload with its requests divided by {@code parts}. */
    Workload part(int parts) {
        return new Workload(test, depth, clients, dataBytes, keys, requests / parts);
    }
}
