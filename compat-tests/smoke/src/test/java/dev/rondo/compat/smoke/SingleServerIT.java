package dev.rondo.compat.smoke;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.RedisClient;

/** A single server from the launcher, with the plain client of Jedis. */
@Tag("alone")
class SingleServerIT {
    private final Orders orders = new Orders();

    @Test
    void theAofKeepsAllWritesAcrossAKillAndAStop() {
        try (ServerProcess server =
                RondoNodes.plainOf(RondoNodes.commandLineOfLauncherWithoutC2(), "--appendonly", "yes")) {
            checkAndWrite(server);

            server.kill();
            checkAndWrite(server.restart());

            assertEquals(0, server.stop(), server.tail());
            checkAndWrite(server.restart());
        }
    }

    private void checkAndWrite(ServerProcess server) {
        try (RedisClient redis = RedisClient.create("127.0.0.1", server.port())) {
            orders.assertAllAreIn(redis);
            orders.write(redis);
        }
    }
}
