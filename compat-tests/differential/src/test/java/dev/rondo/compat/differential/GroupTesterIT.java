package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.ServerProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A small run of {@code ./rondo fuzz --replicated}. */
class GroupTesterIT {
    private static final int COMMANDS = 10_000;

    @Test
    void aReplicaAnswersAsRedisAndAllNodesHaveTheSameDigest() {
        long seed = Long.getLong("rondo.seed", System.nanoTime());
        try (ServerProcess redis = RedisServers.plain(RedisServers.prompt());
                RondoGroup group = GroupTester.startGroup("raft")) {
            EpisodeRunner runner = GroupTester.runner(redis.port(), group, Differences.ofRondo());
            DifferentialTester tester = new DifferentialTester(runner, GroupTester.generator(Families.all()));

            assertEquals(List.of(), tester.run(seed, COMMANDS, 1).differences());
        }
    }

    @Test
    void anExtraKeyInTheLastDatabaseIsNoticed() {
        try (ServerProcess one = RedisServers.plain("--enable-debug-command", "local");
                ServerProcess other = RedisServers.plain("--enable-debug-command", "local");
                Side model = Side.asItIs(one.port());
                Side candidate = Side.asItIs(other.port())) {
            other.ask("SET", "key", "value");
            other.ask("MOVE", "key", "15");

            assertTrue(GroupTester.differenceOfDigests(List.of(one, other), Duration.ZERO)
                    .isPresent());
            assertTrue(new KeyspaceComparison(model, candidate).run(0).isPresent());
        }
    }
}
