package dev.rondo.compat.bench;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PacedLoadIT {
    private static final int KEYS = 10;

    @Test
    void aPauseOfTheServerCountsForEveryRequestThatItDelays() throws IOException {
        try (ServerProcess redis = RedisServers.plain();
                PacedLoad load = new PacedLoad(redis.port(), KEYS, 3)) {
            Pipelines.fill(redis, KEYS, KEYS, number -> List.of("SET", Pipelines.padded("key:", number, 16), "xxx"));
            redis.ask("CLIENT", "PAUSE", "60000", "WRITE"); // each connection begins with a write
            CompletableFuture<Void> pause = CompletableFuture.runAsync(() -> endPauseAfterASecondOfLoad(redis));

            long[] sortedNs = load.run(1000, Duration.ofSeconds(1));

            pause.join();
            assertEquals(1000, sortedNs.length);
            assertTrue(sortedNs[500] > 100_000_000, "the median is " + sortedNs[500] + " ns");
        }
    }

    private static void endPauseAfterASecondOfLoad(ServerProcess redis) {
        await().during(Duration.ofSeconds(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> !redis.ask("INFO", "clients").asText().contains("\nblocked_clients:0"));
        redis.ask("CLIENT", "UNPAUSE");
    }

    @Test
    void aMissingKeyEndsTheRun() throws IOException {
        try (ServerProcess redis = RedisServers.plain();
                PacedLoad load = new PacedLoad(redis.port(), 1_000_000, 3)) {
            assertThrows(IllegalStateException.class, () -> load.run(1000, Duration.ofSeconds(1)));
        }
    }
}
