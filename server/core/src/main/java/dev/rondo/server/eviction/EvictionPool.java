package dev.rondo.server.eviction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The best eviction candidates of all samples so far, as in Redis: an earlier sample may have found a better key than
 * the latest one. Keys can change or disappear after they were sampled, so the caller must check a candidate before it
 * evicts the key. Not thread-safe.
 */
public final class EvictionPool {
    static final int CAPACITY = 16;

    private final List<EvictionCandidate> candidates = new ArrayList<>(CAPACITY); // in ascending order of scores

    /** Adds a candidate if there is room. In a full pool, it replaces the worst candidate, if it is better. */
    public void offer(EvictionCandidate candidate) {
        int place = 0;
        while (place < candidates.size() && candidates.get(place).score() < candidate.score()) {
            place++;
        }
        if (candidates.size() < CAPACITY) {
            candidates.add(place, candidate);
        } else if (place > 0) {
            candidates.add(place, candidate);
            candidates.remove(0);
        }
    }

    /** Removes and returns the best candidate; null if the pool is empty. */
    public @Nullable EvictionCandidate poll() {
        return candidates.isEmpty() ? null : candidates.remove(candidates.size() - 1);
    }

    public void clear() {
        candidates.clear();
    }
}
