package dev.rondo.server.eviction;

import dev.rondo.server.memory.EvictionRules;

/** The keys of a sample with the lowest ranks. */
final class RankedVictims implements Victims {
    private final int[] keys;
    private final int count;
    private int taken;

    private RankedVictims(int[] keys, int count) {
        this.keys = keys;
        this.count = count;
    }

    static Victims none() {
        return new RankedVictims(new int[0], 0);
    }

    /** As in Redis, one of {@code maxmemory-samples} keys goes. */
    static Victims byPolicy(Sample sample, EvictionRules rules, long nowMs) {
        int[] keys = sample.sorted(rules, nowMs);
        return new RankedVictims(keys, (keys.length + rules.samples() - 1) / rules.samples());
    }

    static Victims firstToExpire(Sample sample, int count) {
        return new RankedVictims(sample.sortedByExpiry(), count);
    }

    @Override
    public int next() {
        return taken < count ? keys[taken++] : NONE;
    }
}
