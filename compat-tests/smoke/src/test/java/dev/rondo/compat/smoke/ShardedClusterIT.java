package dev.rondo.compat.smoke;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.RedisClient;

/** A sharded cluster of three nodes from the launcher, with JedisCluster, and with the plain client at a gateway. */
@Tag("alone")
class ShardedClusterIT {
    private final Orders orders = new Orders();

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    @SuppressWarnings("deprecation") // existing applications use JedisCluster
    void replicasTakeOverFromAKilledNodeWhichThenGetsItsSlotsBack(String mode) {
        try (RondoCluster cluster = RondoCluster.startWithGatewaysOf(
                        Collections.nCopies(3, RondoNodes.commandLineOfLauncherWithoutC2()), "--commit-mode", mode);
                JedisCluster redis = new JedisCluster(
                        new HostAndPort("127.0.0.1", cluster.anyNode().port()))) {
            orders.write(redis);
            if (mode.equals("async")) {
                orders.awaitReplicas(redis, 1);
            }

            ServerProcess killed = cluster.primaryOf(Orders.keyOf(0));
            cluster.kill(killed);
            cluster.awaitServed();
            orders.assertAllAreIn(redis);
            orders.write(redis);

            cluster.restart(killed);
            cluster.awaitOk();
            orders.assertAllAreIn(redis);
            try (RedisClient plain = RedisClient.create("127.0.0.1", RondoCluster.gatewayOf(killed))) {
                orders.assertAllAreIn(plain);
            }
        }
    }
}
