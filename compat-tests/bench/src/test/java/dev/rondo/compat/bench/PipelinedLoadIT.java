package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PipelinedLoadIT {
    @Test
    void itSendsWhatItCountsAndChecksTheReplies() {
        try (ServerProcess redis = RedisServers.plain()) {
            List<PipelinedLoad.Target> target = List.of(new PipelinedLoad.Target(redis.port(), new int[] {7, 1234}));
            PipelinedLoad load = new PipelinedLoad(target, 5, 16, 3);
            assertThrows(IllegalStateException.class, () -> load.run("GET", 1600));

            load.run("SET", 1600);
            load.run("GET", 1600);

            assertEquals(Reply.integer(2), redis.ask("EXISTS", "key:000000000007", "key:000000001234"));
            assertEquals(Reply.integer(2), redis.ask("DBSIZE"));
            assertTrue(redis.ask("INFO", "commandstats").asText().contains("cmdstat_set:calls=1600,"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16})
    void theMixHasOneSetForTenGets(int depth) {
        try (ServerProcess redis = RedisServers.plain()) {
            redis.ask("MSET", PipelinedLoad.key(7), "xxx");
            new PipelinedLoad(List.of(new PipelinedLoad.Target(redis.port(), new int[] {7})), 1, depth, 3)
                    .run(PipelinedLoad.MIX, 1760);

            String calls = redis.ask("INFO", "commandstats").asText();
            assertTrue(calls.contains("cmdstat_set:calls=160,") && calls.contains("cmdstat_get:calls=1600,"), calls);
        }
    }
}
