package dev.rondo.server.eviction;

import dev.rondo.server.keyspace.GhostQueue;
import dev.rondo.server.keyspace.S3FifoField;
import dev.rondo.server.memory.EvictionRules;

/**
 * S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023, algorithm 1) on the keys of a
 * sample. Their {@link S3FifoField}s tell their queues and their order, so the node needs no lists of all keys.
 *
 * <ul>
 *   <li>While the small queue has a tenth of the keys, its oldest key leaves it. A key with two uses moves to the main
 *       queue. Any other is evicted, and the {@link GhostQueue} remembers it.
 *   <li>Otherwise the oldest key of the main queue is evicted, or pays with one use for another pass.
 * </ul>
 */
final class S3FifoVictims implements Victims {
    private static final int SMALL_DIVISOR = 10;
    private static final int USES_FOR_MAIN = 2;
    /** The small queue grows between two visits of the cursor by what a visit evicts. So visits must be frequent. */
    private static final int SAMPLES_FACTOR = 2;

    private static final class Queue {
        private final int[] ring;
        private int added;
        private int removed;

        Queue(int capacity) {
            ring = new int[capacity];
        }

        int size() {
            return added - removed;
        }

        void add(int key) {
            ring[added++ % ring.length] = key;
        }

        int remove() {
            return ring[removed++ % ring.length];
        }
    }

    private final Sample sample;
    private final GhostQueue ghosts;
    private final long nowMs;
    private final Queue small;
    private final Queue main;
    private final int survivors;

    S3FifoVictims(Sample sample, GhostQueue ghosts, EvictionRules rules, long nowMs) {
        this.sample = sample;
        this.ghosts = ghosts;
        this.nowMs = nowMs;
        small = new Queue(sample.size());
        main = new Queue(sample.size());
        for (int key : sample.sorted(rules, nowMs)) {
            (S3FifoField.isInMain(sample.lruField(key)) ? main : small).add(key);
        }
        int keysPerVictim = SAMPLES_FACTOR * rules.samples();
        survivors = sample.size() * (keysPerVictim - 1) / keysPerVictim;
        ghosts.fit(sample.population() - sample.population() / SMALL_DIVISOR);
    }

    @Override
    public int next() {
        int victim = NONE;
        while (victim == NONE && size() > survivors) {
            victim = small.size() * SMALL_DIVISOR >= size() ? leaveSmall() : leaveMain();
        }
        return victim;
    }

    private int size() {
        return small.size() + main.size();
    }

    private int leaveSmall() {
        int key = small.remove();
        if (S3FifoField.uses(sample.lruField(key)) < USES_FOR_MAIN) {
            ghosts.add(sample.hash(key));
            return key;
        }
        enterMain(key, 0);
        return NONE;
    }

    private int leaveMain() {
        int key = main.remove();
        int uses = S3FifoField.uses(sample.lruField(key));
        if (uses == 0) {
            return key;
        }
        enterMain(key, uses - 1);
        return NONE;
    }

    private void enterMain(int key, int uses) {
        if (sample.setLruField(key, S3FifoField.inMain(uses, nowMs))) {
            main.add(key);
        }
    }
}
