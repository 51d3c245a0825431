package dev.rondo.server.eviction;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.EvictionPolicy;
import dev.rondo.server.keyspace.EvictionRules;
import dev.rondo.server.keyspace.Slot;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** An evictable key with its score at the time of the sample. Higher scores are evicted first. */
public record EvictionCandidate(Slot slot, byte[] key, long score) {
    /** Number of bucket positions that one sample searches for an entry with an expiry. */
    private static final int POSITIONS_PER_SAMPLE = 64;

    /** A random evictable key of a locked slot; null if none was found. */
    public static @Nullable EvictionCandidate sample(
            Slot slot, RandomGenerator random, long nowMs, EvictionRules rules) {
        EvictionPolicy policy = rules.policy();
        Entry entry = policy.isVolatileOnly() ? anyExpiring(slot, random) : slot.random(random);
        return entry == null ? null : new EvictionCandidate(slot, entry.key(), policy.score(entry, nowMs, rules));
    }

    /** A random entry with an expiry near a random position of the table; null if the sample found none. */
    private static @Nullable Entry anyExpiring(Slot slot, RandomGenerator random) {
        Entry[] found = {null};
        int[] seen = {0};
        long cursor = random.nextInt() & Integer.MAX_VALUE;
        for (int i = 0; i < POSITIONS_PER_SAMPLE && found[0] == null; i++) {
            cursor = slot.scan(cursor, entry -> {
                if (entry.hasExpiry() && random.nextInt(++seen[0]) == 0) {
                    found[0] = entry;
                }
            });
        }
        return found[0];
    }

    /** Whether the key, with its present entry, is still evictable, and its score is not lower than before. */
    public boolean isStillValid(Entry entry, long nowMs, EvictionRules rules) {
        return (entry.hasExpiry() || !rules.policy().isVolatileOnly())
                && rules.policy().score(entry, nowMs, rules) >= score;
    }
}
