package dev.rondo.compat.smoke;

import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisClient;

/** A replicated server of three nodes from the launcher, with the plain client of Jedis. */
@Tag("alone")
class ReplicatedServerIT {
    private final Orders orders = new Orders();

    @Test
    void aReplicaTakesOverFromAKilledPrimaryWhichThenReturns() {
        killAndRestartThePrimary("async");
    }

    @Test
    @Tag("slow")
    void itDoesSoInModeRaftToo() {
        killAndRestartThePrimary("raft");
    }

    private void killAndRestartThePrimary(String mode) {
        try (RondoGroup group = RondoGroup.startOf(
                RondoNodes.commandLineOfLauncherWithoutC2(), 3, port -> List.of("--commit-mode", mode))) {
            try (RedisClient redis = clientOf(group.replicas().get(0))) {
                orders.write(redis);
                if (mode.equals("async")) {
                    orders.awaitReplicas(redis, 2);
                }
            }

            ServerProcess killed = group.primary();
            killed.kill();
            try (RedisClient redis = clientOf(group.primary())) {
                orders.assertAllAreIn(redis);
                orders.write(redis);
            }

            group.restart(killed);
            group.awaitWhole();
            try (RedisClient redis = clientOf(killed)) {
                orders.assertAllAreIn(redis);
            }
        }
    }

    private static RedisClient clientOf(ServerProcess node) {
        return RedisClient.create("127.0.0.1", node.port());
    }
}
