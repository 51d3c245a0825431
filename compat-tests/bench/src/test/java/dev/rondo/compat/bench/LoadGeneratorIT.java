package dev.rondo.compat.bench;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
                LoadGenerator generator = new LoadGenerator(redis, load, Clients.SHARED)) {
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
                LoadGenerator generator = new LoadGenerator(redis, new QueueLoad(), Clients.ONE)) {
            IntStream.range(0, 200).forEach(request -> generator.takeTurn(0));
            assertEquals(101, redis.server().ask("DBSIZE").asLong());

            IntStream.range(0, 400).forEach(request -> generator.takeTurn(0));
            assertEquals(0, redis.server().ask("DBSIZE").asLong());
        }
    }

    @Test
    void aWriteWaitsForItsConfirmationAndAPipelineSharesOne() {
        Peer peer = Peer.newestIn(System.getenv("PATH")).orElseThrow();
        try (Target redis = peer.start(Form.REPLICATED_REPLICA, 64 << 20);
                LoadGenerator generator = new LoadGenerator(redis, new StringLoad("SET", 10, 10, 0), Clients.SHARED)) {
            List<ServerProcess> replicas = redis.processes().subList(1, Form.NODES);
            replicas.forEach(ServerProcess::pause);

            CompletableFuture<Generator.Turn> turn = CompletableFuture.supplyAsync(() -> generator.takeTurn(0));
            await().until(() -> redis.server().ask("INFO", "clients").asText().contains("blocked_clients:8\r"));
            assertFalse(turn.isDone());
            replicas.get(0).resume();

            assertEquals(128, turn.join().requests());
            assertTrue(redis.server().ask("INFO", "commandstats").asText().contains("cmdstat_wait:calls=8,"));
        }
    }

    @Test
    void aRefusedWriteEndsTheRun() {
        try (Target redis = Target.of("Redis", RedisServers.plain("--maxmemory", "1"));
                LoadGenerator generator = new LoadGenerator(redis, new SessionLoad(), Clients.SHARED)) {
            assertTrue(assertThrows(IllegalStateException.class, () -> generator.takeTurn(0))
                    .getMessage()
                    .contains("OOM"));
        }
    }
}
