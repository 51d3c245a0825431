package dev.rondo.compat.bench;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import redis.clients.jedis.UnifiedJedis;

/**
 * Threads that read and write existing keys through Jedis, at a fixed rate. Unlike {@link PacedLoad}, they follow slots
 * that move, and leave the processor to the servers. A latency counts from the moment at which the request was due.
 */
final class SteadyClients implements AutoCloseable {
    private static final int THREADS = 4;

    private final UnifiedJedis jedis;
    private final int keys;
    private final long intervalNs;
    private final List<CompletableFuture<LongStream>> threads;
    private volatile boolean isCounting;
    private volatile boolean isStopped;

    /**
     * Starts the threads.
     *
     * @param jedis is closed with this object
     * @param keys the number of keys, from {@code key:0} on
     * @param perSecond requests of all threads together; with 0, there are no threads
     */
    SteadyClients(UnifiedJedis jedis, int keys, int perSecond) {
        this.jedis = jedis;
        this.keys = keys;
        this.intervalNs = THREADS * 1_000_000_000L / Math.max(1, perSecond);
        this.threads = IntStream.range(0, perSecond == 0 ? 0 : THREADS)
                .mapToObj(seed -> CompletableFuture.supplyAsync(() -> run(seed), task -> new Thread(task).start()))
                .toList();
    }

    private LongStream run(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        LongStream.Builder latenciesNs = LongStream.builder();
        String value = null; // read by one request, and written by the next
        for (long dueNs = System.nanoTime(); !isStopped; dueNs += intervalNs) {
            LockSupport.parkNanos(dueNs - System.nanoTime());
            String key = "key:" + random.nextInt(keys);
            if (value == null) {
                value = jedis.get(key);
                if (value == null) {
                    throw new IllegalStateException(key + " is missing");
                }
            } else {
                jedis.set(key, value);
                value = null;
            }
            if (isCounting) {
                latenciesNs.add(System.nanoTime() - dueNs);
            }
        }
        return latenciesNs.build();
    }

    /** Keeps the latencies from now on. */
    void count() {
        isCounting = true;
    }

    /** Stops the threads, and returns the p99 in milliseconds; 0 without requests. Fails if a request has failed. */
    double stop() {
        isStopped = true;
        long[] sortedNs =
                threads.stream().flatMapToLong(CompletableFuture::join).sorted().toArray();
        return sortedNs.length == 0 ? 0 : sortedNs[(int) (sortedNs.length * 0.99)] / 1e6;
    }

    @Override
    public void close() {
        isStopped = true;
        jedis.close();
    }
}
