package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacedLoadIT {
    private static final int KEYS = 10;

    @Test
    void aPauseOfTheServerCountsForEveryRequestThatItDelays() throws IOException {
        try (ServerProcess redis = RedisServers.plain();
                PacedLoad load = new PacedLoad(redis.port(), KEYS, 3)) {
            Pipelines.fill(redis, KEYS, KEYS, number -> List.of("SET", Pipelines.padded("key:", number, 16), "xxx"));
            redis.ask("CLIENT", "PAUSE", "1500");

            long[] sortedNs = load.run(1000, Duration.ofSeconds(1));

            assertEquals(1000, sortedNs.length);
            assertTrue(sortedNs[500] > 100_000_000, "the median is " + sortedNs[500] + " ns");
        }
    }

    @Test
    void aMissingKeyEndsTheRun() throws IOException {
        try (ServerProcess redis = RedisServers.plain();
                PacedLoad load = new PacedLoad(redis.port(), 1_000_000, 3)) {
            assertThrows(IllegalStateException.class, () -> load.run(1000, Duration.ofSeconds(1)));
        }
    }
}
