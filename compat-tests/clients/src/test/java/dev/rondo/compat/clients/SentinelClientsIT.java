package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisConnectionException;

/** Clients that know only the Sentinel ports of a replicated server, and the name of its primary. */
@Tag("node")
@Tag("python")
class SentinelClientsIT {
    private static final String NAME = "mymaster";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void jedisLettuceIoredisAndRedisPyFollowASwitchAndAKill() {
        try (RondoGroup group = RondoGroup.start(
                3, port -> List.of("--commit-mode", "raft", "--sentinel-port", Integer.toString(sentinelPort(port))))) {
            List<HostAndPort> sentinels = group.nodes().stream()
                    .map(node -> new HostAndPort("127.0.0.1", sentinelPort(node.port())))
                    .toList();
            String addresses = sentinels.stream().map(HostAndPort::toString).collect(Collectors.joining(","));
            try (ClientScript ioredis = ClientScript.start("node", "node", "sentinel-client.mjs", NAME, addresses);
                    ClientScript redisPy = ClientScript.start(
                            "python", ChildProcessBuilder.PYTHON, "sentinel_client.py", NAME, addresses);
                    RedisSentinelClient jedis = RedisSentinelClient.builder()
                            .masterName(NAME)
                            .sentinels(Set.copyOf(sentinels))
                            .build();
                    RedisClient lettuceClient = RedisClient.create("redis-sentinel://" + addresses + "#" + NAME);
                    StatefulRedisConnection<String, String> lettuce = lettuceClient.connect()) {
                Consumer<String> allWrite = key -> {
                    // Jedis and redis-py report a broken connection to the application. The others reconnect silently.
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .until(() -> jedis.getCurrentMaster().getPort()
                                    == group.primary().port());
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .ignoreException(JedisConnectionException.class)
                            .untilAsserted(() -> jedis.sadd(key, "Jedis"));
                    Awaitility.await()
                            .atMost(PATIENCE)
                            .until(() -> redisPy.ask("add " + key + " redis-py"), "OK"::equals);
                    lettuce.sync().sadd(key, "Lettuce");
                    assertEquals("OK", ioredis.ask("add " + key + " ioredis"));
                };

                allWrite.accept("started");
                switchPrimary(group);
                allWrite.accept("switched");
                group.primary().kill();
                allWrite.accept("killed");

                assertEquals(
                        Set.of("Jedis", "Lettuce", "ioredis", "redis-py"),
                        jedis.sinter("started", "switched", "killed"));
            }
        }
    }

    private static void switchPrimary(RondoGroup group) {
        ServerProcess old = group.awaitWhole().primary();
        try (RespConnection sentinel =
                RespConnection.to(sentinelPort(group.replicas().get(0).port()))) {
            assertEquals(Reply.status("OK"), sentinel.command("SENTINEL", "FAILOVER", NAME));
        }
        Awaitility.await().atMost(PATIENCE).until(() -> !group.primary().equals(old));
    }

    /** A group has no gateway, so that port is free. */
    private static int sentinelPort(int port) {
        return RondoNodes.gatewayPort(port);
    }
}
