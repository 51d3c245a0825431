package dev.rondo.server.memory;

/**
 * The memory limit of a node and the rules of eviction, as set in redis.conf.
 *
 * @param maxBytes maxmemory; 0 = no limit
 * @param samples maxmemory-samples: number of keys to sample for each eviction
 * @param tenacity maxmemory-eviction-tenacity: how long evictions may delay one request, from 0 to 100
 * @param lfuLogFactor lfu-log-factor: how slowly the counters of frequently used keys grow
 * @param lfuDecayMinutes lfu-decay-time: minutes without a use after which a counter drops by one; 0 = never
 */
public record EvictionRules(
        long maxBytes, EvictionPolicy policy, int samples, int tenacity, int lfuLogFactor, int lfuDecayMinutes) {
    /** Redis's defaults: no limit, no eviction. */
    public static final EvictionRules NONE = new EvictionRules(0, EvictionPolicy.NOEVICTION, 5, 10, 10, 1);

    public boolean isS3Fifo() {
        return policy == EvictionPolicy.ALLKEYS_S3FIFO;
    }
}
