package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the copies of slots hold after random commands is what redis-server holds; {@code ./rondo fuzz --cluster}. */
class ClusterTesterIT {
    private static final int EPISODES = 100;
    private static final int EPISODES_WITH_RAFT = 25;

    @Test
    void copiesAndASuccessorHoldWhatRedisHolds() {
        compare(EPISODES);
    }

    @Test
    void followersAndTheNextLeaderHoldWhatRedisHolds() {
        compare(EPISODES_WITH_RAFT, "--commit-mode", "raft");
    }

    private static void compare(int episodes, String... directives) {
        long seed = Long.getLong("rondo.seed", System.nanoTime());
        try (ServerProcess redis = RedisServers.clusterOfOne(RedisServers.prompt());
                RondoCluster cluster = RondoCluster.startSmallest(directives)) {
            DifferentialTester.Result result = new ClusterTester(
                            redis.port(), cluster, Differences.ofRondo(), Families.all(), episodes)
                    .run(seed, episodes, 1);

            assertEquals(List.of(), result.differences());
        }
    }
}
