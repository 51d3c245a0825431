package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The generator's figures against the counters of redis-server. */
class LoadGeneratorIT {
    private static long stat(Target redis, String name) {
        return redis.server()
                .ask("INFO", "stats")
                .asText()
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aFilledCacheEvictsAndHasTheHitRateThatTheServerCounts() {
        Load load = new CacheLoad(CacheLoad.Kind.MIXED, 8 << 20);
        try (Target redis = Target.of(
                        "Redis", RedisServers.plain("--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru"));
                LoadGenerator generator = new LoadGenerator(redis, load)) {
            redis.server().ask("CONFIG", "RESETSTAT");

            long requests = generator.runUntil(load::isFilled).requests();

            assertEquals(requests + 1, stat(redis, "total_commands_processed"));
            long hits = stat(redis, "keyspace_hits");
            assertEquals(
                    100.0 * hits / (hits + stat(redis, "keyspace_misses")),
                    generator.takeFigures().hitPercent());
            assertTrue(stat(redis, "evicted_keys") > 0);
        }
    }

    @Test
    void aQueueFinishesAllItsJobsAcrossTurns() {
        try (Target redis = Target.of("Redis", RedisServers.plain());
                LoadGenerator generator = new LoadGenerator(redis, new QueueLoad(), 1, 0)) {
            IntStream.range(0, 200).forEach(request -> generator.takeTurn());
            assertEquals(101, redis.server().ask("DBSIZE").asLong());

            IntStream.range(0, 400).forEach(request -> generator.takeTurn());
            assertEquals(0, redis.server().ask("DBSIZE").asLong());
        }
    }

    @Test
    void aRefusedWriteEndsTheRun() {
        try (Target redis = Target.of("Redis", RedisServers.plain("--maxmemory", "1"));
                LoadGenerator generator = new LoadGenerator(redis, new SessionLoad())) {
            assertTrue(assertThrows(IllegalStateException.class, generator::takeTurn)
                    .getMessage()
                    .contains("OOM"));
        }
    }
}
