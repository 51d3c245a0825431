package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides what exceeds the limit of this node among the primaries of its slots, in proportion to their bytes here. So
 * all keys on the node have the same chance to stay, whoever serves them. Not thread-safe.
 *
 * <p>Evictions that were requested count as done. Otherwise quick primaries would also evict the share of a slow one.
 */
final class EvictionShares {
    /**
     * What one primary has on this node, or will have when all syncs are complete.
     *
     * @param evictedBytes its total of evictions from these slots
     */
    record Holding(Identity primary, long bytes, long evictedBytes) {}

    private Map<Identity, Long> requestedBytes = Map.of();

    /**
     * Renews the requests. Those that are no longer needed are taken back.
     *
     * @param holdings of the primaries that can evict
     * @param excessBytes what this node has too much, before any open request is fulfilled; negative if it has room
     */
    void divide(List<Holding> holdings, long excessBytes) {
        long allBytes = holdings.stream().mapToLong(Holding::bytes).sum();
        long allOpenBytes = holdings.stream().mapToLong(this::openBytes).sum();
        long neededBytes = Math.max(0, Math.min(excessBytes, allBytes));
        Map<Identity, Long> next = new HashMap<>();
        for (Holding each : holdings) {
            long openBytes = openBytes(each);
            long shareBytes = neededBytes <= allOpenBytes
                    ? share(neededBytes, openBytes, allOpenBytes)
                    : openBytes + share(neededBytes - allOpenBytes, each.bytes - openBytes, allBytes - allOpenBytes);
            next.put(each.primary, each.evictedBytes + shareBytes);
        }
        requestedBytes = next;
    }

    private long openBytes(Holding holding) {
        return Math.max(0, Math.min(holding.bytes, requestedBytes(holding.primary) - holding.evictedBytes));
    }

    private static long share(long bytes, long part, long whole) {
        return part == 0 ? 0 : (long) Math.ceil((double) bytes * part / whole);
    }

    /** The total that the evictions of a primary should reach. */
    long requestedBytes(Identity primary) {
        return requestedBytes.getOrDefault(primary, 0L);
    }
}
