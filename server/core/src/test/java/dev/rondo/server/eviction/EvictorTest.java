package dev.rondo.server.eviction;

import static dev.rondo.server.keyspace.Entry.NO_EXPIRY;
import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_LRU;
import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_RANDOM;
import static dev.rondo.server.memory.EvictionPolicy.ALLKEYS_S3FIFO;
import static dev.rondo.server.memory.EvictionPolicy.VOLATILE_LRU;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class EvictorTest {
    private static final long LATE_MS = Long.MAX_VALUE;

    private final SimulatedCache cache = new SimulatedCache();

    private void shrinkTo(int percent, EvictionPolicy policy) {
        cache.limit(cache.memory.usage().storedBytes() * percent / 100, policy);
        assertTrue(cache.makeRoom());
        assertFalse(cache.memory.policy().isOverLimit());
    }

    @Test
    void theHandsOfANodeTogetherPassEachPartOnceInATurn() {
        for (int slot = 0; slot < 4000; slot++) {
            cache.fill(slot, 1, NO_EXPIRY);
        }
        cache.fill(9000, 96 * 32, NO_EXPIRY);
        Set<SamplingCursor.Part> passed = new HashSet<>();
        for (int seed : List.of(1, 2)) {
            SamplingCursor cursor = new SamplingCursor(cache.databases, new SplittableRandom(seed));
            cursor.advance(false, any -> true);
            for (SamplingCursor.Part part = cursor.next(); part != null; part = cursor.next()) {
                assertTrue(passed.add(part));
            }
        }
        assertEquals(4096, passed.size());
    }

    @Test
    void oldKeysGoFirstEvenIfTheyShareASlot() {
        cache.fill(7, 4000, NO_EXPIRY);
        cache.fill(3, 2000, NO_EXPIRY);
        shrinkTo(80, ALLKEYS_LRU);
        assertEquals(2000, cache.slot(3).size());
    }

    @Test
    void randomEvictionTreatsLargeAndSmallSlotsAlike() {
        cache.fill(0, 2000, NO_EXPIRY);
        for (int slot = 1; slot <= 1000; slot++) {
            cache.fill(slot, 2, NO_EXPIRY);
        }
        shrinkTo(50, ALLKEYS_RANDOM);
        assertEquals(0.5, (double) cache.slot(0).size() / cache.databases.get(0).primaryKeys(), 0.05);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLKEYS_LRU", "ALLKEYS_S3FIFO", "VOLATILE_RANDOM"})
    void expiredKeysGoBeforeOlderLiveOnes(EvictionPolicy policy) {
        cache.limit(0, policy);
        cache.fill(1, 3600, LATE_MS);
        cache.fill(1, 400, cache.nowMs + 1);
        shrinkTo(92, policy);
        assertEquals(0, cache.stats.evicted);
        assertEquals(4000 - cache.slot(1).size(), cache.stats.expired);
    }

    @Test
    void aVictimStaysIfItWasUsedAfterTheSample() {
        cache.fill(1, 10, NO_EXPIRY);
        cache.fill(2, 10, NO_EXPIRY);
        cache.fill(3, 80, NO_EXPIRY);
        shrinkTo(99, ALLKEYS_LRU);
        for (int key = 0; key < 10; key++) {
            cache.use(2, key, NO_EXPIRY);
        }
        cache.evictor.evictBytes(cache.memory.usage().storedBytes() / 5);
        assertEquals(List.of(0, 10), List.of(cache.slot(1).size(), cache.slot(2).size()));
    }

    @Test
    void rareVolatileKeysAreFoundAndReplicasAreLeftAlone() {
        cache.fill(1, 5000, NO_EXPIRY);
        cache.fill(1, 3, LATE_MS);
        cache.fill(2, 100, LATE_MS);
        cache.slot(2).lock();
        cache.slot(2).become(Slot.Role.REPLICA, true);
        cache.slot(2).unlock();
        cache.limit(1, VOLATILE_LRU);
        assertFalse(cache.makeRoom());
        assertEquals(
                List.of(5000, 100), List.of(cache.slot(1).size(), cache.slot(2).size()));
    }

    @Test
    void s3FifoFindsVictimsWhenAllKeysAreHot() {
        cache.limit(0, ALLKEYS_S3FIFO);
        for (int use = 0; use < 5000; use++) {
            cache.use(1, use % 1000, NO_EXPIRY);
        }
        shrinkTo(10, ALLKEYS_S3FIFO);
    }
}
