package dev.rondo.server.eviction;

import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_LRU;
import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_S3FIFO;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.memory.EvictionPolicy;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Replays the same requests in the same memory under different policies. A miss stores the key. */
class HitRateTest {
    private static final int CAPACITY = Integer.getInteger("rondo.cached-keys", 2000);
    private static final int KEYS = 20 * CAPACITY;
    private static final int REQUESTS = 24 * CAPACITY;
    private static final int SLOTS = Math.min(16384, CAPACITY / 20);
    private static final double ZIPF_EXPONENT = 0.99;

    enum Load {
        ZIPF,
        /** Half of the requests belong to scans. Each reads twice as many new keys as the cache holds. */
        SCANS,
        /** All popular keys are replaced by others after a third of the requests. */
        SHIFT;

        int key(int request, int zipfKey) {
            return switch (this) {
                case ZIPF -> zipfKey;
                case SCANS -> request / (2 * CAPACITY) % 2 == 0 ? zipfKey : KEYS + request;
                case SHIFT -> request < REQUESTS / 3 ? zipfKey : KEYS + zipfKey;
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void policiesAreCloseToTheirExactModelsAndS3FifoBeatsLru(Load load) {
        int[] requests = requests(load);
        double lru = hitPercent(requests, cache(ALLKEYS_LRU));
        double s3Fifo = hitPercent(requests, cache(ALLKEYS_S3FIFO));
        double exactLru = hitPercent(requests, exactLru());
        double exactS3Fifo = hitPercent(requests, new ExactS3Fifo());
        String rates = "%s: LRU %.1f (exact %.1f), S3-FIFO %.1f (exact %.1f)"
                .formatted(load, lru, exactLru, s3Fifo, exactS3Fifo);
        System.out.println(rates);
        assertTrue(lru > exactLru - 0.5, rates);
        assertTrue(s3Fifo > exactS3Fifo - 1, rates);
        assertTrue(s3Fifo > lru * (load == Load.SHIFT ? 1 : 1.05), rates);
    }

    private static int[] requests(Load load) {
        double[] upTo = new double[KEYS];
        Arrays.setAll(upTo, key -> (key == 0 ? 0 : upTo[key - 1]) + Math.pow(key + 1, -ZIPF_EXPONENT));
        SplittableRandom random = new SplittableRandom(7);
        int[] requests = new int[REQUESTS];
        Arrays.setAll(requests, i -> load.key(i, ~Arrays.binarySearch(upTo, random.nextDouble(upTo[KEYS - 1]))));
        return requests;
    }

    /** Counts the second half, when the cache is warm. */
    private static double hitPercent(int[] requests, IntPredicate isHit) {
        int hits = 0;
        for (int i = 0; i < requests.length; i++) {
            hits += isHit.test(requests[i]) && i >= requests.length / 2 ? 1 : 0;
        }
        return 200.0 * hits / requests.length;
    }

    private static IntPredicate exactLru() {
        Set<Integer> keys = new LinkedHashSet<>();
        return key -> {
            boolean isHit = keys.remove(key);
            keys.add(key);
            if (keys.size() > CAPACITY) {
                keys.remove(keys.iterator().next());
            }
            return isHit;
        };
    }

    /** The algorithm with real queues. */
    private static final class ExactS3Fifo implements IntPredicate {
        private final Map<Integer, Integer> uses = new HashMap<>();
        private final Queue<Integer> small = new ArrayDeque<>();
        private final Queue<Integer> main = new ArrayDeque<>();
        private final Set<Integer> ghosts = new LinkedHashSet<>();

        @Override
        public boolean test(int key) {
            if (uses.merge(key, 0, (count, _) -> Math.min(3, count + 1)) > 0) {
                return true;
            }
            (ghosts.contains(key) ? main : small).add(key);
            while (uses.size() > CAPACITY) {
                boolean isSmall = small.size() >= CAPACITY / 10;
                int oldest = (isSmall ? small : main).remove();
                int count = uses.remove(oldest);
                if (count > (isSmall ? 1 : 0)) {
                    uses.put(oldest, isSmall ? 0 : count - 1);
                    main.add(oldest);
                } else if (isSmall && ghosts.add(oldest) && ghosts.size() > CAPACITY * 9 / 10) {
                    ghosts.remove(ghosts.iterator().next());
                }
            }
            return false;
        }
    }

    /** The clock jumps by whole seconds. So samples are used up, as on a busy node, which is the harder case. */
    private static IntPredicate cache(EvictionPolicy policy) {
        SimulatedCache cache = new SimulatedCache();
        cache.limit(0, policy);
        int[] requests = {0};
        int[] misses = {0};
        return key -> {
            if (++requests[0] % (CAPACITY / 10) == 0) {
                cache.nowMs += 1000;
                cache.memory.usage().otherBytes(cache.memory.eviction().ghosts().sizeBytes());
            }
            if (cache.use(key % SLOTS, key, Entry.NO_EXPIRY)) {
                return true;
            } else if (++misses[0] == CAPACITY) {
                cache.limit(cache.memory.usage().storedBytes(), policy);
            }
            cache.makeRoom();
            return false;
        };
    }
}
